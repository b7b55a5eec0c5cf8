// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.internal.facade.host.GroupSplit;
import io.paxos.internal.facade.host.PlacementLayout;
import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The owners of all groups with keys, as one host sees them at one moment. Immutable.
 *
 * @param epoch rises whenever a {@linkplain GroupOwner#planned planned owner} changes. Only this process knows it
 * @param lossEpoch the last epoch in which this host lost a group, or 0
 * @param ownsAll whether this host is the planned owner of every group
 */
record SlotMap(ClusterLayout layout, KeyRanges<Range> keys, long epoch, long lossEpoch, boolean ownsAll) {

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
        for (GroupLayout group : layout.groups()) {
            if (group.hashSlotCount() == 0) {
                continue;
            }
            GroupOwner owner = owners.apply(group);
            Range old = former == null ? null : former.rangeOf(group.firstHashSlot());
            if (old != null && isStarting(layout, group)) { // its keys change their owner only with its first leader
                owner = new GroupOwner(owner.host(), old.owner.planned(), owner.contact());
            }
            long changeEpoch = old == null ? 0 : old.changeEpoch;
            if (old != null && !old.owner.planned().equals(owner.planned())) {
                changeEpoch = nextEpoch;
                epoch = nextEpoch;
                lossEpoch = old.owner.planned().equals(self) ? nextEpoch : lossEpoch;
            }
            ownsAll &= owner.planned().equals(self);
            ranges.add(new Range(group, owner, changeEpoch));
        }
        var keys = new KeyRanges<>(ranges, each -> each.group.firstHashSlot(), each -> each.group.hashSlotCount());
        return new SlotMap(layout, keys, epoch, lossEpoch, ownsAll);
    }

    private static boolean isStarting(ClusterLayout layout, GroupLayout group) {
        return group.leader().isEmpty()
                && PlacementLayout.of(layout)
                        .splitThatCreated(group.number())
                        .filter(GroupSplit::isInProgress)
                        .isPresent();
    }

    /** Returns whether a split has just created the range's group, which waits for its first leader. */
    boolean isStarting(Range range) {
        return isStarting(layout, range.group);
    }

    /** Counts the children with a lower number than their parent. They reuse the number of a cancelled split. */
    long backwardSplits() {
        return ranges().stream()
                .flatMap(range -> PlacementLayout.of(layout).splitThatCreated(range.group.number()).stream())
                .filter(split -> split.child() < split.parent())
                .count();
    }

    /** Returns the groups with keys, in the order of their hash slots. */
    List<Range> ranges() {
        return keys.owners();
    }

    Range rangeOf(int slot) {
        return Objects.requireNonNull(keys.ownerOf(slot));
    }
}
