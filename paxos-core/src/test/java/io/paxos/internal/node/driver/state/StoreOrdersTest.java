// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a node with a store orders a copy. */
class StoreOrdersTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final long TIMEOUT_MILLIS = 100;
    private static final SnapshotId COPY = new SnapshotId(30, 10_000, 77);

    private final List<String> sent = new ArrayList<>();
    private final List<NodeId> probed = new ArrayList<>();
    private final List<Long> nonces = new ArrayList<>();
    private final AskedOfSnapshots ports = new AskedOfSnapshots();
    private final SnapshotFetch fetch =
            new SnapshotFetch(SnapshotOptions.DEFAULT, TIMEOUT_MILLIS, ports, this::send, 1);

    private void send(NodeId to, Message message) {
        if (message.equals(SnapshotFetch.PROBE)) {
            probed.add(to);
            return;
        }
        sent.add(to + (message instanceof SnapshotOrder order ? " order " + order.slot() : " request"));
        nonces.add(message instanceof SnapshotOrder order ? order.nonce() : ((SnapshotRequest) message).nonce());
    }

    StoreOrdersTest() {
        fetch.members(List.of(N1, N2));
        fetch.orderSnapshots();
    }

    @Test
    void orderIsRepeatedWithItsNonceWhileTheSourcePacks() {
        fetch.onSnapshotNeeded(N1, 25, 3, 0);
        for (long now = 50; now <= 10 * TIMEOUT_MILLIS; now += 50) {
            fetch.onPending(N1, nonces.get(0), now);
            fetch.onTime(now);
        }
        assertEquals(11, sent.size());
        assertEquals(List.of("n1 order 25"), sent.stream().distinct().toList());
        assertEquals(1, nonces.stream().distinct().count());
    }

    @Test
    void nextMemberIsAskedAfterOneTimeoutWithoutAConfirmationOfThisOrder() {
        fetch.onSnapshotNeeded(N1, 25, 3, 0);
        fetch.onPending(N1, nonces.get(0) + 1, 1);
        fetch.onPending(N2, nonces.get(0), 1);
        fetch.onTime(TIMEOUT_MILLIS);
        assertEquals(List.of("n1 order 25", "n2 order 25"), sent);
    }

    @Test
    void memberThatHasNotAnsweredTheSearchForTheLogIsSkipped() {
        fetch.skip(List.of(N1));
        fetch.onSnapshotNeeded(NodeId.NONE, 25, 3, 0);
        assertEquals(List.of("n2 order 25"), sent);
    }

    @Test
    void memberThatReportsItsTrimmedLogIsAskedBeforeSilentOnes() {
        NodeId alive = new NodeId(4);
        fetch.members(List.of(N1, N2, new NodeId(3), alive));
        fetch.onSnapshotNeeded(N1, 25, 3, 0);
        fetch.onTime(TIMEOUT_MILLIS / 2);
        fetch.onSnapshotNeeded(alive, 25, 3, TIMEOUT_MILLIS - 1);
        fetch.onTime(TIMEOUT_MILLIS);
        assertEquals(List.of("n1 order 25", "n4 order 25"), sent);
    }

    @Test
    void sourceThatHasConfirmedGetsFourTimeouts() {
        fetch.onSnapshotNeeded(N1, 25, 3, 0);
        fetch.onPending(N1, nonces.get(0), 0);
        for (long now = TIMEOUT_MILLIS; now <= 4 * TIMEOUT_MILLIS; now += TIMEOUT_MILLIS) {
            fetch.onTime(now);
        }
        assertEquals(List.of("n1 order 25", "n1 order 25", "n1 order 25", "n1 order 25", "n2 order 25"), sent);
    }

    @Test
    void confirmationPostponesTheProbesToTheLastTimeout() {
        fetch.onSnapshotNeeded(N1, 25, 3, 0);
        fetch.onPending(N1, nonces.get(0), 0);
        fetch.onTime(3 * TIMEOUT_MILLIS);
        assertEquals(List.of(), probed);
        fetch.onTime(4 * TIMEOUT_MILLIS - 1);
        assertEquals(List.of(N1, N2), probed);
    }

    @Test
    void copyIsFetchedAlthoughOthersHaveTrimmedFurtherMeanwhile() {
        fetch.onSnapshotNeeded(N1, 25, 3, 0);
        fetch.onSnapshotNeeded(N2, 40, 3, 1);
        fetch.onPiece(N1, new SnapshotPiece(nonces.get(0), COPY, 0, Value.of(new byte[0])), 2);
        assertEquals(List.of("receive " + COPY), ports.take());
    }

    @Test
    void partlyReceivedCopyIsResumedAlthoughAnotherMemberHasTrimmedFurther() {
        Value empty = Value.of(new byte[0]);
        fetch.resumeFrom(COPY);
        fetch.onSnapshotNeeded(N2, 40, 3, 0);

        fetch.onPiece(N2, new SnapshotPiece(nonces.get(0), SnapshotId.NONE, 0, empty), 1);
        fetch.onPiece(N1, new SnapshotPiece(nonces.get(1), COPY, 0, empty), 2);

        assertEquals(List.of("receive " + COPY), ports.take());
    }

    @Test
    void partlyReceivedCopyThatTheStateIncludesIsNotResumed() {
        fetch.resumeFrom(COPY);

        fetch.onSnapshotNeeded(N1, 40, COPY.slot(), 0);

        assertEquals(List.of("n1 order 40"), sent);
    }

    @Test
    void floorThatNoMemberReachesAnyMoreFallsToTheReportedOne() {
        assertOrdersAfterRefusals(10, "n1 order 25");
    }

    @Test
    void floorNeverFallsBelowTheOwn() {
        assertOrdersAfterRefusals(30, "n1 order 30");
    }

    private void assertOrdersAfterRefusals(long ownFloor, String lastOrder) {
        fetch.members(List.of(N1));
        fetch.onSnapshotNeeded(NodeId.NONE, ownFloor, 3, 0);
        fetch.onSnapshotNeeded(N1, 40, 3, 0);

        for (int round = 1; round <= 3; round++) {
            long now = round * TIMEOUT_MILLIS;
            var refusal = new SnapshotPiece(nonces.get(round - 1), SnapshotId.NONE, 0, Value.of(new byte[0]));
            fetch.onPiece(N1, refusal, now - 1);
            fetch.onSnapshotNeeded(N1, 25, 3, now - 1);
            fetch.onTime(now);
        }

        assertEquals(List.of("n1 order 40", "n1 order 40", lastOrder), sent.subList(1, 4));
    }

    @Test
    void partlyReceivedCopyIsRequestedWithoutANewOrder() {
        fetch.resumeFrom(COPY);
        fetch.onSnapshotNeeded(N1, 25, 3, 0);
        assertEquals(List.of("n1 request"), sent);
    }
}
