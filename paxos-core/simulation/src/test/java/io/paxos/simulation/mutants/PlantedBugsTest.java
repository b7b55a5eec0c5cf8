// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Checks that every planted bug is found: by its recorded seed and property, or by the test that it names. The gate
 * replays a fifth of the seeds, and {@code -Pthorough} all.
 *
 * <p>A change of the simulator or the protocol can invalidate the seeds. {@code src/test/resources/mutants/README.md}
 * explains how to record them again with {@code -Dmutants.search=true}.
 */
@Tag("planted")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PlantedBugsTest {

    private static final String SEARCH = "mutants.search";
    private static final int BUDGET = 10_000;
    private static final int CANDIDATES = 48;

    private final WarmLibrary ofSeeds = new WarmLibrary();
    private final WarmLibrary ofTests = new WarmLibrary();

    @Test
    @Order(1)
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @DisabledIfSystemProperty(named = SEARCH, matches = "true", disabledReason = "the seeds are being recorded")
    void everyPlantedBugIsFoundAsRecorded() throws Exception {
        // Two threads share the work, because this test would otherwise outlast all others.
        FutureTask<List<String>> byTests = new FutureTask<>(() ->
                replayAll(Ledger.selected().stream().filter(Mutant::hasWitness).toList()));
        new Thread(byTests, "named-tests").start();
        List<String> wrong = replayAll(Ledger.toSimulate());
        wrong.addAll(byTests.get());
        assertTrue(
                wrong.isEmpty(),
                () -> "record the seeds again with -Dmutants.search=true, and examine each bug that stays unfound:\n"
                        + String.join("\n", wrong));
    }

    private List<String> replayAll(List<Mutant> mutants) throws Exception {
        Map<String, Kill> recorded = Kill.readAll();
        List<String> wrong = new ArrayList<>();
        for (Mutant mutant : mutants) {
            String problem = replay(mutant, recorded.get(mutant.id()));
            if (problem != null) {
                wrong.add(mutant.id() + ": " + problem);
            }
        }
        return wrong;
    }

    private @Nullable String replay(Mutant mutant, @Nullable Kill kill) throws Exception {
        long began = System.nanoTime();
        Map<String, byte[]> changed = MutantLibrary.compile(mutant);
        String by = kill == null ? mutant.witness() : kill.property() + " in seed " + kill.seed();
        Optional<MutantLibrary> warm = (mutant.hasWitness() ? ofTests : ofSeeds).with(changed);
        if (warm.isEmpty() || problemOf(warm.get(), mutant, kill) != null) {
            String problem = problemOf(new MutantLibrary(new MutantLibrary.Loader(changed)), mutant, kill);
            System.gc(); // Unloads the copy. Otherwise its compiled code slows down every later swap.
            if (problem != null) {
                return problem;
            }
            by += ", in a new copy of the library";
        }
        System.out.printf(
                "%-36s %-4s %s, %d ms%n", mutant.id(), mutant.hazard(), by, (System.nanoTime() - began) / 1_000_000);
        return null;
    }

    /** Returns null if the library shows the bug as recorded. */
    private static @Nullable String problemOf(MutantLibrary library, Mutant mutant, @Nullable Kill kill) {
        if (mutant.hasWitness()) {
            return library.failureOf(mutant.witness()) == null ? mutant.witness() + " passes with it" : null;
        }
        if (kill == null) {
            return "no seed is recorded";
        }
        String[] violation = library.seeds(mutant.runs()).apply(kill.seed());
        if (violation.length == 0) {
            return "seed " + kill.seed() + " is good with it";
        }
        return violation[0].equals(kill.property())
                ? null
                : "seed " + kill.seed() + " violates " + violation[0] + " and not " + kill.property();
    }

    @Test
    @DisabledIfSystemProperty(named = SEARCH, matches = "true", disabledReason = "the seeds are being recorded")
    void theReadmeListsEveryPlantedBug() throws IOException {
        assertEquals(LedgerPage.table(Kill.readAll()), LedgerPage.read());
    }

    /**
     * A test would seem to catch every bug if it needs JUnit, or if an earlier bug has left a wrong value in a static
     * field. So this check runs after the bugs, in their copy of the library.
     */
    @Test
    @DisabledIfSystemProperty(named = SEARCH, matches = "true", disabledReason = "the seeds are being recorded")
    void everyNamedTestPassesWithoutItsBug() throws Exception {
        MutantLibrary library = ofTests.with(Map.of()).orElseThrow();
        assertAll(Ledger.selected().stream()
                .filter(Mutant::hasWitness)
                .map(Mutant::witness)
                .distinct()
                .map(test -> () -> assertNull(library.failureOf(test), test)));
    }

    @Test
    @DisabledIfSystemProperty(named = SEARCH, matches = "true", disabledReason = "the seeds are being recorded")
    void idsAreUniqueAndEveryRecordedSeedBelongsToABug() throws IOException {
        Set<String> ids = new TreeSet<>();
        for (Mutant mutant : Ledger.all()) {
            assertTrue(ids.add(mutant.id()), mutant.id());
        }
        Set<String> unknown = new TreeSet<>(Kill.readAll().keySet());
        unknown.removeAll(ids);
        assertEquals(Set.of(), unknown);
    }

    @Test
    void everySnippetOccursOnce() {
        assertAll(Ledger.all().stream().map(mutant -> () -> MutantLibrary.changedSources(mutant)));
    }

    @Test
    @DisabledIfSystemProperty(named = SEARCH, matches = "true", disabledReason = "the seeds are being recorded")
    void aBugDoesNotStayInTheWarmLibrary() throws Exception {
        Mutant mutant = Ledger.named("half-is-a-quorum");
        Kill kill = Kill.readAll().get(mutant.id());
        assertNull(problemOf(ofSeeds.with(MutantLibrary.compile(mutant)).orElseThrow(), mutant, kill));
        assertEquals(
                "seed " + kill.seed() + " is good with it",
                problemOf(ofSeeds.with(Map.of()).orElseThrow(), mutant, kill));
    }

    @Test
    @DisabledIfSystemProperty(named = SEARCH, matches = "true", disabledReason = "the seeds are being recorded")
    void aTestThatPassesWithItsBugIsReported() throws Exception {
        Mutant caught = Ledger.named("equal-ballot-second-attempt");
        Mutant missed = Ledger.named("half-is-a-quorum")
                .caughtBy("acceptor/AcceptorTest#anotherAttemptAtTheSameBallotIsRefused", "it counts no votes");
        assertNull(replay(caught, null));
        assertEquals(caught.witness() + " passes with it", replay(missed, null));
    }

    @Test
    void aMissingSnippetIsReported() {
        Mutant stale = Mutant.of("stale", "S1", "no bug at all").in("acceptor/Acceptor", "no such line", "");
        AssertionError said = assertThrows(AssertionError.class, () -> MutantLibrary.with(stale));
        assertTrue(
                said.getMessage().contains("occurs 0 times in io/paxos/internal/protocol/acceptor/Acceptor.java"),
                said.getMessage());
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    @EnabledIfSystemProperty(named = SEARCH, matches = "true", disabledReason = "runs only with -Dmutants.search=true")
    void record() throws Exception {
        List<Mutant> selected = simulated(Ledger.selected());
        SeedSearch search = new SeedSearch(
                selected,
                Integer.getInteger("mutants.budget", BUDGET),
                Integer.getInteger("mutants.candidates", CANDIDATES));
        Map<String, Kill> recorded = new TreeMap<>(Kill.readAll());
        recorded.keySet()
                .retainAll(simulated(Ledger.all()).stream().map(Mutant::id).toList());
        List<String> problems = new ArrayList<>();
        for (Mutant mutant : selected) {
            try {
                Kill kill = search.find(mutant, recorded.get(mutant.id()));
                recorded.put(mutant.id(), kill);
                System.out.printf("%-36s seed %5d %s%n", mutant.id(), kill.seed(), kill.property());
            } catch (AssertionError notFound) {
                recorded.remove(mutant.id());
                System.out.println(notFound.getMessage());
                problems.add(notFound.getMessage());
            }
            // Saving after each bug lets an interrupted search resume.
            Kill.writeAll(recorded);
        }
        Kill.writeAll(recorded);
        LedgerPage.write(LedgerPage.table(recorded));
        fail("the seeds were recorded. Review the difference, and run again without -D" + SEARCH + "\n"
                + String.join("\n", problems));
    }

    private static List<Mutant> simulated(List<Mutant> mutants) {
        return mutants.stream().filter(mutant -> !mutant.hasWitness()).toList();
    }
}
