// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Delays the retries of callers that have no thread. It uses the JDK's shared threads, so it needs no closing. */
public final class RetryTimer {

    /** Runs a task on the timer's only thread. The task must not block. */
    public static final Executor TIMER = Runnable::run;

    /** Runs a task that may block. */
    public static final Executor POOL = new CompletableFuture<>().defaultExecutor();

    private RetryTimer() {}

    /** Passes the task to the executor after the delay. Returns an action that cancels it, and frees the timer. */
    public static Runnable schedule(long delayMillis, Executor executor, Runnable task) {
        CompletableFuture<Boolean> timeout = new CompletableFuture<>();
        var _ = timeout.thenAccept(isDue -> {
            if (isDue) {
                executor.execute(task);
            }
        });
        var unusedToo = timeout.completeOnTimeout(true, delayMillis, TimeUnit.MILLISECONDS);
        return () -> timeout.complete(false); // The JDK removes a timeout only if its future completes normally.
    }
}
