// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A planted bug.
 *
 * @param id a few words with hyphens
 * @param hazard the code of its hazard
 * @param story what goes wrong with it, in a sentence
 * @param edits the changes, usually one
 * @param witness a test that catches it where no run of the simulator can, as {@code Class#method}, or ""
 * @param reason why no run can catch it, or ""
 * @param stalls whether the bug stalls the cluster. For other bugs a stall proves nothing, because any change alters
 *     the run
 * @param runs the options to which its seed belongs
 */
record Mutant(
        String id,
        String hazard,
        String story,
        List<Edit> edits,
        String witness,
        String reason,
        boolean stalls,
        RunKind runs) {

    private static final Set<String> OF_LIVENESS =
            Set.of("ProgressAfterFaults", "EqualState", "Durability", "GroupsReachTheirTargets", "IdleGroupsSleep");

    /**
     * A change of one file.
     *
     * @param file below the sources, such as {@code io/paxos/internal/protocol/acceptor/Acceptor.java}
     * @param original occurs exactly once in it
     * @param replacement replaces the original
     */
    record Edit(String file, String original, String replacement) {}

    static Mutant of(String id, String hazard, String story) {
        return new Mutant(id, hazard, story, List.of(), "", "", false, RunKind.FIXED_MEMBERS);
    }

    /** Returns a copy with one more change. {@link SourceTree#fileOf} describes the name of the type. */
    Mutant in(String type, String original, String replacement) {
        List<Edit> more = new ArrayList<>(edits);
        more.add(new Edit(SourceTree.MAIN.fileOf(type), original, replacement));
        return new Mutant(id, hazard, story, List.copyOf(more), witness, reason, stalls, runs);
    }

    /** Returns a copy for a bug that no run of the simulator can show. */
    Mutant caughtBy(String test, String because) {
        int method = test.indexOf('#');
        String qualified = SourceTree.TESTS.classOf(test.substring(0, method)) + test.substring(method);
        return new Mutant(id, hazard, story, edits, qualified, because, stalls, runs);
    }

    /** Returns a copy for a bug that stalls the cluster. */
    Mutant thatStalls() {
        return new Mutant(id, hazard, story, edits, witness, reason, true, runs);
    }

    /** Returns a copy for a bug that needs membership changes. */
    Mutant inRunsWithChanges() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.CHANGING_MEMBERS);
    }

    /** Returns a copy for a bug that needs readers of the log. */
    Mutant inRunsWithLogReaders() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.LOG_READERS);
    }

    /** Returns a copy for a bug that needs stores on disk. */
    Mutant inRunsWithStores() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.STORES);
    }

    /** Returns a copy for a bug that needs commit time in one log. */
    Mutant inRunsWithCommitTime() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.COMMIT_TIME);
    }

    Mutant inRunsWithUpgrades() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.UPGRADES);
    }

    /** Returns a copy for a bug that needs local readers. */
    Mutant inRunsWithLocalReaders() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.LOCAL_READERS);
    }

    /** Returns a copy for a bug that needs local readers and keys. */
    Mutant inRunsWithLocalReadersOnHosts() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.KEYED_READERS);
    }

    /** Returns a copy for a bug that needs state machines that throw. */
    Mutant inRunsWithMistakes() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.MISTAKES);
    }

    /** Returns a copy for a bug that needs a witness. */
    Mutant inRunsWithWitness() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.WITNESS);
    }

    /** Returns a copy for a bug that needs a witness among five voters. */
    Mutant inRunsWithWitnessOfFive() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.WITNESS_OF_FIVE);
    }

    /** Returns a copy for a bug that needs a witness, and messages or transactions. */
    Mutant inRunsWithWitnessHosts() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.WITNESS_HOSTS);
    }

    /** Returns a copy for a bug that needs hosts with groups. */
    Mutant inRunsWithHosts() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.HOSTS);
    }

    /** Returns a copy for a bug that needs splits of groups. */
    Mutant inRunsWithSplits() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.SPLITS);
    }

    /** Returns a copy for a bug that needs messages or transactions between groups. */
    Mutant inRunsWithTransactions() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.TRANSACTIONS);
    }

    /** Returns a copy for a bug that needs read rounds in quick succession. The model checks these runs too. */
    Mutant inRunsWithDenseReads() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.DENSE_READS);
    }

    /** Returns a copy for a bug that needs an election over lost votes. The model checks these runs too. */
    Mutant inRunsWithLostVotes() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.LOST_VOTES);
    }

    /** Returns a copy for a bug that needs a node that is far behind. */
    Mutant inRunsWithLongCatchUp() {
        return new Mutant(id, hazard, story, edits, witness, reason, stalls, RunKind.LONG_CATCH_UP);
    }

    /** Whether a violation of that property shows the bug. */
    boolean isShownBy(String property) {
        return stalls || !OF_LIVENESS.contains(property);
    }

    boolean hasWitness() {
        return !witness.isEmpty();
    }
}
