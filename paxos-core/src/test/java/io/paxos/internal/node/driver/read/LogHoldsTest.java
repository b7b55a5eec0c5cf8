// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.HoldName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LogHoldsTest {

    private static final HoldName NAME = new HoldName("a");

    private final List<String> events = new ArrayList<>();
    private final LogHolds holds = new LogHolds(content -> events.add("write " + content));

    private void put(long slot) {
        holds.put(NAME, slot, failure -> events.add(slot + (failure == null ? " done" : " " + failure)));
    }

    @Test
    void aNewHoldAndALowerSlotAreStoredFirstAndAnAdvanceAtTheNextFlush() {
        put(5);
        holds.onStored(null);
        put(9);
        holds.flush();
        put(7);
        holds.onStored(null);
        holds.onStored(null);
        holds.flush();

        assertEquals(List.of("write {a=5}", "5 done", "9 done", "write {a=9}", "write {a=7}", "7 done"), events);
    }

    @Test
    void aHoldThatFollowsItsReleaseIsStoredAgain() {
        holds.restore(new TreeMap<>(Map.of(NAME, 5L)));
        holds.remove(NAME, failure -> events.add("released"));
        put(5);
        holds.onStored(null);
        holds.onStored(null);

        assertEquals(List.of("write {}", "released", "write {a=5}", "5 done"), events);
    }

    @Test
    void aFailedWriteIsRepeatedBeforeAnyHoldCompletes() {
        put(5);
        holds.onStored("disk full");
        put(6);
        holds.onStored(null);

        assertEquals(List.of("write {a=5}", "5 disk full", "write {a=6}", "6 done"), events);
    }

    @Test
    void atTheLimitOnlyKnownNamesFit() {
        for (int i = 0; i < LogHolds.HOLDS_MAX; i++) {
            assertTrue(holds.hasCapacityFor(new HoldName("r" + i)));
            holds.put(new HoldName("r" + i), 1, failure -> {});
        }

        assertFalse(holds.hasCapacityFor(NAME));
        assertTrue(holds.hasCapacityFor(new HoldName("r0")));
    }
}
