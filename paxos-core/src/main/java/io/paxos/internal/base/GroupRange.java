// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.internal.model.CorruptValueException;
import io.paxos.model.HashSlotRange;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hash slots of a group that has taken part in a split. A <em>range step</em> in the log sets them.
 *
 * <pre>
 *   settled ── the cut ──▶ splitting ── the child is founded ──▶ settled, without the paused hash slots
 *                              └─────── the split is cancelled ─▶ settled, as before
 *   newborn ── the first slot of its own log ──▶ settled
 * </pre>
 *
 * @param version the revision of the placement that has decided this range. A log ignores a step that is not newer
 * @param owned the hash slots whose state the group holds. They never grow
 * @param pausedCount how many of the last owned hash slots a split has paused; 0 unless the group is splitting
 * @param isNewborn whether the state is still the parent's, and includes other hash slots
 */
public record GroupRange(long version, HashSlotRange owned, int pausedCount, boolean isNewborn) {

    /** The size of the encoding. */
    public static final int BYTES = Long.BYTES + 3 * Short.BYTES + 1;

    /** The size of the section that precedes the tables of a snapshot or a store. */
    public static final int SECTION_BYTES = Integer.BYTES + BYTES;

    /** Begins that section. Earlier releases refuse it as an unknown version of the session table. */
    private static final int SECTION_MARKER = -4;

    public GroupRange {
        AllowedRange.require("range version", version, 0, Long.MAX_VALUE);
        AllowedRange.require("paused hash slots", pausedCount, 0, isNewborn ? 0 : Math.max(0, owned.count() - 1));
    }

    public static GroupRange settled(long version, HashSlotRange owned) {
        return new GroupRange(version, owned, 0, false);
    }

    public boolean isSplitting() {
        return pausedCount > 0;
    }

    /** Returns whether a refusal can end without a change of the routes. */
    public boolean isChanging() {
        return isSplitting() || isNewborn;
    }

    /** Returns the hash slots that the group serves. */
    public HashSlotRange served() {
        return new HashSlotRange(owned.first(), isNewborn ? 0 : owned.count() - pausedCount);
    }

    /** Returns the range with which the child of a splitting group begins. */
    public GroupRange ofChild() {
        return new GroupRange(version, new HashSlotRange(owned.end() - pausedCount, pausedCount), 0, true);
    }

    /** Returns whether a command or query with these keys may run. Without keys, it concerns all hash slots. */
    public boolean serves(List<byte[]> keys) {
        HashSlotRange served = served();
        for (byte[] key : keys) {
            if (!served.containsKey(key)) {
                return false;
            }
        }
        return !keys.isEmpty() || !isChanging();
    }

    /** Like {@link #serves}, for the hash slots of the keys. */
    public boolean servesHashSlots(List<Integer> hashSlots) {
        return hashSlots.isEmpty() ? !isChanging() : hashSlots.stream().allMatch(served()::contains);
    }

    /** Explains a refusal to the caller. */
    public String describeRefusal() {
        return isChanging()
                ? "the group is being split, and serves only keys of the hash slots " + served() + "; try again"
                : "a key is outside the group's hash slots " + owned + "; send it to the group that owns the key";
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(version)
                .putShort((short) owned.first())
                .putShort((short) owned.count())
                .putShort((short) pausedCount)
                .put((byte) (isNewborn ? 1 : 0))
                .array();
    }

    /** Reads the output of {@link #encode}. Throws {@link CorruptValueException} for other bytes. */
    public static GroupRange decode(byte[] bytes) {
        try {
            AllowedRange.require("length", bytes.length, "bytes", BYTES, BYTES);
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new GroupRange(
                    in.getLong(),
                    new HashSlotRange(in.getShort(), in.getShort()),
                    in.getShort(),
                    AllowedRange.require("flag", in.get(), 0, 1) == 1);
        } catch (IllegalArgumentException malformed) {
            throw new CorruptValueException("group range: " + malformed.getMessage());
        }
    }

    public byte[] encodeSection() {
        return ByteBuffer.allocate(SECTION_BYTES)
                .putInt(SECTION_MARKER)
                .put(encode())
                .array();
    }

    /** Returns the range in the section at the start of encoded tables, or null. Throws like {@link #decode}. */
    public static @Nullable GroupRange ofTables(byte[] tables) {
        return readSection(ByteBuffer.wrap(tables));
    }

    /** Reads the section at the buffer's position, or returns null if there is none. Throws like {@link #decode}. */
    public static @Nullable GroupRange readSection(ByteBuffer tables) {
        if (tables.remaining() < SECTION_BYTES || tables.getInt(tables.position()) != SECTION_MARKER) {
            return null;
        }
        byte[] encoded = new byte[BYTES];
        tables.position(tables.position() + Integer.BYTES).get(encoded);
        return decode(encoded);
    }
}
