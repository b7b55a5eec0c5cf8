// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.build.PlantedBug;
import io.paxos.tables.TableSimulationTest.Trap;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Adds an {@link IndexRun} to the simulated runs of tables. Replay a seed with {@code -Dindexes.seed=N}.
 * Run a part of a long search with {@code -Dindexes.firstSeed=N -Dindexes.seeds=COUNT}.
 */
@Tag("simulation")
class IndexSimulationTest {
    private static final TableSeeds SEEDS = new TableSeeds("indexes.seed", seed -> new TableRun(seed).withIndexes());
    private static final int PLANTED_SEEDS_MAX = 200;

    @Test
    void eachIndexEqualsItsTableAndEachMigrationRunsOnceUnderAllFaults() {
        int seeds = Integer.getInteger("indexes.seeds", Effort.of(30, 10_000));
        Long only = Long.getLong("indexes.seed");
        Map<String, Integer> ends =
                only == null ? SEEDS.search(Long.getLong("indexes.firstSeed", 1), seeds) : SEEDS.search(only, 1);
        if (only == null) {
            assertTrue(ends.get("Settled") > seeds / 3 && ends.get("IndexedState") > 10 * seeds, ends::toString);
            assertTrue(ends.keySet().containsAll(List.of("DUPLICATE", "INCOMPATIBLE", "NOT_READY")), ends::toString);
        }
    }

    /** {@link PlantedBug} calls this with the changed class. */
    void searchUntilAViolation(long firstSeed) {
        SEEDS.searchForPlantedBug(firstSeed, PLANTED_SEEDS_MAX);
    }

    static List<Trap> traps() {
        return Effort.sampleOf(List.of(
                new Trap(
                        "a change of the catalog does not conflict with writes in flight",
                        27,
                        "internal.tables.state.CatalogGuard",
                        "state.catalogVersionMax <= captureVersion",
                        "true"),
                new Trap(
                        "a unique value is no read of an absence",
                        24,
                        "internal.tables.state.BatchValidator",
                        "int[] left = {scan.count()};",
                        "if (scan.count() == 0 && scan.span().from()[0] == 5) return true;"
                                + " int[] left = {scan.count()};"),
                new Trap(
                        "a build without the declaration does not maintain the index",
                        1,
                        "tables.OpenTable",
                        "new IndexedRows(update, fit.stored, this)",
                        "new IndexedRows(update, table.indexes.isEmpty() ? Catalog.empty(\"\") : fit.stored, this)"),
                new Trap(
                        "a build without the declaration drops the index",
                        2,
                        "tables.TableFit",
                        "keyed : fields.catalog();",
                        "keyed : fields.catalog()"
                                + ".withState(_ -> table.indexes.isEmpty(), StoredIndex.State.DROPPING);"),
                new Trap(
                        "writers do not maintain an index that is being built",
                        5,
                        "internal.tables.catalog.IndexedRows",
                        "if (!index.isMaintained()) {",
                        "if (index.state() != StoredIndex.State.READY) {"),
                new Trap(
                        "a scan uses an index that is being built",
                        7,
                        "tables.OpenTable",
                        "if (fit.isReady(index)) {",
                        "if (fit.storedOf(index).isPresent()) {"),
                new Trap(
                        "duplicates do not stop the building of a unique index",
                        68,
                        "internal.tables.catalog.IndexedRows",
                        "insertion(index, key, requireValues(index, key, findMembers(value)))",
                        "insertion(index, key,"
                                + " new Values(requireValues(index, key, findMembers(value)).bytes(), true))"),
                new Trap(
                        "a dropped index leaves its entries",
                        1,
                        "internal.tables.catalog.CatalogChanges",
                        "!deleteSome(update, CatalogKeys.entriesOf(prefix, index.id()), rowsMax)",
                        "true"),
                new Trap(
                        "a page repeats the last row of the page before it",
                        2,
                        "internal.tables.catalog.RowPages",
                        "rest = rest.after(",
                        "rest = rest.atLeast("),
                new Trap(
                        "a finished migration runs again",
                        2,
                        "internal.tables.catalog.RowPages",
                        "update.put(progressKey, FINISHED.clone());",
                        "update.put(progressKey, null);"),
                new Trap(
                        "old code reads a converted field",
                        18,
                        "internal.tables.catalog.SchemaFit",
                        "reader = _ -> refuse(\"newer code has converted the field \" + path + \"; run that code\");",
                        "")));
    }

    @Tag("planted")
    @ParameterizedTest
    @MethodSource("traps")
    void theSimulationFindsAPlantedBug(Trap trap, @TempDir Path output) throws Exception {
        String failure = new PlantedBug(
                        Class.forName("io.paxos." + trap.targetClass()), trap.original(), trap.replacement())
                .failureOf(IndexSimulationTest.class, "searchUntilAViolation", output, trap.firstSeed());
        assertTrue(failure.contains("-Dindexes.seed="), failure);
    }
}
