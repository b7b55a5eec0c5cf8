// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.remote.TableQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CaptureEndsTest {
    private static final ReadResult<byte[]> EMPTY_ANSWER = new ReadResult<>(new byte[0], 1, Optional.empty());

    private final CaptureEnds ends = new CaptureEnds();
    private final HeldMember first = new HeldMember(1);

    /** Answers a query only when the test says so. */
    private static final class HeldMember implements MemberLink.MemberQueries {
        private final int number;
        private final List<List<Long>> received = new ArrayList<>();
        private CompletableFuture<ReadResult<byte[]>> answer = new CompletableFuture<>();

        HeldMember(int number) {
            this.number = number;
        }

        @Override
        public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
            received.add(((TableQuery.EndReads) TableQuery.decode(query)).captures());
            answer = new CompletableFuture<>();
            return answer;
        }

        @Override
        public int member() {
            return number;
        }

        void answer() {
            answer.complete(EMPTY_ANSWER);
        }
    }

    @Test
    void anIdleClientEndsEachCaptureAtOnce() {
        ends.add(first, 1);
        first.answer();
        ends.add(first, 2);

        assertEquals(List.of(List.of(1L), List.of(2L)), first.received);
    }

    @Test
    void endsShareAQueryButNeverPileUp() {
        List<Long> captures = LongStream.range(0, 140).boxed().toList();
        ends.add(first, 0);
        var firstAnswer = first.answer;
        captures.subList(1, 140).forEach(capture -> ends.add(first, capture));
        assertEquals(List.of(List.of(0L), captures.subList(1, 65), captures.subList(65, 129)), first.received);

        firstAnswer.complete(EMPTY_ANSWER);

        assertEquals(captures.subList(129, 140), first.received.getLast());
    }

    @Test
    void gatheredEndsTakeTheWayOfTheLastCapture() {
        var reconnected = new HeldMember(1);
        ends.add(first, 1);
        ends.add(first, 2);
        ends.add(reconnected, 3);

        first.answer();

        assertEquals(List.of(List.of(2L, 3L)), reconnected.received);
    }

    @Test
    void aSilentMemberDelaysOnlyItsOwnCapturesUntilTheTimeout() {
        var second = new HeldMember(2);
        ends.add(first, 1);
        ends.add(first, 2);
        ends.add(second, 3);
        assertEquals(List.of(List.of(3L)), second.received);

        first.answer.completeExceptionally(new TimeoutException());

        assertEquals(List.of(List.of(1L), List.of(2L)), first.received);
    }
}
