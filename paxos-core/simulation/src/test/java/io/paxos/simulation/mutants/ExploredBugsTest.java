// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.simulation.explore.ChangeRunner;
import io.paxos.simulation.explore.ExplorationRunner;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Some of the planted bugs again, now for the explorer: it must find each in a small configuration, and, as it goes
 * breadth first, on a shortest way there. The way is printed.
 */
@Tag("planted")
class ExploredBugsTest {
    private static final int STATES_MAX = 400_000;
    private static final String LOG = "agreement, and only what a quorum voted for";
    private static final String WORD = "a word is kept";
    private static final String STOPS = "a member stops";
    private static final String CHOSEN_SLOT = "no proposal in a slot known as chosen";
    private static final String SCOPE = "a ballot ends when other voters govern";
    private static final String COMPLETION = "a completion waits until the old slots are stored";
    private static final String LOSS = "the loss of one member loses no slot";
    private static final String COPIES = "a witness is no copy of the state";

    private static final Mutant OWN_VOTE = Mutant.of(
                    "own-vote-counted-at-once", "S6", "a leader counts its own vote when it casts it")
            .in(
                    "internal/protocol/proposer/SlotWindow",
                    "shared.acceptor.onAccept(shared.acceptor.self(), accept, out);",
                    """
                    shared.acceptor.onAccept(shared.acceptor.self(), accept, out);
                    SlotRange mine = new SlotRange(proposal.slot(), proposal.slot());
                    Accepted own = new Accepted(proposal.ballot(), mine, proposal.ballot(), 0);
                    onAccepted(shared.acceptor.self(), own, out);
                    """);

    private static final String SAME_EPOCH = "&& memberships.epochOf(slot) == epoch;";

    /** Several guards prevent this bug, so it removes them all. */
    private static final Mutant OUTLIVES_REVERSAL = Mutant.of(
                    "ballot-outlives-reversal", "M1", "a leader that skips a change and its reversal keeps its ballot")
            .in(
                    "internal/protocol/proposer/BallotScope",
                    SAME_EPOCH,
                    "&& memberships.forSlot(slot).votesLike(membership);")
            .in(
                    "internal/protocol/proposer/BallotScope",
                    "!covers(knownChosen + 1);",
                    "!covers(knownChosen + 1) || !covers(firstSlot);")
            .in("internal/protocol/VotingReplica", "proposer.resignIfOvertaken(out);", "")
            .in("internal/protocol/VotingReplica", "proposer.onSlotsSkipped();", "")
            .in("internal/protocol/proposer/SlotWindow", "return !learner.knows(slot) &&", "return")
            .in("internal/protocol/proposer/SlotWindow", "proposal.slot() > learner.knownChosen(),", "true,");

    private static final Mutant IGNORES_VOTERS = Mutant.of(
                    "ballot-ignores-voters", "M1", "a leader keeps its ballot when other voters take over")
            .in("internal/protocol/proposer/BallotScope", SAME_EPOCH, ";");

    private static final Mutant EARLY_REPORT = Mutant.of(
                    "progress-reported-before-force", "M4", "a member reports slots that it has not forced")
            .in(
                    "internal/protocol/SharedState",
                    "out.sendAfterWrites(from.node(), new DurableProgress(",
                    "out.sendNow(from.node(), new DurableProgress(");

    /**
     * A bug, where it is looked for, and what must come of it. The configuration is that of {@link ExplorationRunner}.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Case(Mutant mutant, int[] configuration, String property, int steps) {
        @Override
        public String toString() {
            return mutant.id();
        }
    }

    /** A bug in membership changes or witnesses. The plan is one of {@link ChangeRunner}. */
    record ChangeCase(Mutant mutant, String plan, String property, int steps) {
        @Override
        public String toString() {
            return mutant.id() + ", " + plan;
        }
    }

    static List<ChangeCase> changeCases() {
        return List.of(
                new ChangeCase(OUTLIVES_REVERSAL, "missed reversal", CHOSEN_SLOT, 24),
                new ChangeCase(OUTLIVES_REVERSAL, "missed reversal with snapshot", CHOSEN_SLOT, 24),
                new ChangeCase(IGNORES_VOTERS, "reversal", SCOPE, 10),
                new ChangeCase(Ledger.named("complete-after-one"), "reversal", COMPLETION, 18),
                new ChangeCase(EARLY_REPORT, "reversal", COMPLETION, 25));
    }

