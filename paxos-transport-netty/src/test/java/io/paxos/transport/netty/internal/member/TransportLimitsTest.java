// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TransportLimitsTest {
    private static final int MIB = 1 << 20;

    @Test
    void theDefaultBudgetFollowsLargeFramesAsFarAsTheHeapAllows() {
        TransportLimits limits = TransportLimits.DEFAULT;
        assertEquals(16 * MIB, limits.budgetBytesAfter(4 * MIB, 1_024 * MIB));
        assertEquals(80 * MIB, limits.budgetBytesAfter(5 * MIB, 1_024 * MIB));
        assertEquals(128 * MIB, limits.budgetBytesAfter(16 * MIB, 1_024 * MIB));
        assertEquals(32 * MIB + (128 << 10), limits.budgetBytesAfter(16 * MIB, 160 * MIB));
    }

    @Test
    void anExplicitBudgetStays() {
        var limits = new TransportLimits(4 * MIB, 5 * MIB, false, MIB, MIB, 2, 1, 1_000, 3_000, 1_000, 10, 100);
        assertEquals(5 * MIB, limits.budgetBytesAfter(16 * MIB, 1_024 * MIB));
    }
}
