// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Chosen;
import io.paxos.model.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The learner of Paxos Made Simple, section 2.3. A value is chosen (committed) when a phase-2 quorum has voted for it
 * at <em>one</em> ballot. This holds even before any member has counted those votes. The learner counts only the votes
 * of the highest ballot that it has seen.
 *
 * @param group the voters and the quorum system
 * @param ballot the ballot whose votes are counted, or {@link Ballot#NONE}
 * @param votes the members that voted at that ballot
 * @param chosen the chosen value, or null until it is known; never changes afterwards
 */
public record Learner(
        Membership group,
        Ballot ballot,
        VoterSet votes,
        @Nullable Value chosen) {

    static Learner initial(Membership group) {
        return new Learner(group, Ballot.NONE, VoterSet.EMPTY, null);
    }

    Step<Learner> onAccepted(MemberId self, MemberId from, Accepted accepted) {
        if (chosen != null || ballot.isAbove(accepted.ballot())) {
            return new Step<>(this, Effects.NONE);
        }
        VoterSet counted = ballot.equals(accepted.ballot()) ? votes : VoterSet.EMPTY;
        VoterSet voters = group.add(counted, from);
        if (!group.isPhase2Quorum(voters)) {
            return new Step<>(new Learner(group, accepted.ballot(), voters, null), Effects.NONE);
        }
        return announce(self, new Chosen(accepted.ballot(), accepted.value()));
    }

    /** Learns a value that has a quorum of votes, and notifies the other members. */
    Step<Learner> announce(MemberId self, Chosen notice) {
        return new Step<>(learn(notice.value()).next(), Effects.now(Effects.toOthers(group, self, notice)));
    }

    Step<Learner> onChosen(Chosen notice) {
        return learn(notice.value());
    }

    private Step<Learner> learn(Value value) {
        if (chosen != null && !chosen.equals(value)) {
            throw new IllegalStateException("two values are chosen: " + chosen + " and " + value);
        }
        return new Step<>(new Learner(group, Ballot.NONE, VoterSet.EMPTY, value), Effects.NONE);
    }
}
