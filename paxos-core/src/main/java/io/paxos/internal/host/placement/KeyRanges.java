// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Maps the {@link HashSlots} to the groups that own them. Hosts and clients both use it. Only the ranges count: a
 * group's number and name do not determine its keys after the founding. Immutable.
 *
 * @param <G> the caller's description of a group
 */
public final class KeyRanges<G> {
    private final List<G> owners;
    private final int[] starts;
    private final int[] counts;

    /** Indexes groups whose ranges do not overlap. It omits those with an empty range. */
    public KeyRanges(Collection<G> groups, ToIntFunction<G> firstHashSlot, ToIntFunction<G> hashSlotCount) {
        this.owners = groups.stream()
                .filter(group -> hashSlotCount.applyAsInt(group) > 0)
                .sorted(Comparator.comparingInt(firstHashSlot))
                .toList();
        this.starts = owners.stream().mapToInt(firstHashSlot).toArray();
        this.counts = owners.stream().mapToInt(hashSlotCount).toArray();
    }

    /** Returns a group's share of the hash slots in a new cluster. It is empty for a group that is created later. */
    public static HashSlotRange atFounding(int group, int groups) {
        if (group > groups) {
            return HashSlotRange.EMPTY;
        }
        int first = (group - 1) * HashSlots.COUNT / groups;
        return new HashSlotRange(first, group * HashSlots.COUNT / groups - first);
    }

    /** Returns the groups with keys, in the order of their hash slots. */
    public List<G> owners() {
        return owners;
    }

    /** Returns null if no group owns the hash slot. Allocates nothing. */
    public @Nullable G ownerOf(int hashSlot) {
        int found = Arrays.binarySearch(starts, hashSlot);
        int index = found >= 0 ? found : -found - 2;
        return index >= 0 && hashSlot < starts[index] + counts[index] ? owners.get(index) : null;
    }
}
