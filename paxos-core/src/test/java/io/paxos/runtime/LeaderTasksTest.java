// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderTasksTest {

    private final AtomicLong nowNanos = new AtomicLong();
    private final LeaderTasks tasks = new LeaderTasks("n1", new StopSignal(), Runnable::run, nowNanos::get);
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void stop() {
        tasks.stopAndAwait();
    }

    private void assertNext(String event) throws InterruptedException {
        assertEquals(event, events.poll(30, TimeUnit.SECONDS));
    }

    @Test
    void aNewTokenRestartsTheTaskAndWakesItsBlockedLoop() throws InterruptedException {
        tasks.add((token, isActive, ended) -> {
            var unused = ended.thenRun(Thread.currentThread()::interrupt);
            events.add("starts " + token);
            return new LinkedBlockingQueue<AutoCloseable>().take();
        });
        tasks.onToken(5);
        assertNext("starts 5");

        tasks.onToken(9);

        assertNext("starts 9");
    }

    @Test
    void aTaskThatDoesNotStopIsAHealthReason() throws InterruptedException {
        CompletableFuture<AutoCloseable> released = new CompletableFuture<>();
        tasks.add((token, isActive, ended) -> {
            events.add("starts");
            return released.join();
        });
        tasks.onToken(5);
        assertNext("starts");
        nowNanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertEquals(List.of(), tasks.problems());
        tasks.onToken(0);
        assertEquals(List.of(), tasks.problems());

        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(5));

        assertEquals(1, tasks.problems().size());
        released.complete(() -> {});
        eventually("the reason disappears", () -> tasks.problems().isEmpty());
    }
}
