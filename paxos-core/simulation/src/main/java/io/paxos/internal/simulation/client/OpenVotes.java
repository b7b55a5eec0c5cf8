// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import java.util.List;
import java.util.TreeMap;

/** Follows one node's promise and its votes above the commit index, from the records that it forces. */
public final class OpenVotes {

    private final TreeMap<Long, Ballot> ballotsBySlot = new TreeMap<>();
    private Ballot promised;
    private long knownChosen;

    public OpenVotes(DurableState recovered) {
        promised = recovered.promised();
        knownChosen = recovered.knownChosen();
        recovered.votes().forEach(this::add);
    }

    public void onForced(List<DurableRecord> records) {
        for (DurableRecord record : records) {
            if (record instanceof DurableRecord.Promised promise) {
                promised = Ballot.max(promised, promise.ballot());
            } else if (record instanceof DurableRecord.Accepted accepted) {
                add(accepted.proposal());
            } else if (record instanceof DurableRecord.Chosen chosen) {
                ballotsBySlot.remove(chosen.proposal().slot());
            } else if (record instanceof DurableRecord.KnownChosen mark) {
                knownChosen = Math.max(knownChosen, mark.slot());
            } else if (record instanceof DurableRecord.Trimmed trimmed) {
                knownChosen = Math.max(knownChosen, trimmed.floor());
            }
        }
        ballotsBySlot.headMap(knownChosen, true).clear();
    }

    private void add(Proposal vote) {
        promised = Ballot.max(promised, vote.ballot());
        ballotsBySlot.put(vote.slot(), vote.ballot());
    }

    public Ballot promised() {
        return promised;
    }

    /** Returns whether the vote after the commit index has a lower ballot than the promise. */
    public boolean beginsWithStaleVote() {
        Ballot first = ballotsBySlot.get(knownChosen + 1);
        return first != null && promised.isAbove(first);
    }
}
