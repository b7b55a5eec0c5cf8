// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Brings a host's replica of one group to the state that the placement asks for.
 * <pre>
 *   no directory ── format ──▶ empty ── adopt, if the founding names it ──▶ stopped ── start ──▶ running
 *        ▲                                                                     ▲                    │
 *        └──────────────── delete or keep ◀────────────────────────────────────┴─ failure, disuse ──┘
 * </pre>
 *
 * <p>A failed step or node is tried again after a growing pause, unless the node needs an operator. An order to
 * replace the host ends a replica that cannot run on its files; see {@link ReplicaCondition}. {@link DormancySteps}
 * decides when an unused replica stops, and when it starts again. {@link BulkFounding} may replace the formatting.
 */
final class LocalReplica {
    private static final long RETRY_MILLIS_MAX = 30_000;

    /** After this time, a start that has not ended counts as a problem of its group. */
    private static final long START_MILLIS_MAX = 60_000;

    /** How many election timeouts a new replica may make no progress before it stops blocking others. */
    private static final int JOIN_TIMEOUTS_MAX = 10;

    /** How many election timeouts a placement may lag before the host reports a directory that it does not list. */
    private static final int UNLISTED_TIMEOUTS = 2;

    /** How many election timeouts a started replica that is not ready counts in the {@link StartQueue}. */
    private static final int START_TIMEOUTS_MAX = 2;

    /** The same if most of the group's hosts run. A delay then means that they are busy, and more starts add to it. */
    private static final int BUSY_TIMEOUTS_MAX = 20;

    /** How many election timeouts callers wait for a woken replica that is not ready. */
    private static final int WAKE_TIMEOUTS_MAX = 4;

    final int group;
    private final NodeId self;
    private final ReplicaWork work;
    private final StartQueue starts;
    private final long timeoutMillis;
    final ReplicaCondition condition = new ReplicaCondition();

    private @Nullable ReplicaDirectory directory;
    private @Nullable HostedNode node;
    private @Nullable CompletableFuture<ReplicaWork.Result> pending;
    private String problem = "";
    private boolean needsOperator;

    /** Why the running node waits at a failed command, or the empty string. */
    private String waitReason = "";

    /** Whether a command has stopped the replica, and may stop all others. No remedy may then discard the files. */
    private boolean isStoppedByCommand;

    private long retryAtMillis = Long.MIN_VALUE;
    private long retryPauseMillis;
    private long startedMillis;
    private int startTimeouts = START_TIMEOUTS_MAX;

    /** The settled version from which the running node has its contacts, or 0. */
    private long contactsVersion;

    private boolean isIncoming;
    private long progress;
    private long progressMillis;

    /** Whether the last step was the removal of the directory. */
    private boolean isRemoving;

    /** Completes when a start leaves the queue of the background work. Its deadline counts from then. */
    private @Nullable CompletableFuture<Boolean> startBegun;

    /** When a pending start counts as a problem. */
    private long startOverdueMillis = Long.MAX_VALUE;

    /** The last order to replace this host after which the directory was read again. */
    private long checkedOrder;

    /** No pause follows the check for an order. Otherwise repeated orders could postpone every later start. */
    private boolean isChecking;

    private @Nullable RestoredDirectory restored;

    /** When the directory was last listed in the placement, or the placement could not tell. */
    private long listedMillis;

    /** The directory that is reported as unlisted, or the empty string. */
    private String unlisted = "";

    /** Whether only a change of the placement, the node's status or the {@link StartQueue} can make a step due. */
    private boolean awaitsChange;

    /** Whether the placement did not list the directory at the last step. */
    private boolean isUnlisted;

    /** Whether the replica is dormant before its first start. See {@link BulkFounding}. */
    boolean staysReserved;

    /** Whether this process has run the replica's state machine, or has tried to. */
    boolean hasRun;

    /** Null until {@link DormancySteps} has seen the running node asleep. */
    DormancySteps.@Nullable Disuse disuse;

    /** The known-chosen prefix with which the replica has last woken. */
    long prefixAtWake;

    LocalReplica(
            int group,
            NodeId self,
            @Nullable ReplicaDirectory found,
            ReplicaWork work,
            StartQueue starts,
            long timeoutMillis) {
        this.group = group;
        this.self = self;
        this.directory = found;
        this.work = work;
        this.starts = starts;
        this.timeoutMillis = timeoutMillis;
    }

    @Nullable
    ReplicaDirectory directory() {
        return directory;
    }

    /** Returns the node, unless it is stopped or about to stop. */
    @Nullable
    HostedNode node() {
        return node;
    }

    /** Returns whether the host has no directory for the group, and is not creating one. */
    boolean isAbsent() {
        return directory == null && pending == null;
    }

