// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Delays the retries of callers that have no thread. It uses the JDK's shared threads, so it needs no closing. */
public final class RetryTimer {

    private RetryTimer() {}

    /** Returns a future that completes after the delay. Its stages must be quick. Cancelling it frees the timer. */
    public static CompletableFuture<Boolean> after(long delayMillis) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        // The JDK removes a timeout only if its future completes normally.
        CompletableFuture<Boolean> timeout =
                new CompletableFuture<Boolean>().completeOnTimeout(true, delayMillis, TimeUnit.MILLISECONDS);
        var unused = timeout.thenAccept(due::complete);
        var unusedToo = due.whenComplete((result, thrown) -> timeout.complete(false));
        return due;
    }

    /** Runs the task once, after the delay. */
    public static void schedule(long delayMillis, Runnable task) {
        CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS).execute(task);
    }
}
