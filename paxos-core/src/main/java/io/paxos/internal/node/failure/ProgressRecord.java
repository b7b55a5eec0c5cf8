// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.model.Slots;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * How far a process has applied the log: the content of the {@link ProgressFile}.
 *
 * @param incarnation that of the member's directory
 * @param boot the start of the member that has written the record
 * @param cacheId identifies the operating system's copy of the file, if the process has updated it before each report.
 *     Otherwise 0
 * @param firstUnapplied no process of the member has revealed an effect of this call, or of a later one. Null if that
 *     is unknown
 * @param slot the process has applied this slot, or an earlier process has if this one has not applied any
 * @param call the command that the process was about to apply. Null unless the state is {@code CALLING} or
 *     {@code CALLING_AGAIN}
 */
record ProgressRecord(
        long incarnation,
        long boot,
        long cacheId,
        State state,
        @Nullable Position firstUnapplied,
        long slot,
        @Nullable Position call) {

    /** The order is part of the format. */
    enum State {
        RUNNING,
        CLOSED,
        CALLING,
        /** The previous process has ended in the same call. */
        CALLING_AGAIN
    }

    static final int BYTES = 70;

    /** {@code PAXOSPRG} in ASCII. */
    private static final long MAGIC = 0x5041_584F_5350_5247L;

    private static final byte VERSION = 1;
    private static final int CHECKED_BYTES = BYTES - Integer.BYTES;

    /** Overwrites the buffer, whose capacity is {@link #BYTES}, and returns it ready for reading. */
    @SuppressWarnings("EnumOrdinal")
    ByteBuffer encodeInto(ByteBuffer out) {
        out.clear().putLong(MAGIC).put(VERSION).put((byte) state.ordinal());
        out.putLong(incarnation).putLong(boot).putLong(cacheId).putLong(slot);
        put(firstUnapplied, out);
        put(call, out);
        return out.putInt(Crc32c.of(out, 0, CHECKED_BYTES)).flip();
    }

    private static void put(@Nullable Position position, ByteBuffer out) {
        out.putLong(position == null ? 0 : position.slot()).putInt(position == null ? 0 : position.index());
    }

    /** Returns null for any other content. The file is never forced, so a power loss can leave anything. */
    static @Nullable ProgressRecord decode(ByteBuffer in) {
        if (in.remaining() != BYTES || in.getInt(CHECKED_BYTES) != Crc32c.of(in, 0, CHECKED_BYTES)) {
            return null;
        }
        if (in.getLong() != MAGIC || in.get() != VERSION) {
            return null;
        }
        int state = Byte.toUnsignedInt(in.get());
        long incarnation = in.getLong();
        long boot = in.getLong();
        long cacheId = in.getLong();
        long slot = in.getLong();
        try {
            return state >= State.values().length || slot < 0 || slot > Slots.MAX
                    ? null
                    : new ProgressRecord(
                            incarnation, boot, cacheId, State.values()[state], positionIn(in), slot, positionIn(in));
        } catch (IllegalArgumentException noPosition) {
            return null;
        }
    }

    private static @Nullable Position positionIn(ByteBuffer in) {
        long slot = in.getLong();
        int index = in.getInt();
        return slot == 0 ? null : new Position(slot, index);
    }
}