    /** PlantedBugsTest finds these bugs in the gate. */
    static List<ChangeCase> witnessCases() {
        return List.of(
                new ChangeCase(Ledger.named("witness-leads"), "witness stays", "a witness never leads", 1),
                new ChangeCase(Ledger.named("witness-trims-early"), "witness stays", LOSS, 8),
                new ChangeCase(Ledger.named("witness-trusts-unforced"), "witness stays", LOSS, 10),
                new ChangeCase(Ledger.named("witness-alone-keeps-log"), "witness leaves", LOSS, 12),
                new ChangeCase(Ledger.named("witness-released-early"), "witness leaves", LOSS, 12),
                new ChangeCase(Ledger.named("witness-completes-change"), "witness joins", COPIES, 16));
    }

    static List<Case> cases() {
        return List.of(
                new Case(OWN_VOTE, majority(3, 1, 1, 0, 1), LOG, 8),
                new Case(Ledger.named("accept-below-promise"), majority(3, 2, 2, 0, 1), WORD, 9),
                new Case(Ledger.named("accept-raises-no-promise"), majority(3, 2, 2, 0, 1), WORD, 13),
                new Case(Ledger.named("prepare-before-own-promise"), majority(3, 1, 1, 0, 1), WORD, 1),
                new Case(Ledger.named("notice-without-ballot"), majority(3, 2, 2, 0, 1), LOG, 15),
                new Case(Ledger.named("promise-of-another-ballot"), majority(3, 2, 2, 0, 1), WORD, 6),
                new Case(Ledger.named("acceptor-counted-twice"), majority(3, 1, 1, 0, 1), LOG, 9),
                new Case(Ledger.named("leads-before-it-fetched"), reduced(majority(3, 2, 2, 0, 1)), STOPS, 12),
                new Case(
                        Ledger.named("quorums-miss-each-other"),
                        reduced(new int[] {4, 3, 2, 2, 2, 0, 1, STATES_MAX, 0}),
                        LOG,
                        10));
    }

    /** These searches are long. PlantedBugsTest finds both bugs in the simulator as well. */
    static List<Case> longCases() {
        return List.of(
                new Case(Ledger.named("first-reply-preferred"), reduced(majority(3, 2, 3, 0, 1)), LOG, 15),
                new Case(Ledger.named("fetched-value-not-journalled"), reduced(majority(3, 2, 2, 1, 1)), STOPS, 15));
    }

    private static int[] majority(int members, int proposers, int attempts, int crashes, int slots) {
        return new int[] {members, 0, 0, proposers, attempts, crashes, slots, STATES_MAX, 0};
    }

    /** For a bug that leaves the arguments for the reductions whole. */
    private static int[] reduced(int[] configuration) {
        int[] reduced = configuration.clone();
        reduced[8] = 1;
        return reduced;
    }

    @ParameterizedTest
    @MethodSource("cases")
    @SuppressWarnings("unchecked") // it is an ExplorationRunner, but of another library than ours
    void eachIsFoundOnAShortestWay(Case bug) {
        Function<int[], String[]> runner = (Function<int[], String[]>)
                MutantLibrary.with(bug.mutant()).newInstance(ExplorationRunner.class.getName());
        assertFound(bug.toString(), runner.apply(bug.configuration()), bug.property(), bug.steps());
    }

    @ParameterizedTest
    @MethodSource("changeCases")
    @SuppressWarnings("unchecked") // it is a ChangeRunner, but of another library than ours
    void bugsInChangesAreFoundOnAShortestWay(ChangeCase bug) {
        Function<String, String[]> runner =
                (Function<String, String[]>) MutantLibrary.with(bug.mutant()).newInstance(ChangeRunner.class.getName());
        assertFound(bug.toString(), runner.apply(bug.plan()), bug.property(), bug.steps());
    }

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("witnessCases")
    void bugsOfWitnessesAreFoundOnAShortestWay(ChangeCase bug) {
        bugsInChangesAreFoundOnAShortestWay(bug);
    }

    @Test
    @SuppressWarnings("unchecked") // the runner belongs to another library than ours
    void theProvedModelRejectsABallotThatOutlivesAReversal() {
        var runner = (Function<String, String[]>)
                MutantLibrary.with(OUTLIVES_REVERSAL).newInstance(ChangeRunner.WithProvedModel.class.getName());
        String[] seen = runner.apply("missed reversal");
        assertFound(OUTLIVES_REVERSAL.id(), seen, "the proved model", 24);
        assertTrue(seen[3].contains("propose.inScope"), seen[3]);
    }

    private static void assertFound(String bug, String[] seen, String property, int steps) {
        System.out.println(bug + ": " + String.join("\n", List.of(seen).subList(0, 1)));
        assertTrue(seen.length > 1, () -> bug + " survives: " + seen[0]);
        System.out.println(seen[3] + "\n");
        assertEquals(property, seen[1]);
        assertEquals(steps, Integer.parseInt(seen[2]));
    }

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("longCases")
    void deepBugsAreFoundOnAShortestWay(Case bug) {
        eachIsFoundOnAShortestWay(bug);
    }
}
