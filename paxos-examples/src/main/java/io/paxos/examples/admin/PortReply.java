// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.kv.resp.FixedErrors;
import java.util.stream.Stream;

/**
 * A reply to {@code MEMBER}, {@code HOST} or {@code GROUP}, or the failure to get one. Only its code decides anything.
 *
 * @param line the reply in the form of the Redis protocol, without its last line end
 */
public record PortReply(Code code, String line) {

    /** The codes that begin a reply. The first one that matches applies. */
    public enum Code {
        DONE("+"),
        INVALID("-ERR INVALID "),
        STALE_VERSION("-ERR STALE_VERSION "),
        FAILED("-ERR FAILED "),
        UNKNOWN_COMMAND("-" + FixedErrors.UNKNOWN_COMMAND),
        PENDING("-PENDING "),
        BLOCKED("-BLOCKED "),
        UNKNOWN("-UNKNOWN "),
        TRYAGAIN("-TRYAGAIN "),
        LOADING("-LOADING "),
        NOPERM("-NOPERM"),
        CLOSING("-CLOSING"),
        STALE("-STALE "),
        NOTVOTER("-NOTVOTER "),
        OTHER(""),
        /** The login has failed, so the request has not reached its server. No server sends this code. */
        NOT_ADMITTED(""),
        /** No connection was made. No server sends this code. */
        NOT_CONNECTED("");

        private final String prefix;

        Code(String prefix) {
            this.prefix = prefix;
        }
    }

    static PortReply parse(String line) {
        Stream<Code> matching = Stream.of(Code.values()).filter(code -> line.startsWith(code.prefix));
        return new PortReply(matching.findFirst().orElseThrow(), line);
    }

    /** Returns whether the reply has one of the codes. */
    public boolean is(Code... codes) {
        return Stream.of(codes).anyMatch(code::equals);
    }

    /** Returns the words after the code. */
    public String text() {
        return line.substring(code.prefix.length());
    }
}
