// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.ReadLevel;
import io.paxos.internal.node.client.RetryBudget;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the routing and retrying of reads. The query length identifies a read. Times are in milliseconds. */
@Tag("slow")
class RemoteReadsTest {
    private static final int QUERY_BYTES_MAX = 10_000;

    private final List<String> sent = new ArrayList<>();
    private final List<Long> numbers = new ArrayList<>();
    private final List<String> told = new ArrayList<>();
    private String said = "";
    private final RemoteReads reads = new RemoteReads(new Port(), new RetryBudget(3, 0, 10, 0), 300, 10);

    private final class Port implements RemoteReads.Port {
        @Override
        public void send(int node, ReadRequest read) {
            numbers.add(read.id());
            sent.add(numbers.size() + ": " + read.query().length + " to " + node + " in " + read.timeoutMillis());
        }

        @Override
        public void send(int node, ClientMessage.Await request) {
            numbers.add(request.id());
            sent.add(numbers.size() + ": " + request.transaction() + " to " + node + " in " + request.timeoutMillis());
        }

        @Override
        public void complete(PendingRead read, ReadAnswer answer) {
            told.add(read.query.length + " " + answer.status());
            said = new String(answer.bytes(), StandardCharsets.US_ASCII);
        }

        @Override
        public long millisUntil(ReadLevel level) {
            return level.timeMicros() / 1_000;
        }
    }

    @BeforeEach
    void addThreeNodes() {
        for (int i = 0; i < 3; i++) {
            reads.addNode();
            reads.opened(i, 2, QUERY_BYTES_MAX);
        }
    }

    private void give(ReadLevel level, int length, long now) {
        reads.offer(new PendingRead(level, new byte[length], 1_000, new CompletableFuture<>()));
        reads.flush(now);
    }

    private static int nodeOf(String line) {
        int at = line.indexOf(" to ") + 4;
        return Integer.parseInt(line.substring(at, at + 1));
    }

    private void assertSent(String... expected) {
        assertEquals(List.of(expected), sent);
        sent.clear();
    }

    private void assertTold(String... expected) {
        assertEquals(List.of(expected), told);
        told.clear();
    }

    /** Answers an attempt. Attempts are numbered from 1 in sending order. */
    private void answer(int attempt, ReadStatus status, long now) {
        reads.answered(new ReadAnswer(numbers.get(attempt - 1), status, 1, 0, new byte[0]), now);
        reads.flush(now);
    }

    @Test
    void readsAreSpreadAndWaitWhenAllNodesAreFull() {
        for (int length = 1; length <= 7; length++) {
            give(ReadLevel.LINEARIZABLE, length, 0);
        }
        assertSent(
                "1: 1 to 1 in 1000",
                "2: 2 to 2 in 1000",
                "3: 3 to 0 in 1000",
                "4: 4 to 1 in 1000",
                "5: 5 to 2 in 1000",
                "6: 6 to 0 in 1000");
        answer(2, ReadStatus.ANSWERED, 5);
        assertSent("7: 7 to 2 in 995");
        assertTold("2 ANSWERED");
    }

    @Test
    void aReadAtALaterTimeIsNotRepeatedBeforeThatTime() {
        give(ReadLevel.at(Instant.ofEpochMilli(500)), 1, 0);
        reads.tick(799);
        reads.flush(799);
        assertSent("1: 1 to 1 in 1000");
        reads.tick(800);
        reads.flush(800);
        assertSent("2: 1 to 2 in 200");
    }

    @Test
    void leasedAndLinearizableReadsPreferTheLeaderUntilItIsFull() {
        reads.leader(2);
        give(ReadLevel.LEASED, 1, 0);
        give(ReadLevel.LINEARIZABLE, 2, 0);
        give(ReadLevel.LEASED, 3, 0);
        give(ReadLevel.LINEARIZABLE, 4, 0);
        give(ReadLevel.LOCAL, 5, 0);
        assertSent(
                "1: 1 to 2 in 1000",
                "2: 2 to 2 in 1000",
                "3: 3 to 1 in 1000",
                "4: 4 to 0 in 1000",
                "5: 5 to 1 in 1000");
    }

