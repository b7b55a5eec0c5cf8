// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Prepare;
import io.paxos.internal.simulation.synod.SynodMessage.Promise;
import io.paxos.internal.simulation.synod.SynodMessage.Rejected;
import io.paxos.model.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The proposer of Paxos Made Simple, section 2.2. It runs one attempt at a time and never reuses a ballot.
 * <pre>
 *   IDLE ── begin: a round above all seen ──▶ PREPARING ── promises of a phase-1 quorum ──▶ PROPOSING
 *    ▲                                           │
 *    │                                           └── a read, and no vote reported ────────▶ FOUND_EMPTY
 *    └── Rejected at its ballot, while PREPARING or PROPOSING
 * </pre>
 *
 * <p>It proposes the value of the highest reported vote, or the caller's value if there is none. A new attempt can
 * begin in any phase.
 *
 * @param group the voters and the quorum system
 * @param phase the phase of the attempt
 * @param ballot the ballot of the last attempt since startup, or {@link Ballot#NONE}
 * @param highestSeen the highest promise reported in a rejection
 * @param value while preparing, the caller's value or null for a read; afterwards the proposed value
 * @param promised the members that promised {@code ballot}; empty unless preparing
 * @param highest the highest vote that they reported, or null
 */
public record Proposer(
        Membership group,
        Phase phase,
        Ballot ballot,
        Ballot highestSeen,
        @Nullable Value value,
        VoterSet promised,
        @Nullable Vote highest) {

    /** The phase of an attempt. */
    public enum Phase {
        /** No attempt, or it was refused. */
        IDLE,
        /** Asking for promises. */
        PREPARING,
        /** Asked for votes; the learner counts them. */
        PROPOSING,
        /** The attempt had no value of its own (a read), and phase 1 found no vote. */
        FOUND_EMPTY
    }

    static Proposer idle(Membership group) {
        return new Proposer(group, Phase.IDLE, Ballot.NONE, Ballot.NONE, null, VoterSet.EMPTY, null);
    }

    /**
     * Begins phase 1 at a new ballot. The prepare messages wait until the local acceptor's promise is durable.
     * Otherwise this member could reuse the ballot after a restart.
     */
    Step<Proposer> begin(MemberId self, Ballot localPromise, @Nullable Value preferredValue) {
        Ballot highestKnown = Ballot.max(ballot, Ballot.max(highestSeen, localPromise));
        Ballot next = new Ballot(highestKnown.round() + 1, self);
        Effects prepares = Effects.afterWrites(Effects.toOthers(group, self, new Prepare(next)));
        return new Step<>(
                new Proposer(group, Phase.PREPARING, next, highestSeen, preferredValue, VoterSet.EMPTY, null),
                prepares);
    }

    Step<Proposer> onPromise(MemberId self, MemberId from, Promise promise) {
        if (phase != Phase.PREPARING || !promise.ballot().equals(ballot)) {
            return new Step<>(this, Effects.NONE);
        }
        VoterSet promisers = group.add(promised, from);
        Vote vote = higher(highest, promise.vote());
        if (!group.isPhase1Quorum(promisers)) {
            return new Step<>(new Proposer(group, phase, ballot, highestSeen, value, promisers, vote), Effects.NONE);
        }
        Value safe = vote != null ? vote.value() : value;
        if (safe == null) {
            return new Step<>(enterPhase(Phase.FOUND_EMPTY, null), Effects.NONE);
        }
        return new Step<>(
                enterPhase(Phase.PROPOSING, safe),
                Effects.now(Effects.toOthers(group, self, new Accept(ballot, safe))));
    }

    Step<Proposer> onRejected(Rejected rejected) {
        Proposer updated = new Proposer(
                group, phase, ballot, Ballot.max(highestSeen, rejected.promised()), value, promised, highest);
        boolean endsAttempt = phase != Phase.FOUND_EMPTY && rejected.ballot().equals(ballot);
        return new Step<>(endsAttempt ? updated.enterPhase(Phase.IDLE, null) : updated, Effects.NONE);
    }

    private static @Nullable Vote higher(@Nullable Vote a, @Nullable Vote b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return b.ballot().isAbove(a.ballot()) ? b : a;
    }

    /** Enters the given phase, and discards the collected promises. */
    private Proposer enterPhase(Phase next, @Nullable Value proposed) {
        return new Proposer(group, next, ballot, highestSeen, proposed, VoterSet.EMPTY, null);
    }
}
