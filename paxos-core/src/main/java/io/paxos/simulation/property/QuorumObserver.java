// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.model.Ballot;
import io.paxos.model.DurableRecord;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.Proposal;
import io.paxos.model.VoterSet;
import io.paxos.simulation.trace.TraceEvent;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Derives chosen values from durable votes, independently of the nodes' own conclusions. A value is chosen when a
 * phase-2 quorum has voted for it at one ballot (Paxos Made Simple, section 2.2). The observer reports each pair of
 * slot and ballot once.
 *
 * <p>A vote counts when its force completes, or when recovery finds it on the disk.
 */
public final class QuorumObserver {

    private final Consumer<TraceEvent> sink;
    private final DenseLongMap<TreeMap<Ballot, VoterSet>> votes = new DenseLongMap<>();
    private @Nullable Membership membership;

    /** Creates an observer that passes {@link TraceEvent.Chosen} events to the sink. */
    public QuorumObserver(Consumer<TraceEvent> sink) {
        this.sink = sink;
    }

    /** Counts the votes in an event. */
    public void observe(TraceEvent event) {
        if (event instanceof TraceEvent.Forced forced) {
            for (DurableRecord record : forced.records()) {
                if (record instanceof DurableRecord.Accepted accepted) {
                    vote(forced.atMicros(), forced.member(), accepted.proposal());
                }
            }
        } else if (event instanceof TraceEvent.Started started) {
            for (Proposal found : started.remembered().votes()) {
                vote(started.atMicros(), started.member(), found);
            }
        } else if (event instanceof TraceEvent.RunBegan began) {
            membership = began.membership();
        }
    }

    private void vote(long atMicros, MemberId member, Proposal vote) {
        Membership voters = membership;
        if (voters == null || !voters.isVoter(member)) {
            return;
        }
        TreeMap<Ballot, VoterSet> byBallot = votes.getOrCreate(vote.slot(), TreeMap::new);
        VoterSet before = byBallot.getOrDefault(vote.ballot(), VoterSet.EMPTY);
        VoterSet after = voters.add(before, member);
        byBallot.put(vote.ballot(), after);
        if (voters.isPhase2Quorum(after) && !voters.isPhase2Quorum(before)) {
            sink.accept(new TraceEvent.Chosen(atMicros, vote));
        }
    }
}
