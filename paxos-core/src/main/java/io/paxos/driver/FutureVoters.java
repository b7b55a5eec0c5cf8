// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message.DurableProgress;
import io.paxos.model.MemberId;
import io.paxos.model.MembershipHistory;
import io.paxos.protocol.Timing;
import java.util.TreeMap;

/**
 * Keeps a leader from giving a vote to a node that has stored the log, but not applied it. Otherwise a move from A to
 * B could remove A while B still needs minutes before it can answer.
 *
 * <p>The core knows only what members store. So this class lowers the progress of such a node to its applied slot,
 * and the core waits for it. The measure is the leader's own state machine, because a load can make all of them lag.
 *
 * <p>Used only by the driver's thread.
 */
final class FutureVoters {
    /** How many election timeouts a new voter's state machine may be behind the leader's. */
    private static final int LAG_TIMEOUTS_MAX = 2;

    private final MemberStates states;
    private final ApplyFeed feed;
    private final PauseAwareClock clock;
    private final long lagMillisMax;

    /** This node's applied slot at each recent report, by time. */
    private final TreeMap<Long, Long> ownAppliedByTime = new TreeMap<>();

    FutureVoters(MemberStates states, ApplyFeed feed, PauseAwareClock clock, Timing timing) {
        this.states = states;
        this.feed = feed;
        this.clock = clock;
        this.lagMillisMax = LAG_TIMEOUTS_MAX * timing.electionTimeoutMaxMillis();
    }

    /** Returns the report as the leader's core must count it. Asks a node without a vote for its applied slot. */
    DurableProgress discount(MemberId from, DurableProgress progress, MembershipHistory history) {
        if (!history.isComplete() || history.current().isVoter(from) || states.cannotReport(from.node())) {
            return progress;
        }
        states.ask(from.node());
        MemberStates.Report report = states.reportOf(from.node());
        long applied =
                report != null && report.sender().equals(from) ? report.state().applied() : 0;
        return applied >= Math.max(recentlyApplied(), history.lastChangeSlot())
                ? progress
                : new DurableProgress(
                        Math.min(applied, progress.knownChosen()),
                        progress.featureLevel(),
                        progress.promised(),
                        progress.snapshotBytesReceived(),
                        progress.snapshotBytes());
    }

    /** Returns this node's applied slot at the oldest recent report. */
    private long recentlyApplied() {
        long nowMillis = clock.iterationMillis();
        ownAppliedByTime.headMap(nowMillis - lagMillisMax).clear();
        ownAppliedByTime.putIfAbsent(nowMillis, feed.applied());
        return ownAppliedByTime.firstEntry().getValue();
    }
}
