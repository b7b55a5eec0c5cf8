// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from giving a vote to a node that has stored the log, but not applied it. Otherwise a move from A to
 * B could remove A while B still needs minutes before it can answer.
 *
 * <p>The core knows only what members store. So this class lowers the progress of such a node to its applied slot,
 * and the core waits for it. The measure is the leader's own state machine, because a load can make all of them lag.
 *
 * <p>In a move, the voter that leaves is a second measure. Saturated followers can lag more and more, and a successor
 * that is no further behind leaves the group no worse than before.
 *
 * <p>While a requested change waits for such a node, a {@link CatchUpBrake} may delay the writes a little.
 *
 * <p>Used only by the driver's thread.
 */
final class FutureVoters {
    /** How many election timeouts a new voter's state machine may be behind the leader's. */
    private static final int LAG_TIMEOUTS_MAX = 2;

    /** A request counts for this many election timeouts, because hosts take turns between several changes. */
    static final int REQUEST_TIMEOUTS = 8;

    /** A node that lags for this many election timeouts is compared with the voters that it replaces. */
    static final int COMPARISON_TIMEOUTS = 5;

    private record Request(Membership next, long atMillis) {}

    private record Awaited(MemberId member, CatchUpBrake brake) {}

    private final MemberId self;
    private final MemberStates states;
    private final ApplyFeed feed;
    private final PauseAwareClock clock;
    private final Timing timing;
    private final BooleanSupplier hasWaitingCommands;

    /** This node's applied slot at each recent report, by time. */
    private final TreeMap<Long, Long> ownAppliedByTime = new TreeMap<>();

    /** The directories without a vote whose last report showed a current state machine. */
    private final Map<NodeId, MemberId> caughtUp = new TreeMap<>();

    /** Since when each node without a vote has been behind this node's state machine. */
    private final Map<NodeId, Long> laggingSinceMillis = new TreeMap<>();

    private @Nullable Request request;
    private @Nullable Awaited awaited;
    private long awaitedUntilMillis;
    private long awaitedLag;

    FutureVoters(
            MemberId self, MemberStates states, Replica replica, PauseAwareClock clock, ApplyFeed feed, Timing timing) {
        this.self = self;
        this.states = states;
        this.feed = feed;
        this.clock = clock;
        this.timing = timing;
        this.hasWaitingCommands = () -> replica.status().pendingBytes() > 0;
    }

    /** Records that a caller on any node has requested this membership. */
    void onRequested(Membership next) {
        request = new Request(next, clock.iterationMillis());
    }

    /** Returns the report as the leader's core must count it. Asks a node without a vote for its applied slot. */
    DurableProgress discount(MemberId from, DurableProgress progress, MembershipHistory history) {
        if (!history.isComplete() || history.current().isVoter(from)) {
            return progress;
        }
        states.ask(from.node());
        MemberStates.Report report = states.reportOf(from.node());
        long applied =
                report != null && report.sender().equals(from) ? report.state().applied() : 0;
        boolean isCurrent = applied >= Math.max(appliedMin(from, applied, history.current()), history.lastChangeSlot());
        caughtUp.compute(from.node(), (node, earlier) -> isCurrent ? from : null);
        reportToBrake(from, progress, applied, !isCurrent, history.current());
        return isCurrent
                ? progress
                : new DurableProgress(
                        Math.min(applied, progress.knownChosen()),
                        progress.featureLevel(),
                        progress.promised(),
                        progress.snapshotBytesReceived(),
                        progress.snapshotBytes());
    }

    /** Returns the slot that the member must have applied. Most members catch up soon, and cost no comparison. */
    private long appliedMin(MemberId member, long applied, Membership current) {
        long ofLeader = recentlyApplied();
        if (applied >= ofLeader) {
            laggingSinceMillis.remove(member.node());
            return ofLeader;
        }
        long nowMillis = clock.iterationMillis();
        long laggingMillis = nowMillis - laggingSinceMillis.computeIfAbsent(member.node(), _ -> nowMillis);
        if (laggingMillis < COMPARISON_TIMEOUTS * timing.electionTimeoutMaxMillis()
                || request == null
                || nowMillis - request.atMillis >= REQUEST_TIMEOUTS * timing.electionTimeoutMaxMillis()
                || !request.next.succeeds(current)
                || !request.next.isVoter(member)) {
            return ofLeader;
        }
        return Math.min(ofLeader, appliedByLeaving(current, request.next));
    }