    /** An oversized query would close each connection on which it is sent. */
    @Test
    void aQueryGoesWhereItFitsAndFailsAtOnceIfItFitsNowhere() {
        reads.opened(0, 2, 10);
        reads.opened(1, 2, 30);
        reads.opened(2, 2, 20);
        reads.leader(2);
        give(ReadLevel.LINEARIZABLE, 30, 0);
        give(ReadLevel.LINEARIZABLE, 20, 0);
        give(ReadLevel.LINEARIZABLE, 31, 0);
        assertSent("1: 30 to 1 in 1000", "2: 20 to 2 in 1000");
        assertTold("31 TOO_LARGE");
        assertEquals("query: 31 bytes are outside the allowed range 0..30", said);
        answer(2, ReadStatus.TOO_LARGE, 5); // the answer would be too large on any node
        assertTold("20 TOO_LARGE");
        reads.addNode(); // its limit is unknown until it connects, so the query waits
        give(ReadLevel.LINEARIZABLE, 31, 6);
        assertTold();
        reads.opened(3, 2, 40);
        reads.flush(7);
        assertSent("3: 31 to 3 in 993");
        reads.addNode();
        give(ReadLevel.LINEARIZABLE, 41, 8);
        answer(1, ReadStatus.ANSWERED, 9);
        answer(3, ReadStatus.ANSWERED, 9);
        assertTold("30 ANSWERED", "31 ANSWERED");
        reads.tick(1_000);
        assertTold("41 TOO_LARGE");
    }

    @Test
    void readsBeyondTheLeadersLimitGoToFollowers() {
        for (int node = 0; node < 3; node++) {
            reads.opened(node, 10_000, QUERY_BYTES_MAX);
        }
        reads.leader(2);
        int[] asked = new int[3];
        for (int i = 0; i < RemoteReads.AT_LEADER_MAX + 100; i++) {
            give(ReadLevel.LINEARIZABLE, 1, 0);
            asked[nodeOf(sent.remove(0))]++;
        }
        assertEquals(List.of(50, 50, RemoteReads.AT_LEADER_MAX), List.of(asked[0], asked[1], asked[2]));
    }

    @Test
    void readsOfOneFlushAreGroupedUpToTheLimit() {
        for (int node = 0; node < 3; node++) {
            reads.opened(node, 100, QUERY_BYTES_MAX);
        }
        for (int i = 0; i < 2 * RemoteReads.GROUP_MAX + 1; i++) {
            reads.offer(new PendingRead(ReadLevel.LOCAL, new byte[1], 1_000, new CompletableFuture<>()));
        }
        reads.flush(0);
        int[] asked = new int[3];
        for (String each : sent) {
            asked[nodeOf(each)]++;
        }
        assertEquals(List.of(1, RemoteReads.GROUP_MAX, RemoteReads.GROUP_MAX), List.of(asked[0], asked[1], asked[2]));
    }

    @Test
    void refusedReadIsRetriedOnAnotherNodeAfterAPause() {
        give(ReadLevel.LINEARIZABLE, 1, 0);
        assertSent("1: 1 to 1 in 1000");
        answer(1, ReadStatus.NO_LEADER, 5);
        assertSent();
        reads.flush(15);
        assertSent("2: 1 to 2 in 985");
        answer(1, ReadStatus.ANSWERED, 16); // a late answer to the first attempt
        assertTold();
        answer(2, ReadStatus.THREW, 17); // another node would throw, too
        assertTold("1 THREW");
        assertFalse(reads.isBusy());
    }

    @Test
    void unansweredReadIsRetriedOnOtherNodesWithinTheBudget() {
        give(ReadLevel.LOCAL, 1, 0);
        reads.tick(299);
        reads.flush(299);
        assertSent("1: 1 to 1 in 1000");
        reads.tick(300);
        reads.flush(300);
        assertSent("2: 1 to 2 in 700");
        reads.closed(2, 310);
        reads.flush(310);
        assertSent("3: 1 to 0 in 690");
        reads.closed(0, 320);
        reads.flush(320);
        assertSent("4: 1 to 1 in 680");
        reads.closed(1, 330);
        reads.opened(1, 2, QUERY_BYTES_MAX);
        reads.opened(2, 2, QUERY_BYTES_MAX);
        reads.tick(999);
        assertTold();
        reads.tick(1_000);
        assertTold("1 NO_LEADER");
    }

