// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.build.PlantedBug;
import io.paxos.tables.TableSimulationTest.Trap;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets {@link SimulatedClient}s make half of the calls in the simulated runs of tables. Run a part of a long search,
 * or replay a seed, with {@code -Dremote.firstSeed=N -Dremote.seeds=COUNT}.
 */
@Tag("simulation")
class RemoteSimulationTest {
    /** An even seed has no queue. */
    private static final TableSeeds SEEDS =
            new TableSeeds("remote.firstSeed", seed -> new TableRun(2 * seed).withRemoteCallers());

    private static final int PLANTED_SEEDS_MAX = 300;

    @Test
    void remoteCallersAreStrictlySerializableAndEachFunctionSeesOneState() {
        int seeds = Integer.getInteger("remote.seeds", Effort.of(40, 10_000));

        Map<String, Integer> ends = SEEDS.search(Long.getLong("remote.firstSeed", 1), seeds);

        if (seeds >= 40) {
            assertTrue(ends.get("RemoteReturned") > 20 * seeds, ends::toString);
            List<String> rare = List.of("RemoteCrash", "LostCapture", "RemoteUnknown", "RemoteTimedOut", "RemoteFull");
            assertTrue(ends.keySet().containsAll(rare), ends::toString);
        }
    }

    /** {@link PlantedBug} calls this with the changed class. */
    void searchUntilAViolation(long firstSeed) {
        SEEDS.searchForPlantedBug(firstSeed, PLANTED_SEEDS_MAX);
    }

    static Stream<Trap> traps() {
        return Stream.of(
                new Trap(
                        "a late copy of the first query changes the state of a function",
                        12,
                        "runtime.TableQueries",
                        "(!opens && state.version() != query.version())",
                        "false"),
                new Trap(
                        "another member answers from its present state",
                        7,
                        "runtime.TableQueries",
                        "query.version() == TableQuery.ReadRows.OPENS;",
                        "query.version() == TableQuery.ReadRows.OPENS || !captures.containsKey(query.capture());"),
                new Trap(
                        "a remote update with an unknown outcome runs again",
                        1,
                        "batch.RemoteUpdate",
                        "} else if (call.mayTakeEffect()) {",
                        "} else if (false) {"),
                new Trap(
                        "a sent remote update times out without effect",
                        1,
                        "batch.RemoteUpdate",
                        "call.stage = UpdateCall.Stage.SENT;",
                        ""));
    }

    @Tag("planted")
    @ParameterizedTest
    @MethodSource("traps")
    void theSimulationFindsAPlantedBug(Trap trap, @TempDir Path output) throws Exception {
        Class<?> target = Class.forName("io.paxos.internal.tables." + trap.targetClass());
        String failure = new PlantedBug(target, trap.original(), trap.replacement())
                .failureOf(RemoteSimulationTest.class, "searchUntilAViolation", output, trap.firstSeed());
        assertTrue(failure.contains("-Dremote.firstSeed="), failure);
    }
}
