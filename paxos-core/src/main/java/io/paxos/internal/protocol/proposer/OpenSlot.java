// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.VoterSet;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A slot that the leader has proposed, with the votes so far. Voters are given by their index in the membership. */
public final class OpenSlot {
    public final Proposal proposal;
    public final long openedMillis;
    VoterSet votes = VoterSet.EMPTY;

    /** When the retransmission timeout of this slot last started. */
    long timeoutStartMillis;

    /** When each voter was last sent the proposal. Null until the first retransmission. */
    private long @Nullable [] sentMillis;

    OpenSlot(Proposal proposal, long openedMillis) {
        this.proposal = proposal;
        this.openedMillis = openedMillis;
        this.timeoutStartMillis = openedMillis;
    }

    long sentMillis(int voter) {
        return sentMillis == null ? openedMillis : sentMillis[voter];
    }

    void onResent(int voter, int voterCount, long nowMillis) {
        if (sentMillis == null) {
            sentMillis = new long[voterCount];
            Arrays.fill(sentMillis, openedMillis);
        }
        sentMillis[voter] = nowMillis;
    }
}
