// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.resp.RespReply;

/** An argument of a request is invalid. The message is the error reply, with its code. */
public final class InvalidArgumentException extends Exception {
    private static final long serialVersionUID = 1;

    public InvalidArgumentException(String message) {
        super(message, null, false, false);
    }

    static InvalidArgumentException syntax() {
        return new InvalidArgumentException("ERR syntax error");
    }

    public byte[] reply() {
        return RespReply.error(String.valueOf(getMessage()));
    }
}
