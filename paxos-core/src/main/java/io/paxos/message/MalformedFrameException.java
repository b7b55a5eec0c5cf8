// SPDX-License-Identifier: Apache-2.0
package io.paxos.message;

/** Thrown for bytes that are not a valid frame. The transport closes the connection that delivered them. */
public final class MalformedFrameException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public MalformedFrameException(String message) {
        super(message);
    }
}
