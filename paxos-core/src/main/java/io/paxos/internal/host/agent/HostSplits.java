// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.host.placement.Report;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Carries out this host's part of splits. Only the agent's thread uses it.
 *
 * <pre>
 *   the child is planned    check that the parent's replica can fork, and only then format the child's directory
 *   its range is cut        log that in the parent, take the parent's fork, write it into the child, and report it
 *   the child is founded    start it, if need be without a fork; log the parent's smaller range
 *   the split is cancelled  log the parent's old range; delete the child's directory like any unlisted one
 * </pre>
 *
 * <p>A witness has no range and no fork. It only formats the child, and starts it once that is founded. It
 * cancels the split if too few full hosts answer, because the child's keys would pause until they return.
 */
final class HostSplits {

    /** How many election timeouts a founded child waits for its own fork, and a witness for an unreachable host. */
    private static final int FORK_TIMEOUTS_MAX = 10;

    /** What this host knows about one assignment of a child whose directory has not joined its group. */
    private static final class Birth {
        private final long assignment;
        private @Nullable CompletableFuture<String> obstacle;
        private @Nullable SplitAttempts attempts;
        private CompletableFuture<Boolean> isPermitted = CompletableFuture.completedFuture(true);
        private long forkDeadlineMillis = Long.MAX_VALUE;
        private String failure = "";
        private boolean isFailureTransient;

        Birth(long assignment) {
            this.assignment = assignment;
        }

        /** Sets a failure that another attempt would meet again. The empty text means none. */
        void setLastingFailure(String reason) {
            failure = reason;
            isFailureTransient = false;
        }

        /** Sets a failure that a crash has caused. A series of splits tries again, within the {@link SplitAttempts}. */
        void setTransientFailure(String reason) {
            failure = reason;
            isFailureTransient = true;
        }
    }

    private final NodeId self;
    private final HostPorts ports;
    private final ReplicaDirectories directories;
    private final SortedMap<Integer, LocalReplica> replicas;
    private final long timeoutMillis;

    /** The forks that wait for their child's directory, by parent. */
    private final SortedMap<Integer, Fork> forks = new TreeMap<>();

    private final SortedMap<Integer, Birth> births = new TreeMap<>();

    /** @param replicas the agent's replicas by group, which this object only reads */
    HostSplits(
            NodeId self,
            HostPorts ports,
            ReplicaDirectories directories,
            SortedMap<Integer, LocalReplica> replicas,
            long timeoutMillis) {
        this.self = self;
        this.ports = ports;
        this.directories = directories;
        this.replicas = replicas;
        this.timeoutMillis = timeoutMillis;
    }

    // ---- the parent ----

    /** Copies the placement's range into the replica's log. Returns whether the log still lacks it. */
    boolean followRange(LocalReplica replica, Placement placement) {
        HostedNode node = replica.node();
        if (node == null) {
            return false;
        }
        GroupRange applied = collectFork(replica.group, node);
        GroupRecord group = placement.groups().get(replica.group);
        GroupRange wanted = group == null ? null : group.range();
        GroupRecord.Log log = group == null ? null : group.log();
        if (wanted == null || log == null || (applied != null && applied.version() >= wanted.version())) {
            return false;
        }
        DriverStatus status = node.status();
        if (status.self().isWitness()) {
            return false;
        }
        if (status.ready() && status.replica().founding().equals(log.founding().id())) {
            node.submitRange(wanted);
        }
        return true;
    }

    /** Returns the range that the replica had before this call. It has no further fork of that range. */
    private @Nullable GroupRange collectFork(int parent, HostedNode node) {
        GroupRange applied = node.range();
        Fork fork = applied == null ? null : node.takeFork();
        if (fork != null) {
            release(forks.put(parent, fork));
        }
        return applied;
    }

