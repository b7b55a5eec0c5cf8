// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.TransactionReply.Status;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Healthy groups finish their work, whatever is full, held, failed or cut off. */
class ExchangeProgressTest {
    /**
     * An outbox is full at 4 messages, and has its hard limit at 8. A coordinator takes 8 transactions, or 4,000 bytes.
     */
    private static final ExchangeLimits SMALL = new ExchangeLimits(
            4, 4_000, 2, 16, 64 << 10, 8, 4, 4_000, 8, 4_000, 1_000, 2_000, 4_000, 2_000, 4, 64, 64_000, 16);

    private static final String LARGE = "x".repeat(1_500);

    private final ScriptedCluster cluster = new ScriptedCluster(6, SMALL);

    private int count(int group, String command) {
        return Collections.frequency(cluster.group(group).applied, command);
    }

    private void assertDrained() {
        assertEquals(0, cluster.outboxSizes().stream().mapToInt(size -> size).sum(), cluster.outboxSizes()::toString);
    }

    // ---- full outboxes ----

    @Test
    void twoFullOutboxesDrainOnceAllHostsKnowVersion2() {
        cluster.writesVersion1 = true;
        cluster.submit("100 sends 10 of 200 sends 5 of 100 note");
        cluster.submit("200 sends 10 of 100 sends 5 of 200 note");
        cluster.runFor(5);
        assertEquals(List.of(10, 10, 0, 0, 0, 0), cluster.outboxSizes());
        assertTrue(cluster.hasOnlyVersion1());

        cluster.writesVersion1 = false;
        cluster.runFor(10);

        assertDrained();
        assertEquals(50, count(1, "100 note"));
        assertEquals(50, count(2, "200 note"));
    }

    @Test
    void aLongerCycleDrainsWhoseOutboxesAreFullInBytesOrInCount() {
        cluster.submit("100 sends 6 of 200 " + LARGE);
        cluster.submit("200 sends 30 of 300 sends 2 of 100 note");
        cluster.submit("300 sends 7 of 100 " + LARGE);
        cluster.runFor(10);

        assertDrained();
        assertEquals(60, count(1, "100 note"));
    }

    @Test
    void refundsBetweenFullOutboxesArrive() {
        cluster.submit("100 sends 10 of 200 bad");
        cluster.submit("200 sends 10 of 100 bad");
        cluster.runFor(10);

        assertDrained();
        assertEquals(10, count(1, "100 refund"));
        assertEquals(10, count(2, "200 refund"));
    }

    @Test
    void outboxesInAChainBeforeAFailedGroupStayBounded() {
        cluster.fail(4);
        int accepted = 0;
        for (int i = 0; i < 100; i++) {
            accepted += cluster.submit("100 sends 1 of 200 sends 2 of 300 sends 2 of 400 note") ? 1 : 0;
            cluster.runFor(1);
        }
        assertEquals(List.of(4, 8, 12, 0, 0, 0), cluster.outboxSizes());

        cluster.recover(4);
        cluster.runFor(15);
        assertEquals(4 * accepted, count(4, "400 note"));
    }

    @Test
    void messagesToTheOwnGroupWaitWhileThoseToOthersAreAtTheHardLimit() {
        cluster.fail(2);
        cluster.submit("100 sends 100 of 100 sends 5 of 200 note");
        cluster.runFor(5);
        assertEquals(100 - 16 + 16 * 5, cluster.outboxSizes().get(0));

        cluster.recover(2);
        cluster.runFor(60);
        assertEquals(500, count(2, "200 note"));
    }

    @Test
    void aHeldChildWithAFullOutboxTakesTheMessagesThatItWaitsFor() {
        cluster.submit("100 sends 2 of 150 early");
        cluster.split(1, 7);
        cluster.submit("150 sends 20 of 150 late");
        cluster.runFor(5);

        assertDrained();
        assertEquals(20, count(7, "150 late"));
    }

    @Test
    void aHeldChildDoesNotBlockTheFullTargetOfItsParent() {
        cluster.submit("100 sends 2 of 200 early");
        cluster.split(1, 7);
        cluster.submit("200 sends 10 of 150 note");
        cluster.submit("150 sends 20 of 200 late");
        cluster.runFor(10);

        assertDrained();
    }

    // ---- splits ----

    @Test
    void aChildWaitsOnlyForTheTargetsOfItsParentsEarlierMessages() {
        cluster.fail(3);
        cluster.submit("100 sends 1 of 300 first");
        cluster.split(1, 7);
        cluster.submit("150 sends 1 of 310 second");
        cluster.submit("150 sends 1 of 200 note");
        cluster.submit("100 sends 1 of 150 note");
        cluster.runFor(5);
        assertEquals(1, count(2, "200 note"));
        assertEquals(1, count(7, "150 note"));

        cluster.fail(1);
        cluster.recover(3);
        cluster.runFor(10);
        assertEquals(List.of(), cluster.group(3).applied);

        cluster.recover(1);
        cluster.runFor(10);
        assertEquals(List.of("300 first", "310 second"), cluster.group(3).applied);
        assertFalse(cluster.group(7).tables.outbox().status().isHeld());
    }

