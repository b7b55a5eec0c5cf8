// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import java.util.List;

/** One decoded request. */
public sealed interface RespRequest {

    /** The estimated memory of an argument, besides its bytes. */
    int ARGUMENT_OVERHEAD_BYTES = 32;

    /**
     * A command's name and its arguments.
     *
     * @param arguments at least one; the arrays belong to the receiver
     */
    record Call(List<byte[]> arguments) implements RespRequest {
        public Call {
            arguments = List.copyOf(arguments);
        }

        /** Estimates the memory of the arguments. */
        public int bytes() {
            int bytes = 0;
            for (int i = 0; i < arguments.size(); i++) {
                bytes += ARGUMENT_OVERHEAD_BYTES + arguments.get(i).length;
            }
            return bytes;
        }
    }

    /**
     * A well-formed request that exceeds a limit. The decoder read all of it, so the connection can continue.
     *
     * @param error the reply's text, with its error code
     * @param command the command's name, or an empty string if it is unknown
     */
    record Refused(String error, String command) implements RespRequest {}

    /**
     * A protocol error. The start of the next request is unknown, so the connection closes after the reply.
     *
     * @param error the reply's text, with its error code
     */
    record Broken(String error) implements RespRequest {}
}
