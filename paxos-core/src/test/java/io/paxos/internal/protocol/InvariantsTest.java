// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.command;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.proposal;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.internal.protocol.acceptor.Acceptor;
import io.paxos.internal.protocol.acceptor.OpenVotes;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LearnerReplication;
import io.paxos.internal.protocol.proposer.PendingCommands;
import io.paxos.internal.protocol.proposer.Proposer;
import java.lang.reflect.Field;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Violates each invariant, to prove that its check exists and can fail. The roles are real. If a role cannot reach the
 * invalid state, the test sets a field by reflection.
 */
class InvariantsTest {

    private static final ProtocolLimits ONE_OPEN = new ProtocolLimits(1, 1_024, 4, 1_024, 1_024, 4, 4, Long.MAX_VALUE);

    /** The roles of one member, wired as in {@link VotingReplica}. The test decides when to check the invariants. */
    private static final class Roles {
        final OpenVotes votes;
        final Learner learner;
        final Acceptor acceptor;
        final PendingCommands pending = new PendingCommands(ProtocolLimits.DEFAULT);
        final Proposer proposer;

        Roles(Given.Memory memory) {
            var shared = new SharedState(memory.state(), Timing.DEFAULT, ProtocolLimits.DEFAULT, LeaseTerms.OFF, 1);
            votes = shared.votes;
            learner = shared.learner;
            acceptor = shared.acceptor;
            proposer = new Proposer(
                    shared, pending, new LearnerReplication(Timing.DEFAULT, shared.sizes, shared.memberships));
        }

        Invariants invariants(ProtocolLimits limits) {
            return new Invariants(limits, acceptor, learner, votes, proposer, pending);
        }

        void lead() {
            EffectsBuilder out = new EffectsBuilder(0);
            proposer.begin(out);
            for (Envelope each : out.toEffects().sendAfterWrites()) {
                if (each.message() instanceof Promise own) {
                    proposer.onPromise(A, own, out);
                    proposer.onPromise(B, own, out);
                }
            }
            proposer.leadWhenFetched(out);
            proposer.propose(out);
        }
    }

    private static Roles roles() {
        return new Roles(memory(A, members(3)).known(3, 0).promised(ballot(2, B), 9));
    }

    private static void violates(String invariant, Invariants invariants) {
        InvariantViolation violation = assertThrows(InvariantViolation.class, invariants::check);
        assertEquals(invariant, violation.getMessage().split(":", 2)[0]);
    }

    private static void forge(Object role, String field, Object value) {
        try {
            Field forged = role.getClass().getDeclaredField(field);
            forged.setAccessible(true);
            forged.set(role, value);
        } catch (ReflectiveOperationException gone) {
            throw new LinkageError("the field was renamed: forge another one", gone);
        }
    }

    @Test
    void idleMemberAndLeaderSatisfyAllInvariants() {
        Roles roles = roles();
        Invariants invariants = roles.invariants(ONE_OPEN);
        assertDoesNotThrow(invariants::check);
        roles.lead();
        assertEquals(1, roles.proposer.openSlots());
        assertDoesNotThrow(invariants::check);
        roles.pending.offer(List.of(command(1, "x")));
        assertDoesNotThrow(invariants::check);
    }

    @Test
    void thePromiseMustNotGoBack() {
        Roles roles = roles();
        Invariants invariants = roles.invariants(ProtocolLimits.DEFAULT);
        forge(roles.acceptor, "promised", ballot(2, A));
        violates("the promise went back", invariants);
    }

    @Test
    void thePromiseOfTheLastStepIsRemembered() {
        Roles roles = roles();
        Invariants invariants = roles.invariants(ProtocolLimits.DEFAULT);
        roles.acceptor.onPrepare(C, new Prepare(ballot(7, C), 1, 1), new EffectsBuilder(0));
        assertDoesNotThrow(invariants::check);
        forge(roles.acceptor, "promised", ballot(6, C));
        violates("the promise went back", invariants);
    }

    @Test
    void theKnownChosenPrefixMustNotGoBack() {
        Roles roles = roles();
        Invariants invariants = roles.invariants(ProtocolLimits.DEFAULT);
        roles.learner.learn(proposal(4, ballot(1, B), "four"), new EffectsBuilder(0));
        assertDoesNotThrow(invariants::check);
        forge(roles.learner, "knownChosen", 3L);
        violates("the known-chosen prefix went back", invariants);
    }

    @Test
    void noVoteIsKeptAtOrBelowThePrefix() {
        Roles above = new Roles(memory(A, members(3)).known(3, 0).votes(proposal(4, ballot(1, B), "four")));
        assertDoesNotThrow(above.invariants(ProtocolLimits.DEFAULT)::check);
        Roles at = new Roles(memory(A, members(3)).known(3, 0).votes(proposal(3, ballot(1, B), "three")));
        violates("an open vote is at or below the prefix", at.invariants(ProtocolLimits.DEFAULT));
    }

    @Test
    void proposerBallotMustNotBeBelowItsOwnPromise() {
        Roles roles = roles();
        roles.proposer.begin(new EffectsBuilder(0));
        Invariants invariants = roles.invariants(ProtocolLimits.DEFAULT);
        assertDoesNotThrow(invariants::check);
        roles.acceptor.onPrepare(C, new Prepare(ballot(7, C), 1, 1), new EffectsBuilder(0));
        violates("leads below its own promise", invariants);
        roles.proposer.onPreempted();
        assertDoesNotThrow(invariants::check);
    }

    @Test
    void noMoreSlotsAreOpenThanTheBound() {
        Roles roles = roles();
        roles.lead();
        roles.pending.offer(List.of(command(1, "x")));
        roles.proposer.propose(new EffectsBuilder(0));
        assertEquals(2, roles.proposer.openSlots());
        violates("too many open slots", roles.invariants(ONE_OPEN));
        assertDoesNotThrow(roles.invariants(ProtocolLimits.DEFAULT)::check);
    }

    @Test
    void noMoreBytesWaitThanTheBound() {
        Roles roles = roles();
        roles.lead();
        roles.pending.offer(List.of(command(1, "x".repeat(1_024))));
        violates("too many pending bytes", roles.invariants(ONE_OPEN));
        assertDoesNotThrow(roles.invariants(ProtocolLimits.DEFAULT)::check);
    }

    @Test
    void idleProposerMustNotQueueCommands() {
        Roles roles = roles();
        roles.pending.offer(List.of(command(1, "x")));
        violates("an idle proposer has queued commands", roles.invariants(ProtocolLimits.DEFAULT));
    }

    @Test
    void violationMessageContainsTheValue() {
        Roles roles = roles();
        Invariants invariants = roles.invariants(ProtocolLimits.DEFAULT);
        forge(roles.acceptor, "promised", Ballot.NONE);
        InvariantViolation violation = assertThrows(InvariantViolation.class, invariants::check);
        assertEquals("the promise went back: none", violation.getMessage());
    }
}
