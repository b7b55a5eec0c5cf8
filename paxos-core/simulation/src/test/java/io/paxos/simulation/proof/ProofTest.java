// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import static com.microsoft.z3.Status.SATISFIABLE;
import static com.microsoft.z3.Status.UNSATISFIABLE;
import static io.paxos.simulation.proof.Specification.PROTOCOL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.z3.Status;
import io.paxos.simulation.proof.SolverQuery.Size;
import io.paxos.simulation.proof.Specification.Action;
import io.paxos.simulation.proof.Specification.Rule;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Proves the theorems of {@code proof/protocol.model} by induction, and shows that the proof can fail. A counterexample
 * is one step that breaks the invariant. Its first state need not be reachable.
 */
class ProofTest {

    /** A sole voter is elected, and gets a value chosen. */
    private static final String ONE_SLOT = """
            begin(n#, b#, e#)
            forcePromise(n#, b#)
            buildPage(n#, p#)
            sendPage(n#, p#)
            propose(n#, s#, b#, v#, t#, p#)
            castVote(n#, s#, b#, v#)
            forceVote(n#, s#, b#)
            acknowledge(n#, s#, b#)
            choose(n#, s#, b#, v#, q#)
            deliver(n#, s#, v#, u#, e2)
            """;

    private static final String COMPLETION_AND_READ = """
            forcePrefix(n2, s2)
            report(n2, s2)
            complete(n2, s1, s2, q2)
            ask(x)
            beginRound(n2, r, s3, b2, t2)
            confirm(n2, r)
            answer(x, r, s2, q2)
            """;

    static Collection<Action> actions() {
        return PROTOCOL.actions.values();
    }

    @Test
    void theInvariantHoldsAtFirst() {
        assertEquals(
                UNSATISFIABLE,
                SolverQuery.fromInitialState(PROTOCOL, Size.ANY)
                        .violate(PROTOCOL.invariants)
                        .solve());
    }

    @ParameterizedTest
    @MethodSource("actions")
    void eachActionKeepsTheInvariant(Action action) {
        for (Rule part : PROTOCOL.invariants) {
            if (action.affects(part)) {
                assertEquals(
                        UNSATISFIABLE,
                        findBreakingStep(action, Size.ANY, List.of(part)),
                        action + " keeps " + part.name());
            }
        }
    }

    @Test
    void theInvariantImpliesTheTheorems() {
        assertEquals(
                UNSATISFIABLE,
                SolverQuery.fromInvariant(PROTOCOL, Size.ANY, List.of())
                        .violate(PROTOCOL.theorems)
                        .solve());
    }

    @ParameterizedTest
    @MethodSource("actions")
    void theProofNeedsEachGuard(Action action) {
        for (Rule guard : action.guards()) {
            assertEquals(SATISFIABLE, findBreakingStep(action.without(guard)), action + " without " + guard.name());
        }
    }

    /** After a change and its reversal, version 0.2 took the latest voters for those of the slots in between. */
    @Test
    void aBallotThatOutlivesAReversedChangeBreaksTheProof() {
        Specification faulty = edited(
                "require inScope: voters(s) = scope(b)",
                "require inScope: voters(s) = scope(b) | s <= prefix(n) & voters(prefix(n)) = scope(b)");
        List<Rule> keepsChosenValue = PROTOCOL.invariants.stream()
                .filter(part -> part.name().equals("laterProposals"))
                .toList();

        assertEquals(SATISFIABLE, findBreakingStep(faulty.actions.get("propose"), Size.SMALL, keepsChosenValue));
    }

    @Test
    void aVoteThatRaisesNoPromiseBreaksTheProof() {
        Specification faulty = edited("promise(n) := b\n  vote(n, s)", "vote(n, s)");

        assertEquals(SATISFIABLE, findBreakingStep(faulty.actions.get("castVote")));
        assertEquals(UNSATISFIABLE, findBreakingStep(PROTOCOL.actions.get("castVote")));
    }

    /** The two sizes encode the order differently. A contradiction in either would prove every claim. */
    @ParameterizedTest
    @EnumSource
    void theAxiomsAllowSeveralSlotsBallotsAndQuorums(Size size) {
        SolverQuery query = SolverQuery.fromInitialState(PROTOCOL, size)
                .assume("exists S. exists U. next(zero, S) & next(S, U) & withinAlpha(zero, U)")
                .assume("exists N. exists M. exists B. exists C. N != M & owns(N, B) & owns(M, C) & none < B & B < C")
                .assume("exists T. exists Q. phase1(T, founding) & phase2(Q, founding)"
                        + " & exists P. counts(T, P) & !contains(Q, sender(P))");

        assertEquals(SATISFIABLE, query.solve());
    }

    @Test
    void noTheoremHoldsWithoutTheInvariant() {
        var unconstrained = new Specification(Specification.PROTOCOL_TEXT);
        unconstrained.invariants.clear();

        for (Rule theorem : PROTOCOL.theorems) {
            SolverQuery query = SolverQuery.fromInvariant(unconstrained, Size.ANY, List.of());
            assertEquals(SATISFIABLE, query.violate(List.of(theorem)).solve(), theorem.name());
        }
    }

    @Test
    void theModelCanChooseAValueReplaceAllVotersChooseAnotherAndRead() {
        String run = ONE_SLOT.replace('#', '1') + "installSnapshot(n2, s1)\n" + ONE_SLOT.replace('#', '2')
                + COMPLETION_AND_READ;
        SolverQuery query = SolverQuery.fromInitialState(PROTOCOL, Size.SMALL);
        run.lines()
                .map(line -> new TermReader(line).readTerm())
                .forEach(step -> query.take(PROTOCOL.actions.get(step.head()), step.operandNames()));

        query.assume("v1 != v2 & voters(s1) != voters(s2) & !(contains(q1, N) & contains(q2, N))");

        assertEquals(SATISFIABLE, query.solve());
    }

    @Test
    void aFormulaOutsideTheDecidableFragmentIsRejected() {
        SolverQuery query = SolverQuery.fromInitialState(PROTOCOL, Size.SMALL);

        var thrown = assertThrows(IllegalArgumentException.class, () -> query.assume("exists N. owns(N, B)"));

        assertEquals("N depends on B, against the order of sorts", thrown.getMessage());
    }

    private static Specification edited(String original, String replacement) {
        assertTrue(Specification.PROTOCOL_TEXT.contains(original), original);
        return new Specification(Specification.PROTOCOL_TEXT.replace(original, replacement));
    }

    private static Status findBreakingStep(Action action) {
        return findBreakingStep(
                action,
                Size.SMALL,
                PROTOCOL.invariants.stream().filter(action::affects).toList());
    }

    private static Status findBreakingStep(Action action, Size size, List<Rule> parts) {
        return SolverQuery.fromInvariant(PROTOCOL, size, action.parameters())
                .take(action, action.parameters())
                .violate(parts)
                .solve();
    }
}
