// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message.PrefixAge;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.model.MemberId;

/**
 * Collects the time for which the voters were dormant, so that the next leader can add it to the agreed time. That
 * leader may not know the time itself: it may have lagged, or have lost its host's files.
 *
 * <p>An age belongs to one prefix. It is a lower bound, and stays true. So a late or repeated report does no harm.
 */
public final class PrefixAges {
    private final PeerClaims peers;
    private final Learner learner;
    private final Memberships memberships;

    /** The highest report for the longest prefix. */
    private PrefixAge reported = new PrefixAge(0, 0);

    PrefixAges(PeerClaims peers, Learner learner, Memberships memberships) {
        this.peers = peers;
        this.learner = learner;
        this.memberships = memberships;
    }

    /** Sends this replica's own dormant time to a candidate, unless the log has grown since. */
    void reportTo(MemberId candidate, EffectsBuilder out) {
        long millis = Math.min(ownMillis(), PrefixAge.MILLIS_MAX);
        if (millis > 0 && !candidate.equals(memberships.self())) {
            out.sendNow(candidate.node(), new PrefixAge(learner.knownChosen(), millis));
        }
    }

    void onReport(PrefixAge age) {
        if (age.knownChosen() > reported.knownChosen()
                || (age.knownChosen() == reported.knownChosen() && age.millis() > reported.millis())) {
            reported = age;
        }
    }

    /** Returns the longest time for which a voter was dormant at the known-chosen prefix, or 0. */
    public long millis() {
        return Math.max(ownMillis(), reported.knownChosen() == learner.knownChosen() ? reported.millis() : 0);
    }

    private long ownMillis() {
        return peers.dormantMillisAt(learner.knownChosen()).orElse(0);
    }
}
