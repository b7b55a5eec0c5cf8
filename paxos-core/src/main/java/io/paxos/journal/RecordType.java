// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import org.jspecify.annotations.Nullable;

/**
 * The types of records. Their codes never change, and 8 is reserved for a founding. A reader stops at an unknown code,
 * because the record might be a promise.
 */
enum RecordType {
    /** Payload: the attempt nonce, u64. */
    PROMISE(1),
    /** Payload: the value. */
    ACCEPT(2),
    /** Payload: the value. */
    CHOSEN(3),
    /** No payload; the slot is the mark. */
    KNOWN_CHOSEN(4),
    /** No payload; the slot is the floor. */
    TRIM(5),
    /** Payload: the boot, u64. */
    BOOT(6),
    /** No payload and no slot. Its header proves that the previous batch was forced. */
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
