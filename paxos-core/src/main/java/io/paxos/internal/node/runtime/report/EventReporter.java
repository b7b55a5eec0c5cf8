// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.driver.state.SnapshotStatus;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.runtime.request.TransferRequests;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.PlanMismatch;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.NodeId;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports a node's events to the log, to the application's listener and to pending leadership transfer requests. */
public final class EventReporter {

    private static final Logger LOG = Loggers.of(EventReporter.class);
    private static final Logger AUDIT = Loggers.of("io.paxos.audit");
    private static final long REPEAT_MILLIS = 5_000;
    private static final long REFUSED_REPEAT_MILLIS = 30_000;
    private static final long GAVE_WAY_REPEAT_MILLIS = 60_000;

    private final String node;
    private final RoutineLog routine;
    private final CallbackExecutor callbacks;
    private final TransferRequests transfers;
    private final MembershipReporter membershipReporter;
    private final LeaderReporter leaderReporter;
    private final LagWarning lagWarning = new LagWarning();
    private final AtomicLong skips = new AtomicLong();
    private long nowMillis;
    private long foundingLoggedMillis;
    private long refusalLoggedMillis = Long.MIN_VALUE;
    private boolean loggedReady;
    private boolean closing;
    private boolean isLeading;
    private DiskStatus loggedDisk = DiskStatus.HEALTHY;
    private long stalledSlot;
    private long stallLoggedMillis;
    private long fetchLoggedMillis;
    private long gaveWayDueMillis = Long.MIN_VALUE;
    private long traceDueMillis = Long.MIN_VALUE;
    private volatile boolean hasReaderLease;

    /** The exception of the command at which the state machine pauses, or null. */
    private @Nullable Throwable undone;

    public EventReporter(
            String node,
            CallbackExecutor callbacks,
            TransferRequests transfers,
            MembershipReporter membershipReporter,
            LeaderReporter leaderReporter,
            SharedLimits limits) {
        this.routine = new RoutineLog(LOG, limits);
        this.leaderReporter = leaderReporter;
        this.membershipReporter = membershipReporter;
        this.node = node;
        this.callbacks = callbacks;
        this.transfers = transfers;
    }

    /** Lowers the log level of failed leadership transfers, because the other nodes may be shutting down too. */
    public void onClosing() {
        closing = true;
    }

    /** Called with each status that is published. */
    public void onStatus(DriverStatus status, long nowMillis) {
        this.nowMillis = nowMillis;
        ReplicaStatus replica = status.replica();
        boolean founding = replica.role() == ReplicaStatus.Role.FOUNDING && refusalLoggedMillis == Long.MIN_VALUE;
        if (founding && nowMillis - foundingLoggedMillis >= REPEAT_MILLIS) {
            foundingLoggedMillis = nowMillis;
            membershipReporter.remindOfFounding(
                    replica.waitingFor(), status.cluster().foundingObstacle());
        }
        if (status.ready() && !loggedReady) {
            loggedReady = true;
            routine.log("{}: ready, applied up to slot {}", node, status.applied());
            callbacks.notifyListener("ready", callbacks.listener()::ready);
        }
        membershipReporter.onStatus(status, nowMillis);
        checkDisk(status.disk());
        checkStalledSlot(replica, status.applied());
        checkSnapshotFetch(status.snapshots());
        checkLag(status);
        transfers.failIfOverdue(nowMillis);
    }

    private void checkLag(DriverStatus status) {
        boolean isFetching = !status.snapshots().fetching().isNone();
        String warning = lagWarning.poll(status.replica(), status.applied(), isFetching, nowMillis);
        if (warning != null) {
            LOG.warn("{}: {}", node, warning);
        }
    }

    private void checkSnapshotFetch(SnapshotStatus report) {
        if (report.fetching().isNone()) {
            fetchLoggedMillis = nowMillis;
        } else if (nowMillis - fetchLoggedMillis >= REPEAT_MILLIS) {
            fetchLoggedMillis = nowMillis;
            if (report.fetchedBytes() == report.fetching().bytes()) {
                LOG.info("{}: has fetched snapshot {}, and still installs it", node, report.fetching());
                return;
            }
            LOG.info(
                    "{}: fetches snapshot {} from {}: {} bytes, {} %, {} bytes/s",
                    node,
                    report.fetching(),
                    report.from(),
                    report.fetchedBytes(),
                    100 * report.fetchedBytes() / report.fetching().bytes(),
                    report.fetchedBytesPerSecond());
        }
    }

    /**
     * Logs a slot that was lost to log damage and is not getting repaired. The other members' copies are damaged or
     * unreachable too, so an operator must act.
     */
    private void checkStalledSlot(ReplicaStatus replica, long applied) {
        long slot = replica.unknownSlot() > applied ? replica.unknownSlot() : 0; // an applied slot blocks nothing
        if (slot != stalledSlot) {
            stalledSlot = slot;
            stallLoggedMillis = nowMillis;
        } else if (slot != 0 && nowMillis - stallLoggedMillis >= REPEAT_MILLIS) {
            stallLoggedMillis = nowMillis;
            if (slot <= replica.knownChosen()) {
                LOG.error(
                        "{}: stalled at slot {}: its value is damaged here, and no other member has sent it"
                                + " for {} ms. Start or reconnect a member that has the value",
                        node,
                        slot,
                        REPEAT_MILLIS);
            } else {
                LOG.error(
                        "{}: stalled at slot {}: too many members lost their votes in it to damage."
                                + " Start or reconnect the remaining voters",
                        node,
                        slot);
            }
        }
    }

