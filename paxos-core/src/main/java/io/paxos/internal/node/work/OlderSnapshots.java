// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Selects the older snapshots that make the retained log usable for a restore of a past state. Thread-safe, and does no
 * I/O. The node needs none of them, so a crash may lose any.
 *
 * <p>The oldest snapshot that the log continues determines the reach. When the floor passes it, the next one takes
 * over. So a surplus snapshot goes where that leaves the shortest gap. With four snapshots, such a gap is shorter than
 * half of the retained age, and the reach stays longer than the other half.
 */
final class OlderSnapshots {
    /** The most snapshots that are kept besides those that the node needs. */
    static final int COUNT_MAX = 4;

    /** A snapshot whose slot can become the floor. An early one cannot. */
    record Saved(long slot, long agreedTimeMillis, long bytes) {}

    private final TreeMap<Long, Saved> bySlot = new TreeMap<>();

    synchronized void add(Saved snapshot) {
        bySlot.put(snapshot.slot(), snapshot);
    }

    synchronized boolean contains(long slot) {
        return bySlot.containsKey(slot);
    }

    /** Drops the snapshots that the log does not continue. */
    synchronized void dropBelow(long floor) {
        bySlot.headMap(floor).clear();
    }

    /**
     * Drops snapshots until the optional ones are within their bounds.
     *
     * @param neededSlot the node needs the snapshots from this slot on, and the newest one that was added
     * @param isVolumeShort whether at least one more must give way
     */
    synchronized void thinOut(long neededSlot, long bytesMax, boolean isVolumeShort) {
        if (bySlot.isEmpty()) {
            return;
        }
        List<Saved> optional = new ArrayList<>(
                bySlot.headMap(Math.min(neededSlot, bySlot.lastKey())).values());
        int countMax = isVolumeShort ? Math.clamp(optional.size() - 1, 0, COUNT_MAX) : COUNT_MAX;
        while (optional.size() > countMax
                || optional.stream().mapToLong(Saved::bytes).sum() > bytesMax) {
            bySlot.remove(optional.remove(leastUsefulOf(optional)).slot());
        }
    }

    /** Returns an index. The oldest snapshot goes last. */
    private int leastUsefulOf(List<Saved> optional) {
        int least = optional.size() - 1;
        for (int i = least - 1; i > 0; i--) {
            least = gapWithout(optional.get(i)) < gapWithout(optional.get(least)) ? i : least;
        }
        return least;
    }

    private long gapWithout(Saved snapshot) {
        Saved previous = bySlot.headMap(snapshot.slot()).sequencedValues().getLast();
        Saved next = bySlot.tailMap(snapshot.slot() + 1).sequencedValues().getFirst();
        return next.agreedTimeMillis() - previous.agreedTimeMillis();
    }
}
