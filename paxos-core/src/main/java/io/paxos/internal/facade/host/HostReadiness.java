// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.node.HealthReasons;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides whether a host is ready. It must have loaded its replicas once, and must be able to serve a group now.
 *
 * <p>No single group keeps a host from being ready. Loading ends when each replica has loaded, failed or stalled.
 */
public final class HostReadiness {
    /** A state machine that has not returned for this long no longer keeps the host from being ready. */
    private static final long HANG_MILLIS_MIN = 2_000;

    /** How many election timeouts the loading replicas may make no progress. They may lack a majority. */
    private static final int STALL_TIMEOUTS = 5;

    private final HostRuntime<?> host;
    private final NodeId self;
    private volatile boolean hasLoaded;

    /** The group at which the last search ended. The next one begins there, so that polling seldom visits all. */
    private volatile int lastFound;

    // Only the agent's thread uses these fields.
    private long progress = -1;
    private long progressMillis;
    private long nextMeasurementMillis;

    HostReadiness(HostRuntime<?> host) {
        this.host = host;
        this.self = host.configuration.node();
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
        Predicate<GroupRecord> isLoading = lacks(status -> !status.loading());
        long timeoutMillis = host.configuration.agentSettings().electionTimeoutMillis();
        if (isStartingReplicas) {
            progressMillis = nowMillis;
        }
        if (!hasGroup(placement, isLoading)) {
            hasLoaded = true;
        } else if (nowMillis >= nextMeasurementMillis) {
            nextMeasurementMillis = nowMillis + timeoutMillis;
            long reached = placement.groups().values().stream()
                    .filter(isLoading)
                    .mapToLong(group -> 1
                            + host.replica(group.number())
                                    .map(HostReadiness::progressOf)
                                    .orElse(0L))
                    .sum();
            if (reached != progress) {
                progress = reached;
                progressMillis = nowMillis;
            }
            hasLoaded = nowMillis - progressMillis >= STALL_TIMEOUTS * timeoutMillis;
        }
    }

    private static long progressOf(NodeHandle<?> replica) {
        DriverStatus status = replica.node().runtime().status();
        return status.applied() + status.snapshots().fetchedBytes();
    }

    public boolean hasLoaded() {
        return hasLoaded;
    }

    boolean isReady() {
        return hasLoaded && obstacles().isEmpty();
    }

    /** Returns why the host is not ready, apart from the loading. Every such cause belongs here. It must be cheap. */
    List<Problem> obstacles() {
        if (host.relay.areCallbacksBlocked()) {
            return List.of(HealthReasons.CALLBACKS_BLOCKED);
        }
        if (hasLoaded && hasServingReplica()) {
            return List.of();
        }
        List<Problem> obstacles = new ArrayList<>(problemsOfDormant());
        if (hasLoaded && !(serves(host.placementNode()) && needsOnlyPlacement())) {
            obstacles.add(0, ProblemCode.NOT_SERVING.problem("no group can serve commands on this host"));
        }
        return Collections.unmodifiableList(obstacles);
    }

    /** These keep the host from being ready only while no running replica serves. */
    List<Problem> problemsOfDormant() {
        return host.core.dormant().isEmpty()
                ? List.of()
                : obstaclesOfDormant(
                        host.placementNode().diskFreeBytes().orElse(Long.MAX_VALUE),
                        host.configuration.coreSettings().journal().segmentBytesMax(),
                        host.core.dormant().failedWakes.problem());
    }

    /**
     * A dormant replica counts as serving only while it can start and write.
     *
     * @param segmentBytes the space that a started replica needs for its log
     * @param wakeProblem why the last starts have failed, or the empty string
     */
    static List<Problem> obstaclesOfDormant(long freeBytes, long segmentBytes, String wakeProblem) {
        if (freeBytes < segmentBytes) {
            return List.of(ProblemCode.DISK.problem("the disk has only " + freeBytes
                    + " free bytes, so dormant replicas cannot take commands; free some space"));
        }
        return wakeProblem.isEmpty()
                ? List.of()
                : List.of(ProblemCode.REPLICA_FAILED.problem(
                        "dormant replicas cannot start. The last one has failed with: " + wakeProblem));
    }

    private boolean hasServingReplica() {
        return host.core.hasReplica(local -> local.status().ready() && serves(local.node()));
    }

    private static boolean serves(RunningNode replica) {
        return replica.runtime().serviceState().isReady();
    }

    /** A command starts a dormant replica by itself, and a host without a vote passes its commands on. */
    private boolean needsOnlyPlacement() {
        return !host.core.dormant().isEmpty()
                || host.placement().groups().values().stream().noneMatch(this::isNeeded);
    }

    /** Returns whether a command is likely to succeed in every group that has not failed. */
    boolean servesAllCommands() {
        Placement placement = host.placement();
        return isInPlacement(placement)
                && !hasGroup(placement, lacks(DriverStatus::ready).or(this::awaitsFirstLeader));
    }

    static boolean hangs(NodeHandle<?> replica) {
        return replica.node().status().applyStalledMillis() >= HANG_MILLIS_MIN;
    }

    private boolean isInPlacement(Placement placement) {
        return placement.hosts().containsKey(self)
                && !host.placementNode().runtime().status().loading();
    }

    private boolean awaitsFirstLeader(GroupRecord group) {
        return group.log() == null
                ? isAwaited(group)
                : !group.hasHadLeader() && !host.core.dormant().settings.includesNewGroups();
    }

    /** A group from {@code createGroup} is not awaited, because it may wait for a dead host indefinitely. */
    private static boolean isAwaited(GroupRecord group) {
        return group.phase() == GroupRecord.Phase.FOUNDING && group.hashSlots().count() > 0;
    }

    private boolean isNeeded(GroupRecord group) {
        boolean shouldRun = group.voters().contains(self)
                || (isAwaited(group) && group.target().contains(self));
        return shouldRun && !host.core.dormant().contains(group.number());
    }

    /** Selects the groups that should vote here, and whose replica has not failed, does not hang, and is not done. */
    private Predicate<GroupRecord> lacks(Predicate<DriverStatus> isDone) {
        Set<Integer> failed = host.problems().keySet();
        return group -> host.replica(group.number())
                        .filter(local -> isDone.test(local.node().runtime().status()) || hangs(local))
                        .isEmpty()
                && isNeeded(group)
                && !failed.contains(group.number());
    }

    private boolean hasGroup(Placement placement, Predicate<GroupRecord> condition) {
        int first = lastFound;
        for (var part :
                List.of(placement.groups().tailMap(first), placement.groups().headMap(first))) {
            for (GroupRecord group : part.values()) {
                if (condition.test(group)) {
                    lastFound = group.number();
                    return true;
                }
            }
        }
        return false;
    }
}
