// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RejectionFenceTest {
    private final RejectionFence fence = new RejectionFence();

    @Test
    void rejectionBlocksAllLaterSequences() {
        fence.onForwarded(4);
        assertTrue(fence.block(5));
        assertFalse(fence.isBlocked(4));
        assertTrue(fence.isBlocked(5));
        assertTrue(fence.isBlocked(6));
    }

    @Test
    void rejectionReportsAnEarlierForward() {
        fence.onForwarded(5);
        fence.onForwarded(3);
        assertFalse(fence.block(5));
    }
}