    @Test
    void readThatTakesLongerThanTheTimeoutSucceedsAtALaterAttempt() {
        give(ReadLevel.LOCAL, 1, 0);
        reads.tick(300);
        reads.flush(300);
        reads.tick(899);
        reads.flush(899);
        answer(2, ReadStatus.ANSWERED, 899);
        assertSent("1: 1 to 1 in 1000", "2: 1 to 2 in 700");
        assertTold("1 ANSWERED");
    }

    @Test
    void lateAnswerCompletesTheReadOnceAndFreesTheOtherAttempt() {
        give(ReadLevel.LINEARIZABLE, 1, 0);
        reads.tick(300);
        reads.flush(300);

        answer(1, ReadStatus.ANSWERED, 400);
        assertTold("1 ANSWERED");
        assertFalse(reads.isBusy());

        give(ReadLevel.LINEARIZABLE, 2, 400);
        answer(2, ReadStatus.ANSWERED, 410);
        assertTold();
    }

    @Test
    void lateAnswerFreesTheCapacityOfTheOtherAttemptsNode() {
        give(ReadLevel.LINEARIZABLE, 1, 0);
        reads.tick(300);
        reads.flush(300);
        answer(1, ReadStatus.ANSWERED, 400);
        sent.clear();

        for (int i = 0; i < 6; i++) {
            give(ReadLevel.LINEARIZABLE, 2, 400);
        }

        assertEquals(6, sent.size());
    }

    @Test
    void lateAnswerToAFinishedReadLeavesTheNextReadInFlight() {
        give(ReadLevel.LINEARIZABLE, 1, 0);
        reads.tick(300);
        reads.flush(300);
        answer(2, ReadStatus.THREW, 310);
        give(ReadLevel.LINEARIZABLE, 2, 310); // It reuses the table's entry.

        answer(1, ReadStatus.ANSWERED, 320);
        answer(3, ReadStatus.ANSWERED, 330);

        assertTold("1 THREW", "2 ANSWERED");
    }

    @Test
    void lateRefusalDoesNotEndTheRead() {
        give(ReadLevel.LINEARIZABLE, 1, 0);
        reads.tick(300);
        reads.flush(300);

        answer(1, ReadStatus.TIMED_OUT, 400);
        answer(2, ReadStatus.ANSWERED, 410);

        assertTold("1 ANSWERED");
    }

    /** The budget allows three retries, so most reads have only their first attempt. */
    @Test
    void noReadFailsBehindAQueueThatOutlastsEveryAttempt() {
        reads.opened(0, 100, QUERY_BYTES_MAX);
        for (int i = 0; i < 20; i++) {
            give(ReadLevel.LINEARIZABLE, 1, 0);
        }
        reads.tick(300);
        reads.flush(300);
        reads.tick(900);

        for (int attempt = 1; attempt <= 20; attempt++) {
            answer(attempt, ReadStatus.ANSWERED, 950);
        }

        assertEquals(Collections.nCopies(20, "1 ANSWERED"), told);
        assertFalse(reads.isBusy());
    }

    /** The node also serves the attempts that have timed out. With a fixed timeout, its queue would only grow. */
    @Test
    void burstThatOutlastsTheTimeoutIsAnsweredByANodeThatServesInOrder() {
        var burst = new RemoteReads(new Port(), new RetryBudget(2_000, 0.2, 100, 0), 1_000, 10);
        burst.addNode();
        burst.opened(0, 100, QUERY_BYTES_MAX);
        for (int i = 0; i < 20; i++) {
            burst.offer(new PendingRead(ReadLevel.LOCAL, new byte[1], 60_000, new CompletableFuture<>()));
        }

        burst.flush(0);
        for (long now = 250; burst.isBusy(); now += 250) {
            burst.answered(new ReadAnswer(numbers.remove(0), ReadStatus.ANSWERED, 1, 0, new byte[0]), now);
            burst.tick(now);
            burst.flush(now);
        }

        assertEquals(Collections.nCopies(20, "1 ANSWERED"), told);
    }

    @Test
    void abandonCompletesEveryRead() {
        give(ReadLevel.LOCAL, 1, 0);
        reads.closed(0, 0);
        reads.closed(2, 0);
        give(ReadLevel.LOCAL, 2, 0);
        give(ReadLevel.LOCAL, 3, 0);
        reads.abandon(new ReadAnswer(0, ReadStatus.CLOSED, 0, -1, new byte[0]));
        assertTold("1 CLOSED", "2 CLOSED", "3 CLOSED");
        assertFalse(reads.isBusy());
    }
}
