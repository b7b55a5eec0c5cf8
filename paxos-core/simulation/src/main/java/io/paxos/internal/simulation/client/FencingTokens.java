// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.simulation.world.EventRecorder;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the fencing tokens of one run. Each ballot has one token of its own, and its leader has applied the slots of
 * all earlier leaders. Among the same voters, a higher ballot has a higher token. Other voters may use lower ballots.
 */
public final class FencingTokens {

    private record Leader(Ballot ballot, Membership membership) {
        boolean mayPrecede(Leader later) {
            long versions = later.membership.version() - membership.version();
            boolean hasSameVoters = Math.abs(versions) <= 1 && membership.votesLike(later.membership);
            return hasSameVoters ? later.ballot.isAbove(ballot) : versions > 0;
        }
    }

    private final EventRecorder recorder;
    private final TreeMap<Ballot, Long> tokens = new TreeMap<>();
    private final TreeMap<Long, Leader> leaders = new TreeMap<>();

    public FencingTokens(EventRecorder recorder) {
        this.recorder = recorder;
    }

    /**
     * Checks the token of a new leader.
     *
     * @param membership the membership in the slot of the token
     */
    public void onLeadership(Ballot ballot, Membership membership, long token, long appliedSlot) {
        Leader leader = new Leader(ballot, membership);
        Long earlier = tokens.put(ballot, token);
        Leader owner = leaders.putIfAbsent(token, leader);
        Map.Entry<Long, Leader> below = leaders.lowerEntry(token);
        Map.Entry<Long, Leader> above = leaders.higherEntry(token);
        if ((earlier != null && earlier != token)
                || (owner != null && !owner.ballot.equals(ballot))
                || (below != null && !below.getValue().mayPrecede(leader))
                || (above != null && !leader.mayPrecede(above.getValue()))) {
            recorder.reportViolation("FencingTokensRise", "the token of " + ballot + " does not fit into " + tokens);
        } else if (appliedSlot < token) {
            recorder.reportViolation(
                    "FencingTokensRise", ballot + " has the token " + token + " at the applied slot " + appliedSlot);
        }
    }
}