    /** Returns whether a step is queued or in progress, and neither it nor the previous one has a problem. */
    boolean isWorking() {
        return pending != null && problem.isEmpty();
    }

    /** Returns whether the replica counts towards the limit of the {@link StartQueue}. */
    boolean isStarting(long nowMillis) {
        return isWorking()
                || (node != null
                        && nowMillis - startedMillis < startTimeouts * timeoutMillis
                        && !node.status().ready());
    }

    /** Returns whether the start only waits for peers that are down. */
    boolean lacksMajority() {
        return node != null && startTimeouts == START_TIMEOUTS_MAX;
    }

    /** Returns whether time alone makes no step due. Call it after {@link #advance}. */
    boolean isSettled(long nowMillis) {
        boolean awaitsProof = node != null && condition.needsProof();
        return awaitsChange && !awaitsProof && pending == null && !isIncoming && !isUnlisted && !isStarting(nowMillis);
    }

    /** Returns whether this is a new replica of a running group that is still catching up. */
    boolean isIncoming() {
        return isIncoming;
    }

    /** Returns whether a restore waits for an assignment that the placement does not show yet. */
    boolean awaitsAssignment(Placement placement) {
        return restored != null && restored.assignment() > placement.revision();
    }

    void offer(RestoredDirectory offered) {
        restored = offered;
    }

    /** Returns why the last step has failed, or the empty string. */
    String problem() {
        return problem;
    }

    /** Returns whether the node waits at a failed command. */
    boolean isWaiting() {
        return !waitReason.isEmpty();
    }

    boolean hasPendingStep() {
        return pending != null;
    }

    /** Writes the parent's state into the directory, which has not joined its group and has no pending step. */
    void beginFork(Fork fork, Founding founding) {
        ReplicaDirectory current = Objects.requireNonNull(directory);
        begin(() -> work.writeFork(current, fork, founding));
    }

    /** Reads the directory of a dormant replica, which {@link #advance} then starts. */
    void beginWake(Supplier<ReplicaWork.Result> read) {
        startTimeouts = START_TIMEOUTS_MAX;
        hasRun = true;
        begin(read);
    }

    boolean isDormant() {
        return staysReserved || (directory != null && directory.isUnread());
    }

    /** Returns whether the replica is ready, has failed or is deleted, or has waited long enough for its group. */
    boolean hasFinishedStart(long nowMillis) {
        return node != null
                ? !isStarting(nowMillis) || nowMillis - startedMillis > WAKE_TIMEOUTS_MAX * timeoutMillis
                : directory == null || !problem.isEmpty();
    }

    /** Skips one {@link #advance}, and keeps the replica active. */
    void postpone() {
        awaitsChange = false;
    }

    /** Returns whether the directory was read after this order. An operator may have moved it away just before. */
    boolean isCheckedAfter(long order) {
        return checkedOrder >= order && pending == null;
    }

    /** Takes the result of the last step, if that has ended. */
    void collect(long nowMillis) {
        CompletableFuture<ReplicaWork.Result> finished = pending;
        if (finished != null && finished.isDone()) {
            pending = null;
            onResult(finished.join(), nowMillis);
        } else if (startBegun != null && startBegun.isDone()) {
            startBegun = null;
            startOverdueMillis = nowMillis + START_MILLIS_MAX;
        } else if (nowMillis >= startOverdueMillis) {
            startOverdueMillis = Long.MAX_VALUE;
            problem = "its start has not ended after " + START_MILLIS_MAX / 1_000 + " s; check its state machine";
            work.ports().onProblem(group, problem);
            condition.onProblem();
        }
        if (pending == null) {
            reportWait();
        }
        if (isWaiting()) {
            condition.onProblem();
        } else if (condition.needsProof() && isProven(nowMillis)) {
            condition.onProven();
        }
        isIncoming = isIncoming && problem.isEmpty() && !isAbsent() && isCatchingUp(nowMillis);
    }

    private void reportWait() {
        FailureView open = node == null ? null : node.failedCommand();
        String reason = open == null ? "" : open.describe();
        if (!reason.equals(waitReason) && problem.isEmpty()) {
            work.ports().onProblem(group, reason);
        }
        waitReason = reason;
    }

    /** A replica cannot become ready while its group has no majority. */
    private boolean isProven(long nowMillis) {
        return node != null
                && node.failure() == null
                && (node.status().ready() || nowMillis - startedMillis > JOIN_TIMEOUTS_MAX * timeoutMillis);
    }