    /**
     * Reports when the disk's health starts or stops keeping the node from leading or voting. A change of the reason
     * texts alone is not reported, because they contain durations that change constantly.
     */
    private void checkDisk(DiskStatus disk) {
        if (disk.fitToLead() == loggedDisk.fitToLead() && disk.mayVote() == loggedDisk.mayVote()) {
            return;
        }
        loggedDisk = disk;
        String reasons = String.join("; ", disk.reasons());
        if (disk.fitToLead()) {
            LOG.info("{}: the disk is healthy again; this node may lead", node);
        } else if (disk.mayVote()) {
            LOG.warn("{}: {}. Until the disk is healthy, this node avoids leading", node, reasons);
        } else {
            LOG.error("{}: {}. This node does not vote until the disk has free space", node, reasons);
        }
        callbacks.notifyListener("diskChanged", () -> callbacks.listener().diskChanged(disk));
    }

    /** Any thread may call this method. */
    public boolean hasReaderLease() {
        return hasReaderLease;
    }

    public void onPreferredLeaderReady(NodeId successor) {
        LOG.info("{}: the preferred leader {} is healthy and caught up", node, successor);
    }

    public void onFormatsSwitched() {
        LOG.info("{}: the log uses the formats of version 0.7, which earlier versions refuse", node);
    }

    public void onApplyFailed(Throwable thrown) {
        undone = null;
        LOG.error(
                "{}: {}. The node keeps voting, but serves nothing. Its health shows what to do",
                node,
                thrown.getMessage(),
                thrown.getCause());
    }

    /** Keeps the exception for the report of its skip. If the pause lasts, {@link #onApplyFailed} reports it. */
    public void onApplyPaused(Throwable thrown) {
        undone = thrown.getCause();
    }

    /** Callers can repeat a failing command many times per second, so only some lines have a stack trace. */
    public void onSkipped(Skip skip) {
        skips.incrementAndGet();
        Throwable trace = nowMillis >= traceDueMillis ? undone : null;
        undone = null;
        if (trace != null) {
            traceDueMillis = nowMillis + REPEAT_MILLIS;
        }
        LOG.warn(
                "{}: the cluster has skipped the command at position {}: {}",
                node,
                skip.position(),
                skip.reason(),
                trace);
        AUDIT.info("{}: the command at position {} is skipped", node, skip.position());
    }

    /** Any thread may call this method. */
    public long skips() {
        return skips.get();
    }

    public void onDivergence(Divergence divergence) {
        LOG.error("{}: {}", node, divergence);
        callbacks.notifyListener("diverged", () -> callbacks.listener().diverged(divergence));
    }

    /** The listener is not called, because an application may end its process there, and the states may be equal. */
    public void onStatesDiffer(StateDifference difference) {
        LOG.warn("{}: {}", node, difference);
    }

    public void onStateWithheld(String reason) {
        LOG.error("{}: serves no caller: {}", node, reason);
    }

    public void onStateServedAgain() {
        LOG.info("{}: serves again, because a comparison has confirmed its state", node);
    }

    public void onNotice(Notice notice) {
        transfers.onNotice(notice, nowMillis);
        if (notice instanceof Notice.LeaderChanged changed) {
            logLeader(changed.leader(), changed.leadsHere());
            leaderReporter.onLeaderChanged(changed);
        } else if (notice instanceof Notice.ReaderLeaseChanged lease) {
            hasReaderLease = lease.isHeld();
        } else if (notice instanceof Notice.WitnessProblem problem) {
            LOG.warn("{}: a witness needs attention: {}", node, problem.text());
        } else if (notice instanceof Notice.ReaderIsLate late) {
            LOG.warn(
                    "{}: the local reader {} delays writes, and gets no lease for {} ms. Check that node and its link",
                    node,
                    late.reader(),
                    late.waitMillis());
        } else if (notice instanceof Notice.ReaderGrantsAreSlow slow) {
            LOG.warn(
                    "{}: a lease for local reads takes {} ms to arrive, and may end before its renewal. Raise the"
                            + " election timeout to at least six round trips",
                    node,
                    slow.delayMillis());
        } else if (notice instanceof Notice.FoundingActivated activated) {
            LOG.info("{}: founding {} is activated; this node votes from now on", node, activated.id());
        } else if (notice instanceof Notice.FollowsWithoutVote withoutVote) {
            LOG.info("{}: joins founding {} and catches up without a vote", node, withoutVote.id());
        } else if (notice instanceof Notice.FollowsAsLearner asLearner) {
            LOG.info("{}: is a learner of founding {}: applies chosen values and has no vote", node, asLearner.id());
        } else if (notice instanceof Notice.ValueRepaired repaired) {
            LOG.warn(
                    "{}: repaired the damaged value of slot {} with a copy from {}",
                    node,
                    repaired.slot(),
                    repaired.from());
        } else if (notice instanceof Notice.Refused refused) {
            logRefusal(refused);
        } else if (notice instanceof Notice.FoundingBlocked blocked && claimRefusalLog()) {
            LOG.warn("{}: cannot found a cluster: {}", node, blocked.reason());
        } else if (notice instanceof Notice.TransferFinished finished) {
            onTransferFinished(finished);
        }
    }

