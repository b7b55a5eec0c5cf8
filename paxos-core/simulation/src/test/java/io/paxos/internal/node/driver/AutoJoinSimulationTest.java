// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.build.PlantedBug;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.simulation.TestRuns;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Searches schedules of automatic joins. Replay a seed with {@code -Djoins.seed=N}. */
@Tag("simulation")
class AutoJoinSimulationTest {
    private static final int PLANTED_SEEDS_MAX = 2_000;

    @Test
    void everyRunKeepsTheRulesAndEndsWithAllListedVoters() {
        Long only = Long.getLong("joins.seed");
        if (only != null) {
            search(only, 1);
        } else {
            int seeds = Integer.getInteger("joins.seeds", Effort.of(100, 10_000));
            assertTrue(search(1, seeds) > 3L * seeds, "too few changes of the members");
        }
    }

    /** These runs have the real journal, snapshots, stores, witnesses and leases, but only one process for each id. */
    @Test
    void wipedVotersReturnUnderAllFaultsOfTheSimulator() {
        FaultPlan faults = FaultPlan.drawn()
                .without(FaultClass.MEMBERSHIP)
                .without(FaultClass.RESTORES)
                .with(FaultClass.WIPED_DIRECTORY)
                .with(FaultClass.AUTO_JOIN);
        var simulation = TestRuns.ofKind("plain", SimulationOptions.DEFAULT.withFaults(faults));
        for (long seed = 1; seed <= Integer.getInteger("joins.seeds", Effort.of(25, 2_000)); seed++) {
            simulation.run(seed).assertGood();
        }
    }

    /** Returns the sum of the last versions of the membership. */
    private static long search(long first, int seeds) {
        long versions = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                versions += new AutoJoinRun(seed).execute();
            } catch (AssertionError | RuntimeException violation) {
                throw new AssertionError("-Djoins.seed=" + seed + ": " + violation.getMessage(), violation);
            }
        }
        return versions;
    }

    /** {@link PlantedBug} calls this with the changed class. */
    void searchUntilAViolation(long firstSeed) {
        search(firstSeed, PLANTED_SEEDS_MAX);
    }

    /**
     * @param firstSeed begins the search. It is the seed that has found the bug, but a later one may do so too
     * @param symptom a part of the violation that the search must report
     */
    record Guard(long firstSeed, String targetClass, String original, String replacement, String symptom) {}

    static Stream<Guard> guards() {
        String plan = "node.driver.member.AutoJoinPlan";
        return Stream.of(
                new Guard(16, plan, "declarations.isHeardByAVoter(node)", "false", "still hears"),
                new Guard(143, plan, "!each.declaration().hasVoted()", "true", "has voted before"),
                new Guard(
                        18, plan, "declared == null || !declared.lists(node)", "declared == null", "does not declare"),
                new Guard(
                        13,
                        plan,
                        "declared == null || !declared.lists(node)",
                        "declared != null && !declared.lists(node)",
                        "does not declare"),
                new Guard(57, plan, ": !declared.lists(node)", ": false", "does not declare"),
                new Guard(5, plan, "if (wouldBeEven && ", "if (false && ", "needlessly even"),
                new Guard(117, "node.driver.member.AutoJoin", "changes.withdraw(openRequest);", "", ""),
                new Guard(
                        180,
                        "node.driver.member.AutoJoin",
                        "outbox.send(node, own)",
                        "outbox.send(node, new Declaration(declared, List.of(), hasVoted))",
                        "still hears"),
                new Guard(
                        3,
                        "protocol.FoundingAgreement",
                        "joinsAutomatically ? new Notice.FoundingBlocked(reason) : ",
                        "",
                        "stops"));
    }

    @Tag("planted")
    @ParameterizedTest
    @MethodSource("guards")
    void theSearchFindsTheRemovalOfAGuard(Guard guard, @TempDir Path output) throws Exception {
        Class<?> target = Class.forName("io.paxos.internal." + guard.targetClass());
        String failure = new PlantedBug(target, guard.original(), guard.replacement())
                .failureOf(AutoJoinSimulationTest.class, "searchUntilAViolation", output, guard.firstSeed());
        assertTrue(failure.contains("-Djoins.seed=") && failure.contains(guard.symptom()), failure);
    }
}
