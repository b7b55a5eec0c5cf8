// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.runtime.QueueRunner;
import io.paxos.internal.tables.runtime.TableAccess;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The threads that handle the items of a queue on one node. {@link Tables#work} starts them. They close when the node
 * or client begins to close, and in Spring when the context does. Thread-safe.
 */
public final class QueueWorkers implements AutoCloseable {
    private static final int THREADS_MAX = 1_024;

    /**
     * The work for one item.
     *
     * @param <T> the type of the values
     */
    @FunctionalInterface
    public interface ItemHandler<T> {
        /**
         * Handles an item. It may block, and use {@link Tables}. If it returns, the item is removed. If it throws, the
         * item is tried again after a pause, and is finally set aside.
         */
        void handle(QueueItem<T> item) throws Exception;
    }

    // Guarded by this object's monitor.
    private @Nullable QueueRunner runner;
    private boolean isClosed;

    private QueueWorkers() {}

    static <T> QueueWorkers startAfter(
            CompletableFuture<? extends TableAccess> started, WorkQueue<T> queue, int threads, ItemHandler<T> handler) {
        Objects.requireNonNull(queue, "queue");
        AllowedRange.require("threads", threads, 1, THREADS_MAX);
        var workers = new QueueWorkers();
        var _ = started.thenAccept(runtime -> workers.start(runtime, queue, threads, handler));
        return workers;
    }

    private synchronized <T> void start(TableAccess runtime, WorkQueue<T> queue, int threads, ItemHandler<T> handler) {
        if (!isClosed) {
            runner = runtime.queues()
                    .start(queue.rows, queue.policy, threads, item -> handler.handle(new QueueItem<>(queue, item)));
        }
    }

    /**
     * Begins no further handler. Waits up to 10 seconds for the running ones, and until the log has their results. It
     * interrupts none. Idempotent.
     */
    @Override
    public void close() {
        QueueRunner started;
        synchronized (this) {
            isClosed = true;
            started = runner;
        }
        if (started != null) {
            started.close();
        }
    }
}