    @Test
    void theChildOfAHeldChildWaitsOnlyForTheTargetsOfBothAncestors() {
        List.of(3, 4).forEach(cluster::fail);
        cluster.submit("100 sends 1 of 300 first");
        cluster.split(1, 7);
        cluster.submit("150 sends 1 of 400 first");
        cluster.split(7, 8);
        List.of(200, 300, 400).forEach(target -> cluster.submit("175 sends 1 of " + target + " second"));
        cluster.runFor(8);
        assertEquals(1, count(2, "200 second"));

        cluster.recover(4);
        cluster.runFor(10);
        assertEquals(List.of("400 first", "400 second"), cluster.group(4).applied);

        cluster.fail(1);
        cluster.recover(3);
        cluster.runFor(10);
        cluster.recover(1);
        cluster.runFor(10);
        assertEquals(List.of("300 first", "300 second"), cluster.group(3).applied);
        assertFalse(cluster.group(8).tables.outbox().status().isHeld());
    }

    // ---- the coordinator's table ----

    @Test
    void largeTransactionsForAFailedGroupLeaveSpaceForOthers() {
        cluster.fail(3);
        IntStream.range(0, 3).forEach(i -> cluster.begin(100 + i + " a", "300 " + LARGE));
        cluster.runFor(3);
        assertEquals(Status.OVERLOADED, cluster.begin("110 a", "300 " + LARGE));
        assertEquals(Status.PENDING, cluster.begin("111 a", "200 b"));

        cluster.runFor(5);
        assertEquals(1, count(2, "200 b"));
        assertTrue(cluster.group(1).tables.encodeSection().length < LARGE.length(), "aborts keep their commands");
    }

    @Test
    void severalFailedGroupsDoNotFillTheTable() {
        List<Integer> failed = List.of(3, 4, 5, 6);
        failed.forEach(cluster::fail);
        for (int i = 0; i < 6; i++) {
            failed.forEach(group -> cluster.begin(100 + group + " a", 100 * group + " b"));
            cluster.runFor(10);
        }

        assertEquals(Status.OVERLOADED, cluster.begin("110 a", "300 b"));
        assertEquals(Status.COMMITTED, cluster.begin("110 a"));
        IntStream.range(0, 4).forEach(i -> assertEquals(Status.PENDING, cluster.begin(120 + i + " a", 200 + i + " b")));
        failed.forEach(cluster::recover);
        cluster.runFor(15);
        assertFalse(cluster.group(1).tables.coordinator().hasOpenTransactions());
    }

    @Test
    void aGroupThatHasVotedIsNotChargedForTheWaitForAnother() {
        cluster.fail(3);
        IntStream.range(0, 4).forEach(i -> cluster.begin(100 + i + " a", 200 + i + " b", "300 c"));
        cluster.runFor(3);

        assertEquals(Status.PENDING, cluster.begin("110 a", "210 b"));
    }

    // ---- a leader that is cut off ----

    @Test
    void aFollowerEndsTheTransactionsAndMessagesOfALeaderThatIsCutOff() {
        cluster.leader.unreachable.add(2);
        cluster.begin("100 a", "200 b");
        cluster.submit("110 sends 1 of 210 note");
        cluster.runFor(3);
        assertEquals(
                List.of("200 b", "210 note"),
                cluster.group(2).applied.stream().sorted().toList());
        assertEquals(List.of(), cluster.group(2).tables.locks().all());

        cluster.begin("100 a", "200 b");
        cluster.runFor(1);
        assertEquals(2, count(2, "200 b"));
    }

    @Test
    void aFollowerWithAnOldReleaseTakesOverNoMessage() {
        cluster.follower.isOutdated = true;
        cluster.leader.unreachable.add(2);
        cluster.begin("100 a", "200 b");
        cluster.submit("110 sends 1 of 210 note");
        cluster.runFor(3);

        assertEquals(List.of("200 b"), cluster.group(2).applied);
    }

    @Test
    void aFollowerServesOnlyTheOverdueTarget() {
        cluster.fail(3);
        cluster.submit("100 sends 1 of 300 note");
        cluster.runFor(3);
        cluster.follower.unreachable.add(2);
        int before = cluster.follower.submissions;
        cluster.submit("100 sends 1 of 200 note");
        cluster.begin("100 a", "200 b");
        cluster.runFor(3);

        assertEquals(before, cluster.follower.submissions);
    }

    @Test
    void theLeadersFinishAllWorkInVersion1() {
        cluster.writesVersion1 = true;
        cluster.submit("100 sends 20 of 200 note");
        cluster.split(1, 7);
        IntStream.range(0, 4).forEach(i -> cluster.begin(300 + i + " a", 200 + i + " " + LARGE));
        cluster.runFor(10);

        assertDrained();
        assertEquals(0, cluster.follower.submissions);
        assertTrue(cluster.hasOnlyVersion1());
    }

    @Test
    void noGroupIsUpgradedWhileTheHostsWriteVersion1() {
        cluster.writesVersion1 = true;
        cluster.fail(3);
        cluster.submit("100 sends 1 of 300 note");
        cluster.split(1, 7);
        IntStream.range(0, 3).forEach(i -> cluster.begin(200 + i + " a", "300 " + LARGE));
        cluster.runFor(20);

        assertTrue(cluster.hasOnlyVersion1());
        assertEquals(Status.OVERLOADED, cluster.begin("210 a"));
    }
}
