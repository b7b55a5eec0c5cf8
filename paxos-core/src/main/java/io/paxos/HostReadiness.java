// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.driver.DriverStatus;
import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Placement;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides whether a host is ready. It must have loaded its replicas once, and must be able to serve a group now.
 *
 * <p>No single group keeps a host from being ready. Loading ends when each replica has loaded, failed or stalled.
 */
final class HostReadiness {
    /** A state machine that has not returned for this long no longer keeps the host from being ready. */
    private static final long HANG_MILLIS_MIN = 2_000;

    /** How many election timeouts the loading replicas may make no progress. They may lack a majority. */
    private static final int STALL_TIMEOUTS = 5;

    private final HostRuntime<?> host;
    private final NodeId self;
    private volatile boolean hasLoaded;

    // Only the agent's thread uses these fields.
    private long progress = -1;
    private long progressMillis;

    HostReadiness(HostRuntime<?> host) {
        this.host = host;
        this.self = host.configuration.node;
    }

    /**
     * Follows the loading, after each step of the agent.
     *
     * @param isStartingReplicas whether a start is queued or in progress, and has not missed its deadline
     */
    void observe(boolean isStartingReplicas, long nowMillis) {
        Placement placement = host.placement();
        if (hasLoaded || !isInPlacement(placement)) {
            return;
        }
        List<Integer> loading = groupsThatLack(placement, status -> !status.loading());
        long reached = 0;
        for (int group : loading) {
            reached += 1 + host.group(group).map(HostReadiness::progressOf).orElse(0L);
        }
        if (reached != progress || isStartingReplicas) {
            progress = reached;
            progressMillis = nowMillis;
        }
        long stallMillis = STALL_TIMEOUTS * host.configuration.agentSettings.electionTimeoutMillis();
        hasLoaded = loading.isEmpty() || nowMillis - progressMillis >= stallMillis;
    }

    private static long progressOf(HostedGroup<?> replica) {
        DriverStatus status = replica.node().runtime().status();
        return status.applied() + status.snapshots().fetchedBytes();
    }

    boolean hasLoaded() {
        return hasLoaded;
    }

    /** Returns whether a command is likely to succeed in some group. A host without a vote needs only the placement. */
    boolean servesSomeCommands() {
        return hasLoaded
                && (host.groups().stream()
                                .anyMatch(local -> local.node().status().isReady())
                        || (host.placementNode.status().isReady()
                                && host.placement().groups().values().stream().noneMatch(this::isNeeded)));
    }

    /** Returns whether a command is likely to succeed in every group that has not failed. */
    boolean servesAllCommands() {
        Placement placement = host.placement();
        return isInPlacement(placement)
                && groupsThatLack(placement, DriverStatus::ready).isEmpty()
                && placement.groups().values().stream().allMatch(HostReadiness::hasHadLeader);
    }

    static boolean hangs(HostedGroup<?> replica) {
        return replica.node().status().applyStalledMillis() >= HANG_MILLIS_MIN;
    }

    private boolean isInPlacement(Placement placement) {
        return placement.hosts().containsKey(self)
                && !host.placementNode.runtime().status().loading();
    }

    private static boolean hasHadLeader(GroupRecord group) {
        GroupRecord.Log log = group.log();
        return log == null ? !isAwaited(group) : !log.leader().isNone();
    }

    /** A group from {@code createGroup} is not awaited, because it may wait for a dead host indefinitely. */
    private static boolean isAwaited(GroupRecord group) {
        return group.phase() == GroupRecord.Phase.FOUNDING && group.hashSlots().count() > 0;
    }

    private boolean isNeeded(GroupRecord group) {
        return group.voters().contains(self)
                || (isAwaited(group) && group.target().contains(self));
    }

    /** Returns the groups that should vote here, and whose replica has not failed, does not hang, and is not done. */
    private List<Integer> groupsThatLack(Placement placement, Predicate<DriverStatus> isDone) {
        Set<Integer> failed = host.problems().keySet();
        return placement.groups().values().stream()
                .filter(group -> isNeeded(group) && !failed.contains(group.number()))
                .map(GroupRecord::number)
                .filter(number -> host.group(number)
                        .filter(local -> isDone.test(local.node().runtime().status()) || hangs(local))
                        .isEmpty())
                .toList();
    }
}
