// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.node.runtime.StopSignal;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderTasksTest {

    private final AtomicLong nowNanos = new AtomicLong();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile boolean lacksThreads;
    private final LeaderTasks tasks = new LeaderTasks(
            "n1",
            new StopSignal(),
            Runnable::run,
            nowNanos::get,
            thread -> {
                if (lacksThreads) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                threads.add(thread);
                thread.start();
            },
            new TaskHealth(System::nanoTime));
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
            var _ = ended.thenRun(Thread.currentThread()::interrupt);
            events.add("starts " + token);
            return new LinkedBlockingQueue<AutoCloseable>().take();
        });
        tasks.onToken(5);
        assertNext("starts 5");

        tasks.onToken(9);

        assertNext("starts 9");
    }

    private void addRecordingTask() {
        tasks.add((token, isActive, ended) -> {
            events.add("starts " + token);
            return () -> events.add("stops");
        });
    }

    @Test
    void aTaskHasAThreadOnlyWhileTheNodeLeads() throws InterruptedException {
        addRecordingTask();
        assertEquals(List.of(), threads);

        tasks.onToken(5);
        assertNext("starts 5");
        tasks.onToken(0);
        assertNext("stops");
        eventually("the thread ends", () -> !threads.get(0).isAlive());

        tasks.onToken(9);
        assertNext("starts 9");
        assertEquals(2, threads.size());
    }

    @Test
    void aTaskWithoutAThreadIsAHealthReasonAndStartsLater() throws InterruptedException {
        addRecordingTask();
        lacksThreads = true;
        tasks.onToken(5);
        assertEquals(1, tasks.problems().size());
        assertTrue(tasks.needsChecks());

        lacksThreads = false;
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        tasks.check(false);
        assertNext("starts 5");
        assertEquals(List.of(), tasks.problems());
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
