// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

/** Why a group has declined a command. The command has no effect, and its session continues. */
@Internal
public enum Decline {
    LOCKED(1, "a transaction has locked one of the command's keys for too long; try again, and see transaction list"),
    OUTBOX_FULL(2, "the group's outbox is full, because other groups do not take its messages; try again later");

    private final byte code;
    private final String description;

    Decline(int code, String description) {
        this.code = (byte) code;
        this.description = description;
    }

    /** Returns the explanation for the caller. */
    public String describe() {
        return description;
    }

    /** Returns the bytes of the session's result. */
    public byte[] encode() {
        return new byte[] {code};
    }

    /** Reads the output of {@link #encode}. Any other bytes count as {@link #LOCKED}. */
    public static Decline decode(byte[] bytes) {
        return bytes.length == 1 && bytes[0] == OUTBOX_FULL.code ? OUTBOX_FULL : LOCKED;
    }
}