    /**
     * Asks the full voters that the change removes, and returns their highest applied slot. Returns
     * {@code Long.MAX_VALUE} if one is silent, or if the change adds more full voters than it removes.
     */
    private long appliedByLeaving(Membership current, Membership next) {
        List<MemberId> leaving = current.fullVoters().stream()
                .filter(voter -> !next.isVoter(voter))
                .toList();
        if (leaving.isEmpty() || next.fullVoters().size() > current.fullVoters().size()) {
            return Long.MAX_VALUE;
        }
        long oldestMillis = clock.iterationMillis() - LAG_TIMEOUTS_MAX * timing.electionTimeoutMaxMillis();
        long highest = 0;
        for (MemberId voter : leaving) {
            if (voter.equals(self)) {
                return Long.MAX_VALUE;
            }
            states.ask(voter.node());
            MemberStates.Report report = states.reportOf(voter.node());
            boolean isRecent = report != null && report.sender().equals(voter) && report.atMillis() >= oldestMillis;
            highest = Math.max(
                    highest, report != null && isRecent ? report.state().applied() : Long.MAX_VALUE);
        }
        return highest;
    }

    /** Returns whether this directory could get a vote at once. Only a leader with an open request knows that. */
    boolean hasCaughtUp(MemberId directory) {
        return directory.equals(caughtUp.get(directory.node()));
    }

    /** The brake serves one member at a time: the first lagging one that the request gives a vote. */
    private void reportToBrake(
            MemberId member, DurableProgress progress, long applied, boolean isLagging, Membership current) {
        if (request == null || !request.next.succeeds(current) || !request.next.isVoter(member)) {
            return;
        }
        long nowMillis = clock.iterationMillis();
        if (awaited == null && isLagging) {
            var brake = new CatchUpBrake(timing, applied, feed.logEnd(), nowMillis);
            awaited = new Awaited(member, brake);
        }
        if (awaited == null || !awaited.member.equals(member)) {
            return;
        }
        awaitedUntilMillis = request.atMillis + REQUEST_TIMEOUTS * timing.electionTimeoutMaxMillis();
        if (progress.snapshotBytes() > 0) {
            awaited.brake.onFetching(applied);
        }
        awaited.brake.onReport(applied, feed.logEnd(), isLagging, nowMillis);
        awaitedLag = Math.max(0, feed.knownChosen() - applied);
        if (!isLagging && !awaited.brake.isEngaged()) {
            awaited = null;
        }
    }

    /**
     * Returns whether this node must open no slots now, so that a future voter can catch up. The promotion releases the
     * brake, because the leader then runs phase 1 again.
     */
    boolean holdsSlots(boolean isLeading) {
        long nowMillis = clock.iterationMillis();
        if (!isLeading || nowMillis >= awaitedUntilMillis) {
            awaited = null;
        }
        return awaited != null
                && awaited.brake.holdsSlots(feed.applied(), feed.knownChosen(), hasWaitingCommands, nowMillis);
    }

    /** Returns the state of the awaited node, or null if it catches up by itself. */
    @Nullable
    SlowJoin slowJoin() {
        CatchUpBrake.Rates rates = awaited == null ? null : awaited.brake.rates();
        if (awaited == null || rates == null || (rates.showClearGain() && !awaited.brake.isEngaged())) {
            return null;
        }
        return new SlowJoin(
                awaited.member.node(), awaitedLag, rates.applied(), rates.chosen(), awaited.brake.delayMillis());
    }

    /** Whether {@link #holdsSlots} must be called at each tick. */
    boolean isBraking() {
        return awaited != null && awaited.brake.isEngaged();
    }

    /** Returns this node's applied slot at the oldest recent report. */
    private long recentlyApplied() {
        long nowMillis = clock.iterationMillis();
        ownAppliedByTime
                .headMap(nowMillis - LAG_TIMEOUTS_MAX * timing.electionTimeoutMaxMillis())
                .clear();
        ownAppliedByTime.putIfAbsent(nowMillis, feed.applied());
        return ownAppliedByTime.firstEntry().getValue();
    }
}