    /** Releases the forks and births that no directory waits for. Call it at the end of each step. */
    void forgetUnneeded(Placement placement) {
        births.entrySet().removeIf(each -> {
            boolean hasEnded = originAwaitedBy(each.getKey(), placement) == null;
            if (hasEnded) {
                onEnded(each.getKey(), each.getValue(), placement);
            }
            return hasEnded;
        });
        forks.values().removeIf(fork -> {
            // The placement may not show the cut yet, or the agent may not have visited the child yet.
            boolean isNeeded = placement.revision() < fork.version()
                    || placement.groups().keySet().stream()
                            .map(child -> originAwaitedBy(child, placement))
                            .anyMatch(origin -> origin != null && origin.cutVersion() == fork.version());
            if (!isNeeded) {
                release(fork);
            }
            return !isNeeded;
        });
    }

    /** Only a series that repeats a cancelled split continues the count of its attempts. */
    private void onEnded(int child, Birth birth, Placement placement) {
        ReplicaRecord replica = placement.replicaOf(child, self);
        boolean isCancelled = replica == null || replica.assignment() != birth.assignment;
        SplitAttempts attempts = birth.attempts;
        if (attempts != null
                && !(isCancelled
                        && placement.groupsWanted() > placement.owners().size())) {
            var _ = ports.runInBackground(() -> {
                attempts.reset();
                return true;
            });
        }
    }

    private void release(@Nullable Fork fork) {
        if (fork != null) {
            var _ = ports.runInBackground(() -> {
                fork.content().release();
                return true;
            });
        }
    }

    // ---- the child ----

    /** Returns the child's origin if its directory on this host is missing or may still take a fork. */
    private Lineage.@Nullable Origin originAwaitedBy(int child, Placement placement) {
        GroupRecord group = placement.groups().get(child);
        if (group == null
                || group.lineage().origin() == null
                || !group.replicas().containsKey(self)) {
            return null;
        }
        LocalReplica replica = replicas.get(child);
        ReplicaDirectory directory = replica == null ? null : replica.directory();
        Lineage.Origin origin = group.isUnborn() ? group.lineage().origin() : group.originOfLog();
        Founding founding = origin == null ? null : origin.founding();
        if (founding == null) {
            return directory == null ? origin : null;
        }
        InspectedJournal.Owner owner = directory == null || directory.forkSlot() > 0 ? null : directory.owner();
        return owner != null && !owner.isActivated() && founding.membership().isVoter(owner.member()) ? origin : null;
    }

    /** Begins the replica's next step as a child. Returns false if its ordinary steps must wait. */
    boolean advanceChild(LocalReplica child, Placement placement, long nowMillis) {
        Lineage.Origin origin = originAwaitedBy(child.group, placement);
        if (origin == null || child.hasPendingStep()) {
            return true;
        }
        GroupRecord group = Objects.requireNonNull(placement.groups().get(child.group));
        long assignment = Objects.requireNonNull(group.replicas().get(self)).assignment();
        Birth birth = Objects.requireNonNull(births.compute(
                child.group,
                (number, known) -> known != null && known.assignment == assignment ? known : new Birth(assignment)));
        LocalReplica parent = replicas.get(origin.parent());
        HostedNode parentNode = parent == null ? null : parent.node();
        Founding founding = origin.founding();
        if (founding == null) {
            return mayFormat(birth, child, parentNode);
        }
        countAttempt(birth, parent);
        if (!birth.isPermitted.isDone()) {
            return false;
        } else if (!birth.isPermitted.join()) {
            birth.setLastingFailure(SplitAttempts.ATTEMPTS_MAX + " attempts were interrupted; check whether the copy"
                    + " ends the process of a host, for example for a lack of memory");
            return !group.isUnborn();
        }
        if (placement.isWitness(self)) {
            watchFullHosts(birth, group, origin, nowMillis);
            return !group.isUnborn();
        }
        GroupRange applied = parentNode == null ? null : collectFork(origin.parent(), parentNode);
        Fork fork = forks.get(origin.parent());
        if (fork != null && fork.version() == origin.cutVersion()) {
            forks.remove(origin.parent());
            ports.onFork(child.group, origin);
            child.beginFork(fork, founding);
            return false;
        }
        boolean hasMissedCut = applied != null && applied.version() >= origin.cutVersion();
        if (group.isUnborn()) {
            if (hasMissedCut && child.problem().isEmpty()) {
                birth.setTransientFailure("it has missed the state at the cut");
            } else if (hasMissedCut) {
                birth.setLastingFailure(child.problem());
            } else if (parent != null
                    && group.fullReplicas().size() < group.replicas().size()) {
                birth.setLastingFailure(parent.problem()); // With a witness, a majority needs the fork of this host.
            }
            return false;
        }
        birth.forkDeadlineMillis = Math.min(birth.forkDeadlineMillis, nowMillis + FORK_TIMEOUTS_MAX * timeoutMillis);
        return parent == null || hasMissedCut || nowMillis >= birth.forkDeadlineMillis;
    }

