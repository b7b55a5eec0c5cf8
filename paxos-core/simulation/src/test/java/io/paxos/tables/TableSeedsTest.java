// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class TableSeedsTest {
    @Test
    void aSearchEqualsTheSumOfItsParts() {
        var seeds = new TableSeeds("seed", seed -> new TableRun(seed).withIndexes());
        Map<String, Integer> parts = new TreeMap<>(seeds.search(4, 1));
        seeds.search(5, 1).forEach((end, count) -> parts.merge(end, count, Integer::sum));

        assertTrue(parts.get("ANSWERED") > 0, parts::toString);
        assertEquals(parts, seeds.search(4, 2));
    }

    @Test
    void aFailureNamesTheLowestSeed() {
        var seeds = new TableSeeds("seed", seed -> {
            throw new IllegalStateException("broken");
        });

        assertEquals(
                "-Dseed=7: broken",
                assertThrows(AssertionError.class, () -> seeds.search(7, 100)).getMessage());
    }
}
