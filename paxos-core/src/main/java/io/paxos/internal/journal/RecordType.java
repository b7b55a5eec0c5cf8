// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import org.jspecify.annotations.Nullable;

/**
 * The types of records. Their codes never change, and 8 is reserved for a record of the cluster's bootstrap. A reader
 * stops at an unknown code, because skipping the record might lose a promise to reject lower ballots.
 */
enum RecordType {
    /** A promise for a ballot. Payload: the nonce of the prepare message that caused the promise, or 0; u64. */
    PROMISE(1),
    /** A vote of this node for a value. Payload: the value. */
    ACCEPT(2),
    /** A value that this node has learned to be chosen. Payload: the value. */
    CHOSEN(3),
    /** All slots up to the record's slot are chosen. No payload. */
    KNOWN_CHOSEN(4),
    /** All slots up to the record's slot are trimmed from the log. No payload. */
    TRIM(5),
    /** The node has started. Payload: the number of this start, u64. */
    BOOT(6),
    /**
     * Appended when the journal is idle. Its header records that the preceding records were forced (fsync). Recovery
     * can then distinguish damage in them from a write that a crash interrupted. No payload and no slot.
     */
    IDLE_MARK(7);

    private final byte code;

    RecordType(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** Returns whether the payload is a value for a slot. */
    boolean holdsValue() {
        return this == ACCEPT || this == CHOSEN;
    }

    static @Nullable RecordType ofCode(byte code) {
        for (RecordType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }
}
