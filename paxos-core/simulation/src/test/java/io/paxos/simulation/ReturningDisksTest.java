// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.build.PlantedBug;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.fault.ReturningDisks;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Searches runs with {@link ReturningDisks}. Select seeds with {@code -Ddisks.first=N -Ddisks.seeds=N}. */
@Tag("simulation")
class ReturningDisksTest {
    private static final int PLANTED_SEEDS_MAX = 500;

    /** Short runs with the faults after which a node must keep its vote. */
    private static final SimulationOptions OPTIONS = SimulationOptions.DEFAULT
            .withNodes(3, 5)
            .withLoad(20, 1_000)
            .withFaults(Stream.of(
                            FaultClass.KILLS,
                            FaultClass.POWER_LOSS,
                            FaultClass.POWER_LOSS_OF_ALL,
                            FaultClass.PAUSES,
                            FaultClass.PARTITIONS,
                            FaultClass.FORCE_FAILS,
                            FaultClass.WRITE_FAILS,
                            FaultClass.READ_FAILS,
                            FaultClass.DISK_FULL,
                            FaultClass.SNAPSHOTS,
                            FaultClass.WITNESS)
                    .reduce(FaultPlan.none(), FaultPlan::withDrawn, (_, later) -> later));

    @Test
    void noAcknowledgedWriteIsLostAndNoHonestNodeIsRefused() {
        Set<ReturningDisks.Case> played =
                search(Long.getLong("disks.first", 1), Integer.getInteger("disks.seeds", Effort.of(100, 10_000)));

        assertEquals(EnumSet.allOf(ReturningDisks.Case.class), played);
    }

    private static Set<ReturningDisks.Case> search(long first, int seeds) {
        Set<ReturningDisks.Case> played = EnumSet.noneOf(ReturningDisks.Case.class);
        var simulation = TestRuns.ofKind("plain", OPTIONS).withScene(new ReturningDisks(played::add));
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                simulation.run(seed).assertGood();
            } catch (AssertionError violation) {
                throw new AssertionError("-Ddisks.first=" + seed + ": " + violation.getMessage(), violation);
            }
        }
        return played;
    }

    /** {@link PlantedBug} calls this with the changed class. */
    void searchUntilAViolation(long firstSeed) {
        search(firstSeed, PLANTED_SEEDS_MAX);
    }

    /** @param firstSeed begins the search. It is the seed that has found the bug, but a later one may do so too */
    record Guard(long firstSeed, String targetClass, String original, String replacement) {}

    static Stream<Guard> guards() {
        String ledger = "transport.AgeLedger";
        String agreement = "protocol.FoundingAgreement";
        return Stream.of(
                new Guard(2, ledger, "seen == null || durable.mayHaveHad(seen)", "true"),
                new Guard(
                        2, ledger, "stored.sightings().forEach(each -> sightings.put(each.peer().node(), each));", ""),
                new Guard(1, "transport.StoredAges", "encode());\n        directory.force();", "encode());"),
                new Guard(2, "transport.StoredAges", " && last.step() >= age.step()", ""),
                new Guard(
                        2,
                        "transport.StoredAges",
                        "last.process() == age.process() && last.step() >= age.step()",
                        "true"),
                new Guard(1, agreement, " || !isPermitted", ""),
                new Guard(22, agreement, "survivor = from;", ""),
                new Guard(1, "node.work.PermitWatch", "permit.revoke();", ""));
    }

    @Tag("planted")
    @ParameterizedTest
    @MethodSource("guards")
    void theSearchFindsTheRemovalOfAGuard(Guard guard, @TempDir Path output) throws Exception {
        Class<?> target = Class.forName("io.paxos.internal." + guard.targetClass());
        String failure = new PlantedBug(target, guard.original(), guard.replacement())
                .failureOf(ReturningDisksTest.class, "searchUntilAViolation", output, guard.firstSeed());

        assertTrue(failure.contains("-Ddisks.first="), failure);
    }
}
