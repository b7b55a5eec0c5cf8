// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.synod.Effects.Envelope;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Chosen;
import io.paxos.internal.simulation.synod.SynodMessage.Promise;
import io.paxos.model.MemberId;

/**
 * One member of Fast Paxos (Lamport, 2006), built on the classic {@link Member}. The lowest ballot is fast. It needs
 * no phase 1, any member may propose at it, and each acceptor votes for the first value that arrives.
 *
 * <pre>
 *   propose ──▶ fast ballot ── a fast quorum votes for one value ─────────────────────▶ chosen
 *                    └── collision or timeout: recover ──▶ phase 1 ──▶ phase 2 ───────▶ chosen
 * </pre>
 *
 * <p>Recovery proposes the value of the highest classic vote. Without one, it proposes the value that the fast ballot
 * may have chosen. Without such a value, it may propose any.
 *
 * <p>A fast quorum must be larger than a majority. Suppose that A reports one value, C reports another, and B is down.
 * B may have completed a majority for either, so the recovery could not know which one to keep.
 *
 * @param classic the acceptor, and the proposer and learner of classic ballots
 * @param answers the votes that answered this member's fast proposal
 * @param reported the fast votes in the promises of the current recovery
 */
public record FastMember(Member classic, FastVotes answers, FastVotes reported) {

    /** Returns the initial state, for a first start or after a crash. See {@link Member#start}. */
    public static FastMember start(MemberId self, Membership group, Memory remembered) {
        Member member = Member.start(self, group, remembered);
        // The proposer starts as if it had seen the fast ballot, so that all its ballots are higher.
        Proposer proposer =
                new Proposer(group, Proposer.Phase.IDLE, Ballot.NONE, fastBallot(group), null, VoterSet.EMPTY, null);
        FastVotes none = FastVotes.none(group);
        return new FastMember(new Member(self, member.acceptor(), proposer, member.learner()), none, none);
    }

    /** Returns the fast ballot. Every ballot needs an owner, so it names the first voter, which has no special role. */
    public static Ballot fastBallot(Membership group) {
        return new Ballot(1, group.voters().get(0));
    }

    /** Sends a client's value to all acceptors, including the local one. */
    public Step<FastMember> propose(Value value) {
        Accept accept = new Accept(fastBallot(group()), value);
        return new Step<>(
                this,
                Effects.now(group().voters().stream()
                        .map(voter -> new Envelope(voter, accept))
                        .toList()));
    }

    /**
     * Begins a classic ballot. This is safe at any time.
     *
     * @param preferredValue the value to propose if no other one may have been chosen
     */
    public Step<FastMember> recover(Value preferredValue) {
        return withClassic(classic.begin(preferredValue), FastVotes.none(group()));
    }

    /** Whether the votes that this member received are too split for a fast quorum, and it knows of no recovery. */
    public boolean needsRecovery() {
        return classic.chosen() == null
                && answers.haveCollided()
                && !classic.acceptor().memory().promised().isAbove(fastBallot(group()));
    }

    /** Processes a message. See {@link Member#onMessage}. */
    public Step<FastMember> onMessage(MemberId from, SynodMessage message) {
        if (!group().isVoter(from)) {
            return new Step<>(this, Effects.NONE);
        }
        return switch (message) {
            case Accept accept when isFast(accept.ballot()) -> onFastAccept(from, accept);
            case Accepted accepted when isFast(accepted.ballot()) -> onFastVote(from, accepted);
            case Promise promise -> onPromise(from, promise);
            default -> withClassic(classic.onMessage(from, message), reported);
        };
    }

    /** Votes for the first value only. A later proposer receives that vote, and can thus detect the collision. */
    private Step<FastMember> onFastAccept(MemberId from, Accept accept) {
        Vote earlier = classic.acceptor().memory().vote();
        Value first = earlier == null ? accept.value() : earlier.value();
        return withClassic(
                classic.withAcceptor(classic.acceptor().onAccept(from, new Accept(accept.ballot(), first))), reported);
    }

    private Step<FastMember> onFastVote(MemberId from, Accepted accepted) {
        if (classic.chosen() != null) {
            return new Step<>(this, Effects.NONE);
        }
        FastVotes counted = answers.with(from, accepted.value());
        Value chosen = counted.chosen();
        if (chosen == null) {
            return new Step<>(new FastMember(classic, counted, reported), Effects.NONE);
        }
        return withClassic(
                classic.withLearner(classic.learner().announce(classic.self(), new Chosen(accepted.ballot(), chosen))),
                reported);
    }

    /**
     * Hides fast votes from the classic proposer, which expects one value per ballot. If the fast ballot may have
     * chosen a value, the promise that completes the quorum is rewritten to report that value.
     */
    private Step<FastMember> onPromise(MemberId from, Promise promise) {
        Proposer proposer = classic.proposer();
        if (proposer.phase() != Proposer.Phase.PREPARING || !promise.ballot().equals(proposer.ballot())) {
            return new Step<>(this, Effects.NONE);
        }
        Vote vote = promise.vote();
        if (vote != null && !isFast(vote.ballot())) {
            return withClassic(classic.onMessage(from, promise), reported);
        }
        FastVotes votes = vote == null ? reported : reported.with(from, vote.value());
        VoterSet promisers = group().add(proposer.promised(), from);
        Value required = group().isPhase1Quorum(promisers) ? votes.possiblyChosen(promisers.size()) : null;
        Vote summary = required == null ? null : new Vote(fastBallot(group()), required);
        return withClassic(classic.onMessage(from, new Promise(promise.ballot(), summary)), votes);
    }

    /** Adopts a step of the classic member, and discards the votes that are no longer needed. */
    private Step<FastMember> withClassic(Step<Member> step, FastVotes votes) {
        Member next = step.next();
        FastVotes none = FastVotes.none(group());
        boolean preparing = next.proposer().phase() == Proposer.Phase.PREPARING;
        return new Step<>(
                new FastMember(next, next.chosen() == null ? answers : none, preparing ? votes : none), step.effects());
    }

    private boolean isFast(Ballot ballot) {
        return ballot.equals(fastBallot(group()));
    }

    private Membership group() {
        return classic.proposer().group();
    }
}
