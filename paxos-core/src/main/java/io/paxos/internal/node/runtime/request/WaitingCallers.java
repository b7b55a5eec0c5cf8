// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The futures of callers that wait for the same operation, such as a snapshot. Thread-safe.
 *
 * <p>Each future completes in its own task, so a blocked callback does not delay the other callers.
 */
public final class WaitingCallers<T> {

    private final CallbackExecutor callbacks;
    private List<CompletableFuture<T>> futures = new ArrayList<>();

    public WaitingCallers(CallbackExecutor callbacks) {
        this.callbacks = callbacks;
    }

    public synchronized CompletableFuture<T> add() {
        CompletableFuture<T> future = new CompletableFuture<>();
        futures.add(future);
        return future;
    }

    /** Completes all futures as soon as the node's published status shows the result. Requires the {@code CoreLock}. */
    public void complete(T result) {
        takeAll().forEach(future -> callbacks.runAfterStatus(() -> future.complete(result)));
    }

    /** Fails all futures as soon as the node's status shows that the operation is over. Requires the core lock. */
    public void fail(Throwable failure) {
        takeAll().forEach(future -> callbacks.runAfterStatus(() -> future.completeExceptionally(failure)));
    }

    /** Fails all futures without waiting for the next status. */
    public void abort(Throwable failure) {
        takeAll().forEach(future -> callbacks.run(() -> future.completeExceptionally(failure)));
    }

    private synchronized List<CompletableFuture<T>> takeAll() {
        List<CompletableFuture<T>> taken = futures;
        futures = new ArrayList<>();
        return taken;
    }
}
