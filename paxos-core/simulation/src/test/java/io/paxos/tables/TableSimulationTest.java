// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.build.PlantedBug;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the production batching and state of tables in the simulator. Replay a seed with {@code -Dtables.seed=N}.
 * Run a part of a long search with {@code -Dtables.firstSeed=N -Dtables.seeds=COUNT}.
 */
@Tag("simulation")
class TableSimulationTest {
    private static final TableSeeds SEEDS = new TableSeeds("tables.seed", TableRun::new);
    private static final int PLANTED_SEEDS_MAX = 300;

    @Test
    void theHistoriesAreStrictlySerializableUnderAllFaults() {
        int seeds = Integer.getInteger("tables.seeds", Effort.of(60, 10_000));
        Long only = Long.getLong("tables.seed");
        Map<String, Integer> ends =
                only == null ? SEEDS.search(Long.getLong("tables.firstSeed", 1), seeds) : SEEDS.search(only, 1);
        if (only == null) {
            assertTrue(ends.get("ANSWERED") > 100 * seeds, ends::toString);
            assertTrue(ends.keySet().containsAll(List.of("Unknown", "TimedOut", "Refused", "Full")), ends::toString);
            assertTrue(ends.get("Item") > 10 * seeds && ends.get("Redelivered") > seeds, ends::toString);
            assertTrue(20 * ends.getOrDefault("StalledLog", 0) < ends.get("CalmLog"), ends::toString);
        }
    }

    /** {@link PlantedBug} calls this with the changed class. */
    void searchUntilAViolation(long firstSeed) {
        SEEDS.searchForPlantedBug(firstSeed, PLANTED_SEEDS_MAX);
    }

    /** @param firstSeed begins the search. It is the seed that has found the bug, but a later one may do so too */
    record Trap(String name, long firstSeed, String targetClass, String original, String replacement) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Trap> traps() {
        return Effort.sampleOf(List.of(
                new Trap(
                        "a request gives way within its retention",
                        16,
                        "state.CompactRequests",
                        "ByteBuffer.wrap(stored).getLong() <= nowMillis",
                        "true"),
                new Trap(
                        "an update with withheld writes counts as committed",
                        9,
                        "batch.UpdateBatcher",
                        "call.unfitWrites = attempt.withheldWrites;",
                        "call.unfitWrites = null;"),
                new Trap(
                        "a worker removes the item that has replaced its own",
                        1,
                        "queue.QueueRows",
                        " || !present.serial().equals(handled.serial())",
                        ""),
                new Trap(
                        "a worker that has lost its item still changes it",
                        1,
                        "queue.QueueRows",
                        "if (ownLease(update, claimed) == null) {",
                        "if (false) {"),
                new Trap(
                        "a claim stores no lease",
                        1,
                        "queue.QueueRows",
                        "update.put(keys.leaseKeyOf(place), own.encode());",
                        ""),
                new Trap("a replaced item keeps its place", 1, "queue.QueueRows", "cancel(update, item.id());", ""),
                new Trap(
                        "an item that has failed is dropped",
                        1,
                        "queue.QueueRows",
                        "put(update, moved, claimed.lease().attempts());",
                        ""),
                new Trap(
                        "a renewal changes nothing", 23, "queue.QueueRows", "lease.renewals() + 1", "lease.renewals()"),
                new Trap(
                        "a timer fires early", 1, "queue.ItemChooser", "&& item.place.micros() <= now.dayMicros()", ""),
                new Trap(
                        "the lease of a dead worker never expires",
                        1,
                        "queue.ItemChooser",
                        "1_000L * item.lease.millis()",
                        "1_000_000_000L * item.lease.millis()"),
                new Trap(
                        "an item that has not begun counts as handled",
                        1,
                        "queue.QueueDispatcher",
                        "ReportKind.NOT_BEGUN",
                        "ReportKind.SUCCEEDED"),
                new Trap(
                        "a result without writes is not validated",
                        1,
                        "state.BatchValidator",
                        "UpdateVerdict verdict = decide(update);",
                        "UpdateVerdict verdict = update.hasEffect() ? decide(update) : UpdateVerdict.COMMITTED;"),
                new Trap(
                        "a changed row counts as unchanged",
                        1,
                        "state.BatchValidator",
                        "stored != null && RowStore.versionOf(stored) <= batch.version()",
                        "stored != null"),
                new Trap(
                        "an update commits on the write of one that has lost",
                        3,
                        "state.BatchValidator",
                        "return hasCommitted(read.source());",
                        "return true;"),
                new Trap(
                        "a scan commits on the deletion of an update that has lost",
                        4,
                        "state.BatchValidator",
                        "allMatch(this::hasCommitted)",
                        "allMatch(source -> true)"),
                new Trap("a scan misses a deletion", 3, "state.BatchValidator", " && left[0] == 0", ""),
                new Trap(
                        "a scan misses a changed row",
                        1,
                        "state.BatchValidator",
                        " && (version <= batch.version() || version > versionBefore)",
                        ""),
                new Trap(
                        "the absence of a request is no read",
                        1,
                        "state.BatchValidator",
                        "return stored == null && ",
                        "return (stored == null || RowKeys.isRequest(read.key())) && "),
                new Trap(
                        "the absence of a request comes back",
                        4,
                        "state.BatchValidator",
                        "state.expiredVersion > batch.version()",
                        "false"),
                new Trap(
                        "a replica decides by a quota of its own",
                        1,
                        "state.TableState",
                        "state.budgets = new MemberBudgets(Collections.unmodifiableSortedMap("
                                + "SnapshotFields.readByNode(in)));",
                        "SnapshotFields.readByNode(in);"),
                new Trap(
                        "an update that has lost emits its events",
                        1,
                        "state.TableState",
                        "update.events().forEach(entry::emit);",
                        "} if (true) { update.events().forEach(entry::emit);"),
                new Trap(
                        "the retention does not begin with the command",
                        1,
                        "state.TableState",
                        "nowMillis + batch.sender().retentionMillis()",
                        "batch.sender().retentionMillis()"),
                new Trap(
                        "an unknown outcome counts as a loss",
                        1,
                        "batch.UpdateBatcher",
                        "batch.token = unknown.token().get();",
                        "batch.calls.forEach(calls::defer); forget(batch);"),
                new Trap(
                        "a lost result counts as a loss",
                        1,
                        "batch.UpdateBatcher",
                        "if (call.mayTakeEffect()) {",
                        "if (false) {"),
                new Trap(
                        "a sent update times out without effect",
                        2,
                        "batch.LiveCalls",
                        "end(call, call.mayTakeEffect() ?",
                        "end(call, false ?"),
                new Trap(
                        "an exception keeps its writes",
                        1,
                        "batch.UpdateAttempt",
                        "hasReturned ? new ArrayList<>(writes.values()) : List.of()",
                        "new ArrayList<>(writes.values())"),
                new Trap(
                        "a slow function keeps what it has seen of its batch",
                        33,
                        "batch.UpdateAttempt",
                        "if (seesOwnBatch) {",
                        "reads.values().removeIf(read -> read.source() >= 0); if (false) {")));
    }

    @Tag("planted")
    @ParameterizedTest
    @MethodSource("traps")
    void theSimulationFindsAPlantedBug(Trap trap, @TempDir Path output) throws Exception {
        Class<?> target = Class.forName("io.paxos.internal.tables." + trap.targetClass());
        String failure = new PlantedBug(target, trap.original(), trap.replacement())
                .failureOf(TableSimulationTest.class, "searchUntilAViolation", output, trap.firstSeed());
        assertTrue(failure.contains("-Dtables.seed="), failure);
    }
}