    private void onTransferFinished(Notice.TransferFinished finished) {
        switch (finished.result()) {
            case TAKEN -> routine.log("{}: leadership was transferred after an offer to {}", node, finished.target());
            case NOT_TAKEN ->
                warnUnlessClosing(
                        "{}: resigns, because the leadership transfer {}",
                        node,
                        finished.target().isNone()
                                ? "found no successor in time"
                                : "to " + finished.target() + " did not complete");
            case NO_SUCCESSOR ->
                warnUnlessClosing("{}: cannot transfer leadership: no suitable successor is available", node);
            case NOT_LEADING -> LOG.info("{}: cannot transfer leadership: this node is not the leader", node);
        }
    }

    private void warnUnlessClosing(String format, Object... arguments) {
        if (closing) {
            LOG.info(format, arguments);
        } else {
            LOG.warn(format, arguments);
        }
    }

    private void logLeader(Ballot leader, boolean leadsHere) {
        boolean hasLostLeadership = isLeading && leader.isNone();
        isLeading = leadsHere;
        if (hasLostLeadership) {
            routine.log(
                    "{}: knows no leader, and no longer leads. Either the voters have changed, or no"
                            + " quorum has answered in time, or another member has begun an election",
                    node);
        } else if (!leadsHere && leader.owner().node().toString().equals(node)) {
            routine.log("{}: transfers leadership and takes no commands", node);
        } else if (leadsHere) {
            routine.log("{}: leads at ballot {}", node, leader);
        } else if (leader.isNone()) {
            routine.log("{}: knows no leader", node);
        } else {
            routine.log("{}: follows {} at ballot {}", node, leader.owner().node(), leader);
        }
    }

    private boolean claimRefusalLog() {
        boolean isDue =
                refusalLoggedMillis == Long.MIN_VALUE || nowMillis - refusalLoggedMillis >= REFUSED_REPEAT_MILLIS;
        refusalLoggedMillis = isDue ? nowMillis : refusalLoggedMillis;
        return isDue;
    }

    private void logRefusal(Notice.Refused refused) {
        if (claimRefusalLog()) {
            if (refused.membership() != null) {
                String mismatch = PlanMismatch.ofNewNode(
                        membershipReporter.self, refused.by().node(), refused.membership(), membershipReporter.command);
                LOG.warn("{}: {}", node, mismatch);
                return;
            }
            LOG.warn(
                    "{}: this directory was wiped or replaced: {} reports that this node is not part of founding {}."
                            + " It has lost its promises, so its votes do not count and the others continue without it."
                            + " Start it with join to follow without a vote, then run `{} replace`",
                    node,
                    refused.by().node(),
                    refused.founding(),
                    membershipReporter.command);
        }
    }

    public void onAgeNotRetained(long bytesMax, long firstSlot) {
        if (nowMillis >= gaveWayDueMillis) {
            gaveWayDueMillis = nowMillis + GAVE_WAY_REPEAT_MILLIS;
            LOG.warn(
                    "{}: the log keeps less than logRetainedAge and now begins at slot {}, because it may use only {}"
                            + " bytes. Raise logRetainedBytesMax",
                    node,
                    firstSlot,
                    bytesMax);
        }
    }

    public void onLogGaveWay(long freeBytes, long firstSlot) {
        if (nowMillis >= gaveWayDueMillis) {
            gaveWayDueMillis = nowMillis + GAVE_WAY_REPEAT_MILLIS;
            LOG.warn(
                    "{}: the volume has only {} free bytes, so the retained log gives way and now begins at slot {}."
                            + " Enlarge the volume, or retain less",
                    node,
                    freeBytes,
                    firstSlot);
        }
    }

    public void onRetainedLogSkipped(long firstSlot) {
        LOG.warn(
                "{}: the retained log begins at slot {}, after a received snapshot. Only other members have the earlier"
                        + " entries; copy them, or set a hold, before you remove those members",
                node,
                firstSlot);
    }

    public void onHoldDropped(HoldName name, long heldSlot, long firstSlot) {
        LOG.warn(
                "{}: dropped the hold {} at slot {}; the log now begins at slot {}. Its reader lags by more than"
                        + " logRetainedBytesMax, the volume is nearly full, or the log was damaged",
                node,
                name,
                heldSlot,
                firstSlot);
    }

    public void onHoldPassed(HoldName name, long heldSlot, long firstSlot) {
        LOG.warn(
                "{}: the log now begins at slot {}, after the hold {} at slot {}. A snapshot has replaced the log, or"
                        + " the log has too many duplicates. Read the missing entries from another node",
                node,
                firstSlot,
                name,
                heldSlot);
    }
}
