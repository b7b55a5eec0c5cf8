// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The latest epochs of a log, which distinguish it from a log that was rewound and has grown again. Immutable.
 *
 * <p>An <em>epoch</em> is a range of slots with a <em>mark</em>. Each leader begins with a no-op, and each process
 * opens its session with a random number. So an epoch begins with a run of no-ops, after that run, and at each such
 * opening. Its mark hashes the previous mark and its first batch. The list depends only on the log, so all replicas
 * agree on it.
 *
 * <p>Suppose a client has seen slot 20, in an epoch from slot 5. The nodes return to slot 10, which needs a restart.
 * Their slot 11 then begins an epoch, so their slot 20 has another mark.
 *
 * <pre>
 *   isPartial u8 | count u16 | (first slot u64 | mark u64) × count
 * </pre>
 */
public final class EpochList {
    /** Maximum number of epochs in a list. Its encoding fits into the smallest frame of a client. */
    public static final int EPOCHS_MAX = 128;

    /** Number of later epochs from which a client replaces the list that it has kept. */
    private static final int EPOCHS_BEFORE_RENEWAL = 16;

    /** The list of a log that has no epoch yet. */
    public static final EpochList EMPTY = new EpochList(false, new long[0], new long[0]);

    /** States nothing about any slot. */
    public static final EpochList UNKNOWN = new EpochList(true, new long[0], new long[0]);

    /** The bit of a mark that shows a run of no-ops. */
    private static final long OF_NO_OPS = 1;

    /** How two logs compare up to a slot. */
    public enum Match {
        SAME,
        DIFFERENT,
        /** A list lacks the epoch of the slot, or the slot precedes the first epoch of both logs. */
        UNDECIDED
    }

    /** Whether epochs can precede the listed ones. */
    private final boolean isPartial;

    private final long[] firstSlots;
    private final long[] marks;

    private EpochList(boolean isPartial, long[] firstSlots, long[] marks) {
        this.isPartial = isPartial;
        this.firstSlots = firstSlots;
        this.marks = marks;
    }

    /** Returns the list after the next slot. That is this object, unless the slot begins an epoch. */
    public EpochList after(long slot, Batch batch) {
        Command first = batch.commands().getFirst();
        // A no-op with a payload is a notice. Those are frequent, and would soon displace all epochs.
        boolean isNoOp = first.kind() == Command.Kind.NO_OP && first.payload().length == 0;
        long kind = batch.commands().size() == 1 && isNoOp ? OF_NO_OPS : 0;
        Command opening = openingOfNodeIn(batch);
        long previous = isEmpty() ? 0 : marks[marks.length - 1];
        if (slot <= lastFirstSlot() || (!isEmpty() && opening == null && (previous & OF_NO_OPS) == kind)) {
            return this;
        }
        // A store replays the commands without their payloads, but keeps those of openings.
        long mark = mix(mix(previous, slot), batch.agreedTimeMillis());
        mark = mix(mix(mark, first.session().tag()), first.sequence());
        if (opening != null) {
            for (byte part : opening.payload()) {
                mark = mix(mark, part);
            }
        }
        return with(slot, (mark & ~OF_NO_OPS) | kind);
    }

    private static @Nullable Command openingOfNodeIn(Batch batch) {
        for (int i = 0; i < batch.commands().size(); i++) {
            Command command = batch.commands().get(i);
            if (command.kind() == Command.Kind.SESSION_OPEN && command.session().owner() != 0) {
                return command;
            }
        }
        return null;
    }

    private static long mix(long hash, long value) {
        long z = (hash ^ value) + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    private EpochList with(long firstSlot, long mark) {
        int dropped = marks.length == EPOCHS_MAX ? 1 : 0;
        long[] nextSlots = Arrays.copyOfRange(firstSlots, dropped, marks.length + 1);
        long[] nextMarks = Arrays.copyOfRange(marks, dropped, marks.length + 1);
        nextSlots[nextSlots.length - 1] = firstSlot;
        nextMarks[nextMarks.length - 1] = mark;
        return new EpochList(isPartial || dropped > 0, nextSlots, nextMarks);
    }

    public boolean isEmpty() {
        return marks.length == 0;
    }

    /** Returns the first slot of the last epoch, or 0. */
    public long lastFirstSlot() {
        return isEmpty() ? 0 : firstSlots[firstSlots.length - 1];
    }

    /** Compares two logs up to a slot. Each list must come from a replica that has applied that slot. */
    public Match compareAt(long slot, EpochList other) {
        int own = indexOf(slot);
        int theirs = other.indexOf(slot);
        if (own >= 0 && theirs >= 0) {
            return marks[own] == other.marks[theirs] ? Match.SAME : Match.DIFFERENT;
        }
        boolean isBeforeOneLog = (own >= 0 && !other.isPartial) || (theirs >= 0 && !isPartial);
        return isBeforeOneLog ? Match.DIFFERENT : Match.UNDECIDED;
    }

    /** Returns whether this list has dropped the epochs up to a slot, so that it cannot be compared there. */
    public boolean hasDropped(long slot) {
        return isPartial && !isEmpty() && slot < firstSlots[0];
    }

    /** Returns whether a client that compares at this slot should move to a later one, before it is dropped. */
    public boolean isRenewalDue(long slot) {
        return firstSlots.length - 1 - indexOf(slot) >= EPOCHS_BEFORE_RENEWAL;
    }

    /** Returns -1 if the slot precedes the listed epochs. Most callers ask for the last one. */
    private int indexOf(long slot) {
        int index = firstSlots.length - 1;
        while (index >= 0 && firstSlots[index] > slot) {
            index--;
        }
        return index;
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(1 + Short.BYTES + 2 * Long.BYTES * marks.length);
        out.put((byte) (isPartial ? 1 : 0)).putShort((short) marks.length);
        for (int i = 0; i < marks.length; i++) {
            out.putLong(firstSlots[i]).putLong(marks[i]);
        }
        return out.array();
    }

    /**
     * Reads a list at the buffer's position.
     *
     * @throws IllegalArgumentException if it is truncated or malformed
     */
    public static EpochList decode(ByteBuffer in) {
        require(in.remaining() >= 1 + Short.BYTES, "the header is truncated");
        int flag = in.get();
        int count = Short.toUnsignedInt(in.getShort());
        require(flag == 0 || flag == 1, "the flag is neither 0 nor 1");
        require(count <= EPOCHS_MAX && in.remaining() >= 2 * Long.BYTES * count, "the count is too high");
        long[] firstSlots = new long[count];
        long[] marks = new long[count];
        for (int i = 0; i < count; i++) {
            firstSlots[i] = in.getLong();
            marks[i] = in.getLong();
            require(firstSlots[i] > (i == 0 ? 0 : firstSlots[i - 1]), "the slots do not ascend");
        }
        return new EpochList(flag == 1, firstSlots, marks);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException("epochs: " + problem);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EpochList list
                && isPartial == list.isPartial
                && Arrays.equals(firstSlots, list.firstSlots) // Returns at once for the same array.
                && Arrays.equals(marks, list.marks);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(marks);
    }

    @Override
    public String toString() {
        return (isPartial ? "some epochs from " : "epochs from ") + Arrays.toString(firstSlots);
    }
}
