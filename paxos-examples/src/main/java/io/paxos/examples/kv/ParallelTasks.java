// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.internal.base.jvm.Futures;
import java.io.IOException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the blocking tasks of one command, each on its own thread. A task may start further ones. */
public final class ParallelTasks implements AutoCloseable {
    private static final long CLOSE_SECONDS_MAX = 15;

    public interface Task {
        void run() throws IOException, InterruptedException;
    }

    private final ExecutorService threads;
    private final CompletionService<Boolean> ended;
    private final AtomicInteger open = new AtomicInteger();

    public ParallelTasks(String threadName) {
        threads = Executors.newCachedThreadPool(new DefaultThreadFactory(threadName, true));
        ended = new ExecutorCompletionService<>(threads);
    }

    public void start(Task task) {
        open.incrementAndGet();
        var _ = ended.submit(() -> {
            task.run();
            return true;
        });
    }

    /** Returns when all tasks have ended, or throws the first failure. */
    public void awaitAll() throws IOException, InterruptedException {
        for (; open.get() > 0; open.decrementAndGet()) {
            var _ = Futures.awaitIo(ended.take());
        }
    }

    /** Interrupts the remaining tasks, and waits for them. */
    @Override
    public void close() {
        threads.shutdownNow();
        try {
            var _ = threads.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
