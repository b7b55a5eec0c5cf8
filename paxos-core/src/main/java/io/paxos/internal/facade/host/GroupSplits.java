// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.ClusterLayout;
import io.paxos.LogOrigin;
import io.paxos.NoLeaderException;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.Plan;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Orders splits, and waits for their outcome. The hosts finish all stored splits even if this caller ends. */
public record GroupSplits(HostRuntime<?> host, PlanSubmitter plans) {

    public CompletableFuture<Void> order(int group, int boundary, Duration timeout) {
        return plans.submit(planner -> requireKeys(group, planner.splitAndSpread(group, boundary)), timeout);
    }

    public CompletableFuture<Void> orderUntil(int groups, Duration timeout) {
        return plans.submit(planner -> requireKeys(1, planner.splitUntil(groups)), timeout);
    }

    /** Returns the middle of the group's hash slots, or the boundary of its split in progress. */
    public int boundaryOf(int group, Duration timeout) throws InterruptedException {
        return new PlacementPlanner(recentPlacement(timeout)).boundaryOf(group);
    }

    /** Returns the child. */
    public int split(int group, int boundary, Duration timeout) throws InterruptedException {
        join(order(group, boundary, timeout));
        recentPlacement(timeout);
        boolean isDecided = await(() -> isDecided(host.placement().childOf(group, boundary)), timeout);
        GroupRecord child = host.placement().childOf(group, boundary);
        if (child == null) {
            throw cancelled(Objects.requireNonNull(host.placement().groups().get(group)));
        }
        if (!isDecided) {
            throw new NoLeaderException("the split of group " + group + " has not ended after " + timeout
                    + ", and continues: " + describeWait(child));
        }
        return child.number();
    }

    /** Returns the children. */
    public List<Integer> splitUntil(int groups, Duration timeout) throws InterruptedException {
        List<Integer> before = numbersOfOwners(recentPlacement(timeout));
        join(orderUntil(groups, timeout));
        for (Placement known = recentPlacement(timeout); !hasEnded(known); known = host.placement()) {
            int owners = known.owners().size();
            if (!await(
                    () -> hasEnded(host.placement())
                            || host.placement().owners().size() > owners,
                    timeout)) {
                throw new NoLeaderException("the splits have not ended after " + timeout + ", and continue: "
                        + describeSeries(host.placement()).orElse("a new group has no leader"));
            }
        }
        List<GroupRecord> owners = host.placement().owners();
        if (owners.size() < groups) {
            throw cancelled(Collections.max(
                    owners, Comparator.comparingInt(group -> group.hashSlots().count())));
        }
        return numbersOfOwners(host.placement()).stream()
                .filter(group -> !before.contains(group))
                .toList();
    }

    private static boolean hasEnded(Placement placement) {
        return placement.groupsWanted() == 0 && placement.owners().stream().allMatch(GroupSplits::isDecided);
    }

    private static List<Integer> numbersOfOwners(Placement placement) {
        return placement.owners().stream().map(GroupRecord::number).toList();
    }

    private static IllegalStateException cancelled(GroupRecord parent) {
        String failure = parent.lineage().failure();
        return new IllegalStateException("the split of group " + parent.number() + " was cancelled, and nothing is lost"
                + (failure.isEmpty() ? "" : ": " + failure));
    }

    private Plan requireKeys(int group, Plan plan) {
        // A witness may have no state machine. The other hosts check theirs before anything pauses.
        String obstacle = host.configuration.agentSettings().isWitness()
                ? null
                : SplitObstacles.ofMachine(host.relayMachineOf(group).latest());
        if (obstacle != null) {
            throw new IllegalArgumentException("cannot split group " + group + ": " + obstacle);
        }
        return plan;
    }

    private static boolean isDecided(@Nullable GroupRecord child) {
        return child == null || !isInProgress(child);
    }

    /** Returns whether the group is the child of a split, and has never had a leader. */
    public static boolean isInProgress(GroupRecord group) {
        return group.isUnborn() || (group.originOfLog() != null && !group.hasHadLeader());
    }

    /** See {@link ClusterLayout#rootOf}. */
    public static int rootOf(int group, Placement placement) {
        GroupRecord record = placement.groups().get(group);
        Lineage.Origin origin = record == null ? null : record.lineage().origin();
        return origin == null ? group : rootOf(origin.parent(), placement);
    }

    public static Optional<LogOrigin> originOf(@Nullable GroupRecord group) {
        Lineage.Origin origin = group == null ? null : group.originOfLog();
        return origin == null ? Optional.empty() : Optional.of(new LogOrigin(origin.parent(), origin.slot()));
    }

    /** See {@link ClusterLayout#splitsInProgress}. */
    public static Optional<String> describeSeries(Placement placement) {
        if (placement.groupsWanted() == 0) {
            return Optional.empty();
        }
        Optional<String> open = placement.groups().values().stream()
                .filter(GroupSplits::isInProgress)
                .map(GroupSplits::describeWait)
                .findFirst();
        int owners = placement.owners().size();
        return Optional.of(
                owners >= placement.groupsWanted()
                        ? open.orElse("the placement spreads the groups after the splits")
                        : owners + " of " + placement.groupsWanted() + " groups; "
                                + open.orElse("the next split waits until the widest group runs on all of its hosts"));
    }

    /** Returns what the child of a split waits for. */
    public static String describeWait(GroupRecord child) {
        Lineage.Origin origin = Objects.requireNonNull(child.lineage().origin());
        String subject = "group " + child.number() + " is being split from group " + origin.parent() + ", and waits ";
        if (!child.isUnborn()) {
            return subject + "for its first leader";
        }
        List<NodeId> unforked = new ArrayList<>(child.target());
        unforked.removeIf(node -> origin.forkedHosts().contains(node) || child.isWitness(node));
        return origin.isCut()
                ? subject + "for a copy of the state on " + unforked + "; its hash slots pause"
                : subject + "for the checks and the new directory on " + child.unreportedHosts();
    }

    private Placement recentPlacement(Duration timeout) throws InterruptedException {
        return join(host.placementNode().read(ReadLevel.LINEARIZABLE, host::placement, timeout))
                .value();
    }

    private boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        return host.thread.await(condition, timeout.toMillis());
    }

    private <T> T join(CompletableFuture<T> future) throws InterruptedException {
        host.prepareToBlock();
        return RunningNode.await(future);
    }
}
