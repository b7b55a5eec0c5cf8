// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.synod.Proposer.Phase;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Chosen;
import io.paxos.internal.simulation.synod.SynodMessage.Prepare;
import io.paxos.internal.simulation.synod.SynodMessage.Promise;
import io.paxos.internal.simulation.synod.SynodMessage.Rejected;
import io.paxos.model.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one member with its three roles. Routes each message to its role. The proposer's requests
 * reach the local acceptor directly. The acceptor answers with ordinary messages, once its state is durable.
 *
 * @param self this member
 * @param acceptor promises and votes
 * @param proposer finds the value that may be proposed
 * @param learner counts votes
 */
public record Member(MemberId self, Acceptor acceptor, Proposer proposer, Learner learner) {

    /**
     * Returns the initial state, for a first start or after a crash.
     *
     * @param self one of the group's voters
     * @param group the voters and the quorum system
     * @param durableState the state on disk; {@link Memory#BLANK} at the first start
     */
    public static Member start(MemberId self, Membership group, Memory durableState) {
        checkArgument(group.isVoter(self), "member: " + self + " is not one of the voters " + group.voters());
        Vote vote = durableState.vote();
        if (vote != null && vote.ballot().isAbove(durableState.promised())) {
            throw new IllegalArgumentException("memory: the vote's ballot " + vote.ballot()
                    + " is outside the allowed range up to the promise " + durableState.promised());
        }
        return new Member(self, new Acceptor(durableState), Proposer.idle(group), Learner.initial(group));
    }

    /**
     * Abandons any previous attempt and begins one at a new ballot. Does nothing if the chosen value is known.
     *
     * @param preferredValue the value to propose if phase 1 finds no vote; null for a read
     */
    public Step<Member> begin(@Nullable Value preferredValue) {
        if (learner.chosen() != null) {
            return new Step<>(this, Effects.NONE);
        }
        Step<Proposer> proposerStep = proposer.begin(self, acceptor.memory().promised(), preferredValue);
        Prepare ownPrepare = new Prepare(proposerStep.next().ballot());
        Step<Acceptor> acceptorStep = acceptor.onPrepare(self, ownPrepare);
        return new Step<>(
                new Member(self, acceptorStep.next(), proposerStep.next(), learner),
                acceptorStep.effects().and(proposerStep.effects()));
    }

    /**
     * Processes a message, which may be late, duplicated, reordered or from this member. Ignores non-voters.
     *
     * @throws IllegalStateException if two different values are reported as chosen; this member must then stop
     */
    public Step<Member> onMessage(MemberId from, SynodMessage message) {
        if (!proposer.group().isVoter(from)) {
            return new Step<>(this, Effects.NONE);
        }
        return switch (message) {
            case Prepare prepare ->
                isOwnedBy(prepare.ballot(), from) ? withAcceptor(acceptor.onPrepare(from, prepare)) : ignore();
            case Accept accept ->
                isOwnedBy(accept.ballot(), from) ? withAcceptor(acceptor.onAccept(from, accept)) : ignore();
            case Promise promise -> withProposer(proposer.onPromise(self, from, promise));
            case Rejected rejected -> withProposer(proposer.onRejected(rejected));
            case Accepted accepted -> withLearner(learner.onAccepted(self, from, accepted));
            case Chosen chosen -> withLearner(learner.onChosen(chosen));
            default -> throw new IllegalStateException("no role for " + message);
        };
    }

    /** Only the member that created a ballot, its owner, may send requests with that ballot. */
    private static boolean isOwnedBy(Ballot ballot, MemberId from) {
        return ballot.owner().equals(from);
    }

    /** The value now known to be chosen, or null. */
    public @Nullable Value chosen() {
        return learner.chosen();
    }

    private Step<Member> ignore() {
        return new Step<>(this, Effects.NONE);
    }

    Step<Member> withAcceptor(Step<Acceptor> step) {
        return new Step<>(new Member(self, step.next(), proposer, learner), step.effects());
    }

    Step<Member> withLearner(Step<Learner> step) {
        return new Step<>(new Member(self, acceptor, proposer, step.next()), step.effects());
    }

    /** When phase 2 begins, the local acceptor votes in the same step. Its vote counts only once it is durable. */
    private Step<Member> withProposer(Step<Proposer> step) {
        Proposer next = step.next();
        Value value = next.value();
        boolean beginsPhase2 = proposer.phase() == Phase.PREPARING && next.phase() == Phase.PROPOSING;
        if (!beginsPhase2 || value == null) {
            return new Step<>(new Member(self, acceptor, next, learner), step.effects());
        }
        Step<Acceptor> acceptorStep = acceptor.onAccept(self, new Accept(next.ballot(), value));
        return new Step<>(
                new Member(self, acceptorStep.next(), next, learner),
                step.effects().and(acceptorStep.effects()));
    }
}
