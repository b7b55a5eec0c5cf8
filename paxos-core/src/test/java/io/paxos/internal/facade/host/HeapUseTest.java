// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.MemoryUsage;
import org.junit.jupiter.api.Test;

class HeapUseTest {

    private static boolean isExhausted(long presentBytes, long collectedBytes, long poolBytes) {
        return HeapUse.isExhausted(
                new MemoryUsage(0, presentBytes, poolBytes, poolBytes),
                new MemoryUsage(0, collectedBytes, poolBytes, poolBytes),
                1_500);
    }

    @Test
    void aFullOldGenerationCountsOnlyIfACollectionHasConfirmedIt() {
        assertFalse(isExhausted(990, 100, 1_000));
        assertTrue(isExhausted(810, 710, 1_000));
        assertFalse(isExhausted(790, 790, 1_000));
    }

    @Test
    void oldObjectsThatNearlyFillTheHeapNeedNoCollection() {
        assertFalse(isExhausted(1_270, 0, 1_500));
        assertTrue(isExhausted(1_280, 0, 1_500));
    }
}