    private void countAttempt(Birth birth, @Nullable LocalReplica parent) {
        ReplicaDirectory directory = parent == null ? null : parent.directory();
        if (birth.attempts == null && directory != null) {
            SplitAttempts attempts = directories.splitAttemptsOf(directory);
            birth.attempts = attempts;
            birth.isPermitted = ports.runInBackground(attempts::tryBegin).exceptionally(failed -> true);
        }
    }

    private void watchFullHosts(Birth birth, GroupRecord child, Lineage.Origin origin, long nowMillis) {
        List<NodeId> full = child.fullReplicas();
        List<NodeId> lost = full.stream()
                .filter(host -> !origin.forkedHosts().contains(host) && !ports.isReachable(host))
                .toList();
        birth.forkDeadlineMillis =
                2 * (full.size() - lost.size()) > child.replicas().size()
                        ? Long.MAX_VALUE
                        : Math.min(birth.forkDeadlineMillis, nowMillis + FORK_TIMEOUTS_MAX * timeoutMillis);
        birth.setTransientFailure(
                nowMillis < birth.forkDeadlineMillis
                        ? ""
                        : lost + " cannot be reached, and a witness has no copy of the state");
    }

    private boolean mayFormat(Birth birth, LocalReplica child, @Nullable HostedNode parent) {
        if (birth.obstacle == null && parent != null && parent.status().ready()) {
            birth.obstacle = ports.runInBackground(() -> Objects.requireNonNullElse(parent.splitObstacle(), ""))
                    .exceptionally(failure -> ReplicaWork.report(ports, child.group, failure));
        }
        if (birth.obstacle == null || !birth.obstacle.isDone()) {
            return false;
        }
        birth.setLastingFailure(child.problem().isEmpty() ? birth.obstacle.join() : child.problem());
        return birth.failure.isEmpty();
    }

    /** Returns what the placement must learn about a replica of an unborn child, or null. */
    @Nullable
    Report reportOf(LocalReplica child, Placement placement) {
        GroupRecord group = placement.groups().get(child.group);
        ReplicaRecord replica = placement.replicaOf(child.group, self);
        if (group == null || replica == null || !group.isUnborn()) {
            return null;
        }
        var assignment = new Report.Assignment(child.group, self, replica.assignment());
        ReplicaDirectory directory = child.directory();
        boolean isCurrent = directory != null && directory.assignment() == replica.assignment();
        InspectedJournal.Owner owner = directory != null && isCurrent ? directory.owner() : null;
        if (directory != null && owner != null && directory.forkSlot() > 0) {
            return Objects.requireNonNull(group.lineage().origin())
                            .forkedHosts()
                            .contains(self)
                    ? null
                    : new Report.Forked(assignment, owner.member().incarnation(), directory.forkSlot());
        }
        if (directory != null && isCurrent && owner == null) {
            return failureReport(assignment, directory.damage(), false);
        }
        Birth birth = births.get(child.group);
        return birth != null && birth.assignment == replica.assignment()
                ? failureReport(assignment, birth.failure, birth.isFailureTransient)
                : null;
    }

    private @Nullable Report failureReport(Report.Assignment assignment, String failure, boolean isTransient) {
        return failure.isEmpty()
                ? null
                : new Report.SplitFailed(assignment, Lineage.printable("on " + self + ", " + failure), isTransient);
    }
}
