// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Shows that the proved model finds planted bugs in their recorded seeds. This command reports on all bugs of the
 * protocol: run it with {@code -Dmutants.model=true}.
 */
@Tag("planted")
class PlantedBugsInModelTest {

    private static final Set<RunKind> WITH_HOSTS = EnumSet.of(
            RunKind.HOSTS, RunKind.SPLITS, RunKind.KEYED_READERS, RunKind.TRANSACTIONS, RunKind.WITNESS_HOSTS);

    private final WarmLibrary warm = new WarmLibrary();

    @Test
    void eachBugFailsAtTheGuardThatItBreaks() throws Exception {
        assertEquals("castVote.notBelow", ruleBrokenBy("accept-below-promise"));
        assertEquals("propose.highest", ruleBrokenBy("votes-overwritten"));
        assertEquals("fetch.known", ruleBrokenBy("catch-up-serves-votes"));
        assertEquals("propose.inScope", ruleBrokenBy("ballot-outlives-reversal"));
        assertEquals("complete.enough", ruleBrokenBy("complete-one-slot-early"));
    }

    /** Omits bugs that only stall the cluster, and those without a seed of one log. */
    @Test
    @EnabledIfSystemProperty(named = "mutants.model", matches = "true", disabledReason = "only prints a report")
    void report() throws Exception {
        List<Mutant> bugs = Ledger.selected().stream()
                .filter(bug -> !bug.hasWitness() && !bug.stalls() && !WITH_HOSTS.contains(bug.runs()))
                .filter(bug -> bug.edits().stream().anyMatch(edit -> edit.file().contains("/protocol/")))
                .toList();
        List<Long> leads = new ArrayList<>();
        for (Mutant bug : bugs) {
            String[] found = run(bug);
            String outcome = "not found";
            if (found.length > 0) {
                leads.add(Long.parseLong(found[1]));
                outcome = found[0] + ", " + found[1] + " steps earlier";
            }
            System.out.printf(
                    "%-36s %-28s %s%n", bug.id(), Kill.readAll().get(bug.id()).property(), outcome);
        }
        assertFalse(leads.isEmpty(), "the model finds no bug");
        Collections.sort(leads);
        System.out.printf(
                "The model finds %d of %d bugs, %d of them earlier. Steps earlier: median %d, at most %d.%n",
                leads.size(),
                bugs.size(),
                leads.stream().filter(lead -> lead > 0).count(),
                leads.get(leads.size() / 2),
                Collections.max(leads));
    }

    private String ruleBrokenBy(String id) throws Exception {
        return Stream.of(run(Ledger.named(id))).findFirst().orElse("none");
    }

    @SuppressWarnings("unchecked") // it is a ModelRunner, but of another library than ours
    private String[] run(Mutant bug) throws Exception {
        MutantLibrary library = warm.with(MutantLibrary.compile(bug)).orElseGet(() -> MutantLibrary.with(bug));
        var runner = (BiFunction<Long, String, String[]>) library.newInstance(ModelRunner.class.getName());
        return runner.apply(Kill.readAll().get(bug.id()).seed(), bug.runs().name());
    }
}