    private void onResult(ReplicaWork.Result result, long nowMillis) {
        condition.onResult(result);
        directory = result.directory();
        node = result.node();
        hasRun |= node != null;
        disuse = null;
        startedMillis = nowMillis;
        startBegun = null;
        startOverdueMillis = Long.MAX_VALUE;
        needsOperator = (needsOperator || result.needsOperator()) && directory != null;
        isStoppedByCommand |= result.needsOperator(); // A command has exhausted the heap of the last process.
        if (!result.problem().isEmpty() && !isChecking) {
            retryPauseMillis = needsOperator
                    ? timeoutMillis
                    : Math.min(RETRY_MILLIS_MAX, Math.max(timeoutMillis, 2 * retryPauseMillis));
            retryAtMillis = nowMillis + retryPauseMillis;
        } else if (directory == null) {
            retryAtMillis = Long.MIN_VALUE;
        }
        isChecking = false;
        if (!result.problem().equals(problem)) {
            problem = result.problem();
            work.ports().onProblem(group, problem.isEmpty() ? "" : problem + remedy());
        }
    }

    private String remedy() {
        String restart = needsOperator ? ". Fix the cause and restart " + self : ". The host tries again";
        return directory == null || isStoppedByCommand
                ? restart
                : restart + (needsOperator ? "" : ". Fix the cause")
                        + ". Only if the group has a working majority on other hosts, you may instead move "
                        + work.directories().describe(directory) + " away and run host replace " + self;
    }

    private boolean isCatchingUp(long nowMillis) {
        DriverStatus status = node == null ? null : node.status();
        long reached =
                status == null ? 0 : status.applied() + status.snapshots().fetchedBytes();
        if (reached != progress) {
            progress = reached;
            progressMillis = nowMillis;
        }
        return (status == null || !status.ready()) && nowMillis - progressMillis < JOIN_TIMEOUTS_MAX * timeoutMillis;
    }

    /**
     * Begins the next step, unless one is in progress.
     *
     * @param mayCreate whether the placement is recent enough to create a directory
     * @param mayCatchUp whether the host has capacity for another incoming replica
     */
    void advance(Placement placement, long nowMillis, boolean mayCreate, boolean mayCatchUp, RandomGenerator random) {
        awaitsChange = isDormant();
        if (awaitsChange) {
            return;
        }
        reportIfUnlisted(placement, mayCreate, nowMillis);
        if (pending != null || beginCheckIfOrdered(placement)) {
            return;
        }
        if (node != null && node.failure() == null) {
            condition.setUnusable(node.status().isWithheld());
        }
        ReplicaStep step = ReplicaStep.next(placement, self, group, directory);
        boolean givesUp = step == ReplicaStep.RUN
                && mayCreate
                && condition.isReplaceable(placement, group, self, work.ports()::isReachable);
        if (nowMillis < retryAtMillis && (step.removes() || givesUp) == isRemoving) {
            return;
        }
        isRemoving = step.removes() || givesUp;
        ReplicaDirectory current = directory;
        if (current != null) {
            HostedNode running = node;
            if (givesUp && running != null) {
                begin(() -> work.close(current, running, ""));
            } else if (givesUp) {
                begin(() -> work.giveUp(current));
            } else {
                advanceDirectory(step, current, placement, nowMillis);
            }
            return;
        }
        ReplicaRecord replica = placement.replicaOf(group, self);
        if (replica == null) {
            return;
        }
        ReplicaDirectory wanted = ReplicaDirectory.of(group, replica.assignment());
        boolean joins = logOf(placement) != null;
        if (step == ReplicaStep.FORMAT && mayCreate && (mayCatchUp || !joins) && hasTurn()) {
            int hashSlotGroups = Objects.requireNonNull(placement.settings()).groups();
            Incarnation incarnation =
                    work.directories().drawIncarnation(group, hashSlotGroups, random, placement.isWitness(self));
            isIncoming = joins;
            progressMillis = nowMillis;
            begin(() -> work.format(wanted, hashSlotGroups, incarnation));
        } else if (step == ReplicaStep.PUBLISH_RESTORED
                && restored != null
                && restored.assignment() == replica.assignment()) {
            String source = restored.name();
            begin(() -> work.publishRestored(source, wanted));
        }
    }

    private boolean hasTurn() {
        awaitsChange = !starts.tryBegin(group);
        return !awaitsChange;
    }

    private void reportIfUnlisted(Placement placement, boolean isPlacementRecent, long nowMillis) {
        GroupRecord known = placement.groups().get(group);
        ReplicaDirectory current = directory;
        boolean isListed = current == null || (known != null && current.isListedIn(known, self));
        if (isListed || isRemoving || pending != null || !isPlacementRecent || !isUnlisted) {
            listedMillis = nowMillis;
        }
        isUnlisted = !isListed;
        if (isListed && !unlisted.isEmpty()) {
            work.ports().onUnlisted(unlisted, "");
            unlisted = "";
        } else if (current != null
                && unlisted.isEmpty()
                && nowMillis - listedMillis > UNLISTED_TIMEOUTS * timeoutMillis) {
            unlisted = current.name();
            work.ports()
                    .onUnlisted(
                            unlisted,
                            "holds a replica of group " + group + " that the placement does not list. The placement"
                                    + " may be an older copy. Bring back the newest one, or move the replica away");
        }
    }

