// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.HeapBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Collects the futures that one iteration of the event loop completes, and dispatches them together. */
public final class FutureCompleter {
    private static final Logger LOG = Loggers.of(FutureCompleter.class);

    private final CallbackDispatcher dispatcher;
    private final List<Runnable> pendingCompletions = new ArrayList<>();
    private final HeapBudget.Account results = HeapBudget.RESULTS.open();
    private final HeapBudget.Account queries = HeapBudget.QUERIES.open();
    private volatile boolean closed;

    public FutureCompleter(String name, @Nullable Executor executor) {
        dispatcher = new CallbackDispatcher(
                name, executor, failure -> LOG.warn("{}: error while completing futures; continuing", name, failure));
    }

    /** Adds a task that completes one future. Until {@link #close}, only the event loop may call this. */
    public void add(Runnable completion) {
        if (closed) {
            dispatcher.execute(completion);
        } else {
            pendingCompletions.add(completion);
        }
    }

    /** Like {@link #add(Runnable)}, for a task that holds a result of this size. */
    void add(Runnable completion, long resultBytes) {
        add(results.holdDuring(completion, resultBytes));
    }

    /** Returns false if a result of this size must be dropped, because earlier ones fill their part of the heap. */
    boolean tryKeep(long resultBytes) {
        return results.tryKeep(resultBytes);
    }

    /** Counts a query until its future completes. Returns false if it does not fit. */
    boolean tryHoldQuery(int bytes, CompletableFuture<?> answer) {
        if (bytes <= HeapBudget.CALL_BYTES) {
            return true;
        }
        if (!queries.tryAdd(bytes)) {
            return false;
        }
        var _ = answer.whenComplete((value, thrown) -> queries.release(bytes));
        return true;
    }

    /** Returns whether the undelivered results are too large for further requests. */
    boolean lacksSpace() {
        return results.isFull() || results.mustRefuse();
    }

    public void flush() {
        dispatcher.executeAll(pendingCompletions);
        pendingCompletions.clear();
    }

    /** Returns whether the client must refuse new requests, because callbacks block or results wait for them. */
    public boolean isSaturated() {
        return dispatcher.isSaturated() || lacksSpace();
    }

    /** Dispatches the collected tasks. Later tasks are dispatched at once. */
    public void close() {
        closed = true;
        flush();
        dispatcher.close();
        results.close();
        queries.close();
    }
}
