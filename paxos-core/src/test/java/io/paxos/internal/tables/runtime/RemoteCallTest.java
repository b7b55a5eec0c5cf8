// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.ReadResult;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A call loses twice, and is then refused while it is queued for a turn. */
class RemoteCallTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] LOST_AT_THE_FIRST_READ = {1, 0, 0};
    private static final String REFUSAL = "the test refuses it";

    private final RemoteReadsFixture member = new RemoteReadsFixture();
    private final CompletableFuture<Boolean> isTurnReturned = new CompletableFuture<>();
    private final MemberLink link = new LosingLink();
    private final RemoteWriter writer = new RemoteWriter(link, new RemoteReader(link));

    private final class LosingLink implements MemberLink {
        private final AtomicInteger commands = new AtomicInteger();

        @Override
        public MemberQueries toOneMember() {
            return (level, query, _) -> {
                ReadResult<byte[]> result = member.ask(level, query);
                return CompletableFuture.completedFuture(result);
            };
        }

        @Override
        public Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException {
            int number = commands.incrementAndGet();
            if (number <= 2) {
                return new Outcome.Done(LOST_AT_THE_FIRST_READ, new Position(number, 0));
            }
            if (number == 4) {
                Thread.sleep(100); // A caller that does not wait gets ahead.
                isTurnReturned.complete(true);
            }
            return new Outcome.Refused(Outcome.Reason.INVALID, REFUSAL);
        }
    }

    private static void copyRow(UpdateAttempt attempt) {
        attempt.put(RemoteReadsFixture.key(2), attempt.get(RemoteReadsFixture.key(1)));
    }

    @Test
    void aCallbackThatBlocksDoesNotDelayTheReturnOfTheTurn() {
        var call = new UpdateCall(UpdateRunner.nowMillis() + TIMEOUT.toMillis(), false) {
            @Override
            protected @Nullable Object run(UpdateAttempt attempt) {
                copyRow(attempt);
                return null;
            }
        };
        var hasSeenReturn = new AtomicBoolean();
        Runnable callback = () -> hasSeenReturn.set(isTurnReturned
                .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join());

        new RemoteCall(writer, call, _ -> {}, callback).run();

        assertTrue(hasSeenReturn.get());
    }

    @Test
    void theUpdateOfAToolEndsOnlyAfterTheReturnOfTheTurn() {
        CallEnd end = writer.update(TIMEOUT, (attempt, _) -> copyRow(attempt));

        assertEquals(new CallEnd.Refused(Outcome.Reason.INVALID, REFUSAL), end);
        assertTrue(isTurnReturned.getNow(false));
    }
}
