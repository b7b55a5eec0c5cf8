// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.node.driver.read.StalenessTracker;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;

/**
 * Tracks the current leader, the regularity of its heartbeats, and the staleness of the local state.
 *
 * <p>Used only by the driver's thread.
 */
public final class LeaderMonitor {

    private final MemberId self;
    private final PauseAwareClock clock;
    private final HeartbeatGaps gaps;
    private final StalenessTracker staleness = new StalenessTracker();

    private boolean known;
    private boolean electedHere;
    private boolean leadsHere;
    private long changes;
    private long changedMillis;
    private NodeId lastOtherLeader = NodeId.NONE;
    private long skippedTickMillis = Long.MIN_VALUE;

    /** @param heartbeatMillis how often a leader sends a heartbeat */
    LeaderMonitor(MemberId self, PauseAwareClock clock, long heartbeatMillis) {
        this.self = self;
        this.clock = clock;
        this.gaps = new HeartbeatGaps(heartbeatMillis);
    }

    void onLeaderChanged(Notice.LeaderChanged changed) {
        known = !changed.leader().isNone();
        electedHere = changed.leader().owner().equals(self);
        leadsHere = electedHere && changed.leadsHere();
        changes++;
        changedMillis = clock.coreMillis();
        lastOtherLeader = known && !electedHere ? changed.leader().owner().node() : lastOtherLeader;
        gaps.onLeaderChanged(changed.leader(), clock.iterationMillis());
    }

    /**
     * Records a received heartbeat. The heartbeat may have waited in a queue, so the staleness estimate assumes that it
     * arrived when the driver's previous iteration began, or at a later tick that the driver skipped.
     */
    void onHeartbeatReceived(Heartbeat heartbeat) {
        gaps.onHeartbeat(heartbeat.ballot(), clock.iterationMillis());
        if (heartbeat.hasQuorum()) {
            staleness.record(heartbeat.knownChosen(), Math.max(clock.previousIterationMillis(), skippedTickMillis));
        }
    }

    /** Records that claims replace heartbeats, so that their absence is no gap. */
    void onHeartbeatsReplaced() {
        gaps.skipTo(clock.iterationMillis());
    }

    void onTickSkipped(long tickMillis) {
        skippedTickMillis = tickMillis;
    }

    /** Records a heartbeat that this node sends as leader. */
    void onHeartbeatSent(Heartbeat heartbeat) {
        if (heartbeat.hasQuorum()) {
            staleness.record(heartbeat.knownChosen(), clock.iterationMillis());
        }
    }

    /** Records that the log is current, on a leader that is the only voter and sends no heartbeats to other voters. */
    void onLeadingAlone(long knownChosen) {
        staleness.record(knownChosen, clock.iterationMillis());
    }

    public boolean isKnown() {
        return known;
    }

    /** Returns a number that rises with each change of the leader, also if the same one stops or resumes its work. */
    public long changes() {
        return changes;
    }

    /** Returns the core's time at the last change of the leader. */
    public long changedMillis() {
        return changedMillis;
    }

    /** Returns the last node that this process has followed, or {@code NONE}. */
    public NodeId lastOtherLeader() {
        return lastOtherLeader;
    }

    /** Whether this node is the leader, even if it takes no commands. */
    public boolean isSelfElected() {
        return electedHere;
    }

    public boolean isSelfLeading() {
        return leadsHere;
    }

    /** Whether a leader is known and takes commands. This node takes none while it transfers leadership. */
    public boolean takesCommands() {
        return known && (!electedHere || leadsHere);
    }

    /** Returns when the applied state was last known to be current, or -1. See {@link StalenessTracker}. */
    long freshAsOfMillis(long applied) {
        return staleness.freshAsOfMillis(applied);
    }

    long longestGapMillis() {
        return gaps.longestMillis(clock.iterationMillis());
    }

    long lateHeartbeats() {
        return gaps.lateCount();
    }
}
