// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallbackDispatcherTest {

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final OutOfMemoryError noThread = new OutOfMemoryError("unable to create native thread");
    private volatile boolean threadsAvailable = true;
    private CallbackDispatcher dispatcher;

    private void create(Executor executor, int blockedMax) {
        dispatcher = new CallbackDispatcher("test", executor, errors::add, this::newThread, blockedMax);
    }

    private Thread newThread(Runnable body) {
        if (!threadsAvailable) {
            throw noThread;
        }
        Thread thread = new Thread(body);
        threads.add(thread);
        return thread;
    }

    private CompletableFuture<String> threadOfNextTask() {
        return CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), dispatcher);
    }

    @AfterEach
    void closeEndsAllThreads() {
        release.complete(null);
        dispatcher.close();
        eventually("all threads end", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void tasksThatDoNotBlockRunInOrder() {
        create(null, 8);
        List<Integer> expected = IntStream.range(0, 100).boxed().toList();
        List<Integer> seen = new CopyOnWriteArrayList<>();
        expected.forEach(number -> dispatcher.execute(() -> seen.add(number)));
        eventually("all tasks have run", () -> seen.size() == 100);
        assertEquals(expected, seen);
    }

    @Test
    void aBlockedTaskDoesNotHoldUpItsBatch() throws Exception {
        create(Runnable::run, 8);
        CompletableFuture<String> last = new CompletableFuture<>();
        dispatcher.executeAll(List.<Runnable>of(release::join, release::join, () -> last.complete("done")));
        assertEquals("done", last.get());
    }

    @Test
    void aTaskThatWaitsForAMonitorIsReplaced() throws Exception {
        create(null, 8);
        List<String> monitor = Collections.synchronizedList(new ArrayList<>());
        synchronized (monitor) {
            dispatcher.execute(() -> monitor.add("x"));
            assertEquals("test-callbacks", threadOfNextTask().get());
        }
    }

    @Test
    void aTaskThatWaitsInNativeCodeIsReplaced() throws Exception {
        create(null, 8);
        try (Selector selector = Selector.open()) {
            dispatcher.execute(new FutureTask<>(() -> selector.select()));
            assertEquals("test-callbacks", threadOfNextTask().get());
        }
    }

    @Test
    void aSaturatedDispatcherStillDeliversAndRecovers() throws Exception {
        create(null, 8);
        dispatcher.executeAll(Collections.<Runnable>nCopies(9, release::join));
        assertEquals("test-callbacks", threadOfNextTask().get());
        assertTrue(dispatcher.isSaturated());
        release.complete(null);
        eventually("the saturation ends", () -> !dispatcher.isSaturated());
    }

    @Test
    void aStalledExecutorIsBypassedUntilItResumesAndNoTaskRunsTwice() throws Exception {
        BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
        create(queued::add, 8);
        AtomicInteger runs = new AtomicInteger();
        dispatcher.execute(runs::incrementAndGet);
        eventually("the pool runs the task", () -> runs.get() == 1);
        assertEquals("test-callbacks", threadOfNextTask().get());
        assertEquals(1, queued.size());

        queued.take().run();
        assertEquals(1, runs.get());
        dispatcher.execute(() -> {});
        queued.take().run();
    }

    @Test
    void aRefusedTaskRunsInThePool() throws Exception {
        create(
                task -> {
                    throw new RejectedExecutionException("shut down");
                },
                8);
        assertEquals("test-callbacks", threadOfNextTask().get());
        assertEquals(List.of(), errors);
    }

    @Test
    void anErrorOfTheExecutorIsReportedAndLosesNoTask() throws Exception {
        create(
                task -> {
                    throw noThread;
                },
                8);
        assertEquals("test-callbacks", threadOfNextTask().get());
        assertEquals(List.of(noThread), errors);
    }

    @Test
    void withoutAnyThreadTheClosingThreadRunsTheTasks() {
        threadsAvailable = false;
        create(null, 8);
        CompletableFuture<String> early = threadOfNextTask();
        assertFalse(early.isDone());
        assertEquals(List.of(noThread), errors);
        dispatcher.close();
        assertEquals(Thread.currentThread().getName(), early.getNow(null));
        assertEquals(Thread.currentThread().getName(), threadOfNextTask().getNow(null));
    }

    @Test
    void aTaskDoesNotInheritAnInterrupt() throws Exception {
        create(null, 8);
        CompletableFuture<Boolean> inherited = new CompletableFuture<>();
        dispatcher.executeAll(List.<Runnable>of(
                () -> Thread.currentThread().interrupt(), () -> inherited.complete(Thread.interrupted())));
        assertFalse(inherited.get());
    }

    @Test
    void inlineModeStartsNoThread() {
        create(CallbackDispatcher.INLINE, 8);
        assertEquals(Thread.currentThread().getName(), threadOfNextTask().getNow(null));
        assertEquals(List.of(), threads);
    }
}
