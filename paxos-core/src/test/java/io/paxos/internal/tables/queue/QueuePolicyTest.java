// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class QueuePolicyTest {
    private static boolean givesUp(int attemptsMax, int attempts) {
        return new QueuePolicy(1_000, attemptsMax, 1, 1).givesUpAfter(new ItemLease(attempts, 7, 0, 1_000));
    }

    @Test
    void aLostLeaseSetsAnItemAsideOnlyFromTheThirdAttemptOn() {
        assertFalse(givesUp(1, 2));
        assertTrue(givesUp(1, 3));
    }

    @Test
    void aHigherNumberOfAttemptsAlsoHoldsForLostLeases() {
        assertFalse(givesUp(5, 4));
        assertTrue(givesUp(5, 5));
    }
}
