// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask.Flush.Copy;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreCopiesTest {
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final SnapshotId COPY = new SnapshotId(50, 9_000, 1);

    private final List<String> sent = new ArrayList<>();
    private final StoreCopies copies = new StoreCopies(
            (to, message) -> sent.add(to + " "
                    + (message instanceof Message.SnapshotPiece piece
                            ? piece.id().slot()
                            : "pending")),
            100,
            10_000);

    private void order(NodeId from, long nonce, long slot, long nowMillis) {
        copies.onOrder(from, new Message.SnapshotOrder(nonce, slot), true, nowMillis);
    }

    @Test
    void repeatedOrderCausesOneCopyAndANewOrderAnother() {
        order(N2, 1, 40, 0);
        copies.onFlushBegun(copies.wanted(), 0);
        order(N2, 1, 40, 100);
        copies.onFlushEnded(COPY, 150);
        order(N2, 1, 40, 200);
        assertEquals(List.of("n2 pending", "n2 pending", "n2 50", "n2 50"), sent);
        assertEquals(Copy.NONE, copies.wanted());

        order(N2, 2, 40, 300);
        assertEquals(Copy.ORDERED, copies.wanted());
    }

    @Test
    void orderForALaterSlotWaitsForTheNextCopy() {
        order(N2, 1, 40, 0);
        copies.onFlushBegun(Copy.ORDERED, 0);
        order(N3, 1, 51, 0);
        copies.onFlushEnded(COPY, 150);
        assertEquals(List.of("n2 pending", "n3 pending", "n2 50"), sent);
        assertEquals(51, copies.orderedSlot());
    }

    @Test
    void flushWithoutACopyAnswersNoOrder() {
        copies.onFlushBegun(Copy.NONE, 0);
        order(N2, 1, 40, 0);
        copies.onFlushEnded(SnapshotId.NONE, 10);
        assertEquals(List.of("n2 pending"), sent);
    }

    @Test
    void failedCopyIsNotRepeatedAtOnce() {
        order(N2, 1, 40, 0);
        copies.onFlushBegun(Copy.ORDERED, 0);
        copies.onFlushEnded(SnapshotId.NONE, 1_000);
        order(N2, 2, 40, 4_999);
        order(N2, 3, 40, 5_000);
        assertEquals(List.of("n2 pending", "n2 0", "n2 0", "n2 pending"), sent);
    }

    @Test
    void requestJoinsARequestedCopyButNotAnOrderedOne() {
        copies.onFlushBegun(Copy.REQUESTED, 0);
        copies.request();
        assertEquals(Copy.NONE, copies.wanted());
        copies.onFlushBegun(Copy.ORDERED, 0);
        copies.request();
        assertEquals(Copy.REQUESTED, copies.wanted());
    }

    @Test
    void copiesExpireAfterTheirLastUse() {
        copies.onUsed(5_000);
        assertFalse(copies.pollExpiry(14_999));
        assertTrue(copies.pollExpiry(15_000));
        assertFalse(copies.pollExpiry(15_001));
    }

    @Test
    void aNearlyFullVolumeShortensTheTimeForWhichCopiesStay() {
        var kept = new StoreCopies((to, message) -> {}, 1_000, 600_000);
        kept.onUsed(0);
        kept.expireSoon(1_000);
        kept.expireSoon(2_000);
        assertFalse(kept.pollExpiry(30_999));
        assertTrue(kept.pollExpiry(31_000));
    }
}
