// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message.Heartbeat;
import io.paxos.model.MemberId;
import io.paxos.protocol.Notice;

/**
 * Tracks the current leader, the regularity of its heartbeats, and the staleness of the local state.
 *
 * <p>Used only by the driver's thread.
 */
final class LeaderWatch {

    private final MemberId self;
    private final TurnClock clock;
    private final HeartbeatGaps gaps;
    private final Freshness freshness = new Freshness();

    private boolean known;
    private boolean electedHere;
    private boolean leadsHere;

    /** @param heartbeatMillis how often a leader sends a heartbeat */
    LeaderWatch(MemberId self, TurnClock clock, long heartbeatMillis) {
        this.self = self;
        this.clock = clock;
        this.gaps = new HeartbeatGaps(heartbeatMillis);
    }

    void changed(Notice.LeaderChanged changed) {
        known = !changed.leader().isNone();
        electedHere = changed.leader().owner().equals(self);
        leadsHere = electedHere && changed.leadsHere();
        gaps.leader(changed.leader(), clock.turnMillis());
    }

    /**
     * Records a received heartbeat. For staleness it counts from the previous iteration, as it may have been queued.
     */
    void heard(Heartbeat heartbeat) {
        gaps.heard(heartbeat.ballot(), clock.turnMillis());
        if (heartbeat.hasQuorum()) {
            freshness.heard(heartbeat.knownChosen(), clock.lastTurnMillis());
        }
    }

    /** Records a heartbeat that this node sends as leader. */
    void sent(Heartbeat heartbeat) {
        if (heartbeat.hasQuorum()) {
            freshness.heard(heartbeat.knownChosen(), clock.turnMillis());
        }
    }

    /** Records the prefix of a sole voter, which has no other voter to send heartbeats to. */
    void leadsAlone(long knownChosen) {
        freshness.heard(knownChosen, clock.turnMillis());
    }

    boolean isKnown() {
        return known;
    }

    boolean isHere() {
        return leadsHere;
    }

    /** Whether a leader is known and takes commands. This node takes none while it transfers leadership. */
    boolean takesCommands() {
        return known && (!electedHere || leadsHere);
    }

    /** Returns when the applied state was last known to be current, or -1. See {@link Freshness}. */
    long freshMillis(long applied) {
        return freshness.millis(applied);
    }

    long longestGapMillis() {
        return gaps.longestMillis(clock.turnMillis());
    }

    long lateHeartbeats() {
        return gaps.late();
    }
}
