// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.protocol.learner.Learner;
import io.paxos.message.Claim;
import io.paxos.model.MemberId;

/**
 * Measures for how long a voter has been asleep or dormant at its known-chosen prefix. A dormant leader records no
 * time, so the next leader adds this time to the agreed time.
 *
 * <p>Every command of the prefix was submitted before this time began. So the addition is safe if the new leader
 * inherits no value. Its first slot then follows the prefix directly; see {@code LeaderClock}.
 */
public final class IdleTime {
    private final Learner learner;
    private final PeerClaims peers;

    private long prefix = -1;
    private long idleMillis;
    private long updatedMillis;

    /** The prefix at which the replica was dormant, or -1. */
    private long dormantPrefix = -1;

    IdleTime(Learner learner, PeerClaims peers) {
        this.learner = learner;
        this.peers = peers;
    }

    /** Call it in each step, before the replica falls asleep or wakes. */
    void update(long nowMillis) {
        if (prefix != learner.knownChosen()) {
            prefix = learner.knownChosen();
            idleMillis = 0;
        } else if (peers.isAsleep()) {
            idleMillis += nowMillis - updatedMillis;
        }
        updatedMillis = nowMillis;
    }

    /** Counts the dormant time once, unless it belongs to another directory or prefix. */
    void addDormantTime(HostView.DormantTime time, MemberId self) {
        Claim claim = time.claim();
        if (dormantPrefix < 0 && claim.incarnation().equals(self.incarnation())) {
            dormantPrefix = claim.knownChosen();
            idleMillis = wasDormant() ? time.millis() : 0;
            prefix = learner.knownChosen();
        }
    }

    /** Returns whether the log has not advanced since the replica was dormant. */
    boolean wasDormant() {
        return dormantPrefix == learner.knownChosen();
    }

    /** Returns the time that a leader without inherited values adds. A running leader records shorter times itself. */
    public long unrecordedMillis() {
        boolean isUnrecorded = wasDormant() || idleMillis >= peers.view().unrecordedMillisMax();
        return isUnrecorded && prefix == learner.knownChosen() ? idleMillis : 0;
    }
}
