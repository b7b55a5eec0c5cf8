// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Why a group has declined a command. The command has no effect, and its session continues. */
public enum Decline {
    LOCKED(1, "a transaction has locked one of the command's keys for too long; try again, and see transaction list"),
    OUTBOX_FULL(2, "the group's outbox is full, because other groups do not take its messages; try again later"),
    SKIPPED(4, "the cluster has skipped the command, because the state machine threw"),

    /** The command or its {@link Command#predecessor} must wait. Its sender repeats it with a new sequence number. */
    DEFERRED(5, LOCKED.description);

    /**
     * Begins the reason of a skip for oversized events or an oversized message. It is part of the format. Any other
     * reason begins with the name of an exception's class.
     */
    public static final String SIZE_MARK = "at a size limit: ";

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

    /** Returns the bytes of the session's result, with a text that {@link #describe(byte[])} adds. */
    public byte[] encode(String detail) {
        byte[] text = detail.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + text.length).put(code).put(text).array();
    }

    /** Reads the output of {@link #encode}. Any other bytes count as {@link #LOCKED}. */
    public static Decline decode(byte[] bytes) {
        for (Decline cause : values()) {
            if (bytes.length > 0 && bytes[0] == cause.code && (bytes.length == 1 || cause == SKIPPED)) {
                return cause;
            }
        }
        return LOCKED;
    }

    /** Returns whether the encoded cause is a skip with the {@link #SIZE_MARK}. */
    public static boolean isOfSize(byte[] bytes) {
        byte[] mark = SKIPPED.encode(SIZE_MARK);
        return Arrays.equals(bytes, 0, Math.min(bytes.length, mark.length), mark, 0, mark.length);
    }

    /** Returns the explanation of an encoded cause. */
    public static String describe(byte[] bytes) {
        Decline cause = decode(bytes);
        return cause == SKIPPED
                ? cause.description + " " + new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8)
                : cause.description;
    }
}
