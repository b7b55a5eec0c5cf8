// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reads in flight, by request id. The low bits of an id are an index into a table whose entries are reused. The
 * high bits are a counter, so no id occurs twice. Not thread-safe.
 */
final class InFlightReads {
    private static final int INDEX_BITS = 20;
    private static final int CAPACITY_MAX = 1 << INDEX_BITS;
    private static final int CAPACITY_MIN = 64;

    private @Nullable PendingRead[] reads = new PendingRead[CAPACITY_MIN];
    private long[] ids = new long[CAPACITY_MIN];

    /** A stack of the unused indexes. */
    private int[] freeIndexes = new int[CAPACITY_MIN];

    private int allocatedCount;
    private int freeCount;
    private long idCounter;

    /** Adds a read, and returns its id, which is positive. */
    long add(PendingRead read) {
        int index = freeCount > 0 ? freeIndexes[--freeCount] : newIndex();
        long id = ++idCounter << INDEX_BITS | index;
        reads[index] = read;
        ids[index] = id;
        return id;
    }

    private int newIndex() {
        if (allocatedCount == reads.length) {
            if (allocatedCount == CAPACITY_MAX) {
                throw new IllegalStateException("more than " + CAPACITY_MAX + " reads are open");
            }
            reads = Arrays.copyOf(reads, 2 * allocatedCount);
            ids = Arrays.copyOf(ids, 2 * allocatedCount);
            freeIndexes = Arrays.copyOf(freeIndexes, 2 * allocatedCount);
        }
        return allocatedCount++;
    }

    /** Removes and returns the read with this id. Returns null if there is none. */
    @Nullable
    PendingRead remove(long id) {
        int index = (int) (id & CAPACITY_MAX - 1);
        return id > 0 && index < allocatedCount && ids[index] == id ? removeAt(index) : null;
    }

    /** Removes the read, and returns whether it was in flight. */
    boolean remove(PendingRead read) {
        int index = (int) (read.attemptId() & CAPACITY_MAX - 1);
        return index < allocatedCount && read.equals(reads[index]) && removeAt(index) != null;
    }

    private @Nullable PendingRead removeAt(int index) {
        PendingRead read = reads[index];
        reads[index] = null;
        ids[index] = 0;
        freeIndexes[freeCount++] = index;
        return read;
    }

    /** Removes the matching reads, and passes each one to the consumer. */
    void removeIf(Predicate<PendingRead> filter, Consumer<PendingRead> consumer) {
        for (int index = 0; index < allocatedCount; index++) {
            PendingRead read = reads[index];
            if (read != null && filter.test(read)) {
                removeAt(index);
                consumer.accept(read);
            }
        }
    }

    boolean isEmpty() {
        return freeCount == allocatedCount;
    }
}
