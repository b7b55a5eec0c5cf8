// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.model.range.AllowedRange;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Lineage;
import io.paxos.placement.Placement;
import io.paxos.placement.PlacementPlanner;
import io.paxos.placement.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Orders splits, and waits for their outcome. The hosts finish a stored split even if this caller ends. */
record GroupSplits(HostRuntime<?> host, PlanSubmitter plans) {

    /** Returns the child. An empty boundary selects the middle, or the split in progress. */
    int split(int group, OptionalInt boundary, Duration timeout) throws InterruptedException {
        int child = splitOnce(group, boundary, timeout);
        try {
            spread(timeout);
        } catch (PaxosException failed) {
            // After an exception, the caller would repeat the call, and split the group again.
            host.logger()
                    .info(
                            "{}: group {} is split, but the groups are not spread: {}",
                            host.configuration.node,
                            group,
                            failed.getMessage());
        }
        return child;
    }

    /** Returns the children. */
    List<Integer> splitUntil(int groups, Duration timeout) throws InterruptedException {
        AllowedRange.require("groups", groups, 1, HashSlots.COUNT);
        List<Integer> children = new ArrayList<>();
        for (List<GroupRecord> owners = owners(timeout); owners.size() < groups; owners = owners(timeout)) {
            if (owners.isEmpty()) {
                throw new IllegalArgumentException("no group owns hash slots, so none can split");
            }
            int largest = Collections.max(owners, Comparator.comparingInt(group -> group.hashSlots()
                            .count()))
                    .number();
            awaitUnmoved(largest, timeout);
            children.add(splitOnce(largest, OptionalInt.empty(), timeout));
        }
        spread(timeout);
        return List.copyOf(children);
    }

    private List<GroupRecord> owners(Duration timeout) throws InterruptedException {
        return recentPlacement(timeout).groups().values().stream()
                .filter(group -> group.hashSlots().count() > 0)
                .toList();
    }

    /** After the timeout, the planner states why the group cannot split. */
    private void awaitUnmoved(int group, Duration timeout) throws InterruptedException {
        var unused = await(() -> recordOf(group).isAtTarget() || recordOf(group).isStopped(), timeout);
    }

    private int splitOnce(int group, OptionalInt boundary, Duration timeout) throws InterruptedException {
        AtomicInteger chosenBoundary = new AtomicInteger();
        var unused = join(plans.change(
                planner -> {
                    Plan plan = boundary.isPresent()
                            ? planner.splitGroup(group, boundary.getAsInt())
                            : planner.splitGroup(group);
                    requireKeys(group);
                    chosenBoundary.set(boundary.orElseGet(() -> planner.boundaryOf(group, plan)));
                    return plan;
                },
                timeout));
        recentPlacement(timeout);
        boolean isDecided = await(() -> isDecided(host.placement().childOf(group, chosenBoundary.get())), timeout);
        GroupRecord child = host.placement().childOf(group, chosenBoundary.get());
        if (child == null) {
            throw new IllegalStateException("the split of group " + group + " was cancelled, and nothing is lost: "
                    + recordOf(group).lineage().failure());
        }
        if (!isDecided) {
            throw new NoLeaderException("the split of group " + group + " has not ended after " + timeout
                    + ", and continues: " + describeWait(child));
        }
        return child.number();
    }

    private void requireKeys(int group) {
        String obstacle = SplitObstacles.ofMachine(host.relayMachineOf(group).latest());
        if (obstacle != null) {
            throw new IllegalArgumentException("cannot split group " + group + ": " + obstacle);
        }
    }

    private static boolean isDecided(@Nullable GroupRecord child) {
        return child == null || !isInProgress(child);
    }

    /** Returns whether the group is the child of a split, and has never had a leader. */
    static boolean isInProgress(GroupRecord group) {
        GroupRecord.Log log = group.originOfLog() == null ? null : group.log();
        return group.isUnborn() || (log != null && log.leader().isNone());
    }

    /** Returns what the child of a split waits for. */
    static String describeWait(GroupRecord child) {
        Lineage.Origin origin = Objects.requireNonNull(child.lineage().origin());
        String subject = "group " + child.number() + " is being split from group " + origin.parent() + ", and waits ";
        if (!child.isUnborn()) {
            return subject + "for its first leader";
        }
        List<NodeId> unforked = new ArrayList<>(child.target());
        unforked.removeAll(origin.forkedHosts());
        return origin.isCut()
                ? subject + "for a copy of the state on " + unforked + "; its hash slots pause"
                : subject + "for the checks and the new directory on " + child.unreportedHosts();
    }

    /** A new plan would cancel the splits that others have ordered, so those callers spread the groups. */
    private void spread(Duration timeout) throws InterruptedException {
        if (host.placement().groups().values().stream().noneMatch(GroupRecord::isUnborn)) {
            var unused = join(plans.change(PlacementPlanner::spreadGroups, timeout));
        }
    }

    private GroupRecord recordOf(int group) {
        return Objects.requireNonNull(host.placement().groups().get(group));
    }

    private Placement recentPlacement(Duration timeout) throws InterruptedException {
        return join(host.placementNode.read(ReadLevel.LINEARIZABLE, host::placement, timeout))
                .value();
    }

    private boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        return host.thread.await(condition, timeout.toMillis());
    }

    private <T> T join(CompletableFuture<T> future) throws InterruptedException {
        host.placementNode.prepareToBlock();
        return PaxosNode.await(future);
    }
}
