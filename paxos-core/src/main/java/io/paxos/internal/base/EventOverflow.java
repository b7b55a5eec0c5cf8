// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import org.jspecify.annotations.Nullable;

/** The end of a command whose {@code apply} has not caught an {@link EmittedEvents.LimitException}. */
public enum EventOverflow {
    /** The state machine has undone the command. */
    UNDONE(
            1,
            "its events exceed " + EmittedEvents.BYTES_MAX
                    + " bytes, or a message is too large, so the command is undone"),

    /** The command's earlier changes and events stay, on every replica alike. Only before the switch to 0.7. */
    INCOMPLETE(
            2,
            "its events exceed " + EmittedEvents.BYTES_MAX
                    + " bytes, or a message is too large, or a text has an unpaired surrogate,"
                    + " so apply has ended there, and the command's earlier changes and events stay"),

    /**
     * The command has tried to write a row that a split could take from it, or a text that has no UTF-8. The state
     * machine has undone it.
     */
    MISPLACED_ROW(
            3,
            "it writes a text with an unpaired surrogate, or a row outside the hash slot of its keys,"
                    + " so the command is undone");

    private final byte code;
    private final String description;

    EventOverflow(int code, String description) {
        this.code = (byte) code;
        this.description = description;
    }

    /** Returns the bytes that replace the command's result, in snapshots, in stores and on the wire. */
    public byte[] encode() {
        return new byte[] {code};
    }

    /** Returns null unless the bytes are those of {@link #encode}. */
    public static @Nullable EventOverflow decode(byte[] bytes) {
        for (EventOverflow overflow : values()) {
            if (bytes.length == 1 && bytes[0] == overflow.code) {
                return overflow;
            }
        }
        return null;
    }

    /** Explains the cause and the effect. */
    public String describe() {
        return description;
    }
}
