// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The owners of all groups with keys, as one host sees them at one moment. Immutable.
 *
 * @param ranges the groups with keys, in the order of their numbers and hash slots
 * @param epoch rises whenever a {@linkplain GroupOwner#planned planned owner} changes. Only this process knows it
 * @param lossEpoch the last epoch in which this host lost a group, or 0
 * @param ownsAll whether this host is the planned owner of every group
 */
record SlotMap(ClusterLayout layout, List<Range> ranges, long epoch, long lossEpoch, boolean ownsAll) {

    /** @param changeEpoch the epoch in which the planned owner last changed, or 0 */
    record Range(GroupLayout group, GroupOwner owner, long changeEpoch) {}

    /** Returns the map that follows {@code former}. The layout must have groups with keys. */
    static SlotMap after(
            @Nullable SlotMap former, ClusterLayout layout, NodeId self, Function<GroupLayout, GroupOwner> owners) {
        long nextEpoch = former == null ? 0 : former.epoch + 1;
        long epoch = former == null ? 0 : former.epoch;
        long lossEpoch = former == null ? 0 : former.lossEpoch;
        boolean ownsAll = true;
        List<Range> ranges = new ArrayList<>();
        for (int number = 1; number <= layout.hashSlotGroups(); number++) {
            GroupLayout group = layout.group(number).orElseThrow();
            GroupOwner owner = owners.apply(group);
            Range old = former == null ? null : former.ranges.get(number - 1);
            long changeEpoch = old == null ? 0 : old.changeEpoch;
            if (old != null && !old.owner.planned().equals(owner.planned())) {
                changeEpoch = nextEpoch;
                epoch = nextEpoch;
                lossEpoch = old.owner.planned().equals(self) ? nextEpoch : lossEpoch;
            }
            ownsAll &= owner.planned().equals(self);
            ranges.add(new Range(group, owner, changeEpoch));
        }
        return new SlotMap(layout, List.copyOf(ranges), epoch, lossEpoch, ownsAll);
    }

    Range rangeOf(int slot) {
        int low = 0;
        int high = ranges.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (ranges.get(middle).group.firstHashSlot() <= slot) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return ranges.get(low);
    }
}
