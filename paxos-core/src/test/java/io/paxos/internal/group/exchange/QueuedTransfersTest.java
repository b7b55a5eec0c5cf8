// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.ExchangeCommand.Advance;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Transfers in version 2, with their couriers. */
final class QueuedTransfersTest {

    private final ScriptedCluster cluster = new ScriptedCluster(3, ExchangeLimits.STANDARD);

    QueuedTransfersTest() {
        cluster.delegates = true;
    }

    private List<Long> committedAndAborted(int group) {
        ExchangeStatus.Transactions counts =
                cluster.group(group).tables.coordinator().status();
        return List.of(counts.committedCount(), counts.abortedCount());
    }

    @Test
    void aTransferTakesOneSlotInItsLastGroup() {
        cluster.begin("100 a", "200 b");
        cluster.runFor(1);

        assertEquals(
                List.of(Requests.class, Replies.class, Requests.class),
                cluster.logged.stream().map(Object::getClass).toList());
        assertEquals(2, cluster.group(2).slot);
        assertEquals(List.of(1L, 0L), committedAndAborted(1));
    }

    @Test
    void transfersAmongThreeHotKeysAllCommitAtTheirFirstAttempt() {
        for (int i = 0; i < 10; i++) {
            cluster.begin("100 a", "200 a");
            cluster.begin("200 b", "300 b");
            cluster.begin("100 c", "300 c");
        }
        cluster.runFor(2);

        assertEquals(List.of(20L, 0L), committedAndAborted(1));
        assertEquals(List.of(10L, 0L), committedAndAborted(2));
    }

    @Test
    void manyPayersOfOneAccountShareOneSlotOfItsGroup() {
        for (int payer = 100; payer < 200; payer++) {
            cluster.begin(payer + " pays", "200 receives");
        }
        cluster.runFor(1);

        assertEquals(List.of(100L, 0L), committedAndAborted(1));
        assertEquals(2, cluster.group(2).slot);
    }

    @Test
    void onlyTheFirstLockWaitsForADecidingGroupThatIsDown() {
        cluster.fail(3);
        cluster.begin("200 stays", "300 a");
        cluster.begin("200 waits", "300 b");
        cluster.begin("100 c", "200 waits");
        cluster.runFor(20);
        assertEquals(List.of(0L, 1L), committedAndAborted(1));
        assertEquals(List.of(0L, 1L), committedAndAborted(2));
        assertTrue(cluster.submit("100 command"));
        assertFalse(cluster.submit("200 command"));

        cluster.recover(3);
        cluster.runFor(10);

        assertTrue(cluster.submit("200 command"));
        assertEquals(List.of(), cluster.group(3).applied);
    }

    @Test
    void anIdleGroupGetsOneSlotWhenAWaitIsDue() {
        cluster.fail(2);
        cluster.begin("100 stays", "200 a");
        cluster.begin("100 waits", "300 b");
        cluster.runFor(2);
        assertEquals(List.of(), cluster.logged);

        cluster.runFor(1);

        assertEquals(List.of(new Advance()), cluster.logged);
        assertEquals(List.of(0L, 1L), committedAndAborted(1));
    }

    @Test
    void aCourierOfUpgradedTablesUsesVersion2WhateverItsHostKnows() {
        cluster.writesVersion1 = true;

        cluster.begin("100 a", "200 b");
        cluster.runFor(1);

        assertTrue(cluster.group(2).tables.isUpgraded());
        assertEquals(List.of(1L, 0L), committedAndAborted(1));
    }
}