    private boolean beginCheckIfOrdered(Placement placement) {
        HostRecord host = placement.hosts().get(self);
        ReplicaDirectory current = directory;
        if (host == null || host.replaceOrder() <= checkedOrder || (isRemoving && current != null)) {
            return false;
        }
        checkedOrder = host.replaceOrder();
        retryAtMillis = Long.MIN_VALUE;
        if (current == null) {
            return false;
        }
        condition.onOrder();
        isChecking = true;
        HostedNode running = node;
        String reason = problem;
        begin(() -> work.check(current, running, reason));
        return true;
    }

    /** Returns the group's log, unless the placement is older than the directory. */
    private GroupRecord.@Nullable Log logOf(Placement placement) {
        GroupRecord known = placement.groups().get(group);
        boolean isOld = directory != null && directory.assignment() > placement.revision();
        return known == null || isOld ? null : known.log();
    }

    private void advanceDirectory(ReplicaStep step, ReplicaDirectory current, Placement placement, long nowMillis) {
        HostedNode running = node;
        GroupRecord.Log log = logOf(placement);
        Reservation reservation = current.reservation();
        if (reservation != null && step != ReplicaStep.WAIT) {
            if (hasTurn()) {
                begin(() -> work.redeem(current, reservation));
            }
        } else if (step.removes()) {
            begin(() -> work.remove(current, running, placement, self));
        } else if (running != null) {
            supervise(running, current, log, nowMillis);
        } else if (needsOperator) {
            String reason = problem;
            begin(() -> work.close(current, null, reason));
        } else if (step == ReplicaStep.WAIT) {
            awaitsChange = true;
        } else if (step == ReplicaStep.ADOPT && hasTurn()) {
            Founding founding = Objects.requireNonNull(log).founding();
            startTimeouts = BUSY_TIMEOUTS_MAX;
            Lineage.Origin origin =
                    Objects.requireNonNull(placement.groups().get(group)).originOfLog();
            begin(() -> work.adopt(current, founding, origin));
        } else if (step == ReplicaStep.RUN && hasTurn()) {
            contactsVersion = log == null ? 0 : log.settled().version();
            if (log != null
                    && problem.isEmpty()
                    && areMostReachable(log.settled().voters())) {
                startTimeouts = BUSY_TIMEOUTS_MAX;
            }
            CompletableFuture<Boolean> begun = new CompletableFuture<>();
            startBegun = begun;
            condition.setUnusable(false);
            isStoppedByCommand = false;
            begin(() -> {
                begun.complete(true);
                return work.start(current, log);
            });
        }
    }

    private boolean areMostReachable(List<MemberId> voters) {
        long reachable = voters.stream()
                .filter(voter -> work.ports().isReachable(voter.node()))
                .count();
        return 2 * reachable > voters.size();
    }

    private void supervise(
            HostedNode running, ReplicaDirectory current, GroupRecord.@Nullable Log log, long nowMillis) {
        HostedNode.Failure failure = running.failure();
        long ageMillis = nowMillis - startedMillis;
        if (failure != null) {
            startTimeouts = START_TIMEOUTS_MAX;
            condition.setUnusable(failure.needsOperator());
            isStoppedByCommand = running.hasStoppedAtCommand();
            needsOperator = failure.needsOperator() || work.ports().repeatsFailure(group, running);
            retryPauseMillis = ageMillis > retryPauseMillis + JOIN_TIMEOUTS_MAX * timeoutMillis ? 0 : retryPauseMillis;
            begin(() -> work.close(current, running, failure.reason()));
        } else if (log == null || log.settled().version() <= contactsVersion || !hasLostContact(running.status())) {
            awaitsChange = true;
        } else if (ageMillis > JOIN_TIMEOUTS_MAX * timeoutMillis) {
            begin(() -> work.close(current, running, ""));
        }
    }

    /** A replica without a vote asks only the voters that it knows. They may all have moved away. */
    private static boolean hasLostContact(DriverStatus status) {
        MembersView members = status.cluster().members();
        return status.replica().leader().isNone()
                && (members == null || !members.history().hasVoter(status.self()));
    }

    /** No step may be pending. */
    void begin(Supplier<ReplicaWork.Result> step) {
        await(work.ports().runInBackground(step));
    }

    /** Like {@link #begin}, for a step that already runs. */
    void await(CompletableFuture<ReplicaWork.Result> step) {
        ReplicaDirectory before = directory;
        node = null;
        pending = step.exceptionally(thrown -> new ReplicaWork.Result(
                before, null, ReplicaWork.describe(Objects.requireNonNullElse(thrown.getCause(), thrown))));
    }
}
