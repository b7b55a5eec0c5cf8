// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopStallsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final LoopStalls stalls = new LoopStalls(channel.eventLoop());

    LoopStallsTest() {
        channel.freezeTime();
        assertEquals(0, stalledMillis());
    }

    private long stalledMillis() {
        return TimeUnit.NANOSECONDS.toMillis(stalls.recentNanos());
    }

    private void runTimersAfter(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void aTimerThatIsSlightlyLateShowsNoStall() {
        IntStream.range(0, 50).forEach(run -> runTimersAfter(13));

        assertEquals(0, stalledMillis());
    }

    @Test
    void aStallCountsOnlyUntilTheTimerRunsInTimeAgain() {
        channel.advanceTimeBy(113, TimeUnit.MILLISECONDS);
        assertEquals(100, stalledMillis());

        runTimersAfter(0);
        assertEquals(100, stalledMillis());

        runTimersAfter(10);
        assertEquals(0, stalledMillis());
    }

    @Test
    void theTimerEndsASecondAfterItsLastUse() {
        IntStream.range(0, 99).forEach(run -> runTimersAfter(10));
        runTimersAfter(50);
        assertEquals(-1, channel.runScheduledPendingTasks());

        runTimersAfter(5_000);
        assertEquals(0, stalledMillis());
    }
}
