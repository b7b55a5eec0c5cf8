// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Delays the retries of callers that have no thread. It uses the JDK's shared threads, so it needs no closing. */
public final class RetryTimer {

    private RetryTimer() {}

    /** Runs the task once, after the delay. */
    public static void schedule(long delayMillis, Runnable task) {
        CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS).execute(task);
    }
}
