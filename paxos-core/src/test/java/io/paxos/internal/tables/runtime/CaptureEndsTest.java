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
            answer.complete(new ReadResult<>(new byte[0], 1, Optional.empty()));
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
    void aThousandCapturesNeedThreeQueries() {
        List<Long> captures = LongStream.range(0, 1_000).boxed().toList();
        captures.forEach(capture -> ends.add(first, capture));
        for (int i = 0; i < 3; i++) {
            first.answer();
        }

        assertEquals(
                List.of(captures.subList(0, 1), captures.subList(1, 513), captures.subList(513, 1_000)),
                first.received);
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
