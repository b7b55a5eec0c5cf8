// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.node.callback.CallbackDispatcher;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Completes the futures of updates. Quick callbacks run on the thread of the functions, so the updates that they start
 * share the next batch. After a slow one, all move to another thread for a while. Thread-safe.
 */
final class UpdateCallbacks {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** So slow callbacks take at most about 5 % of the functions' time. */
    private static final int PAUSE_FACTOR = 20;

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    final CallbackDispatcher slowThreads;

    private volatile long separateUntilNanos = System.nanoTime();

    UpdateCallbacks(String name, Consumer<Throwable> onError) {
        this.slowThreads = new CallbackDispatcher(name, null, onError);
    }

    void complete(FutureCall call) {
        long nowNanos = System.nanoTime();
        if (nowNanos - separateUntilNanos < 0) {
            slowThreads.execute(() -> completeSince(call, System.nanoTime()));
        } else {
            completeSince(call, nowNanos);
        }
    }

    private void completeSince(FutureCall call, long startNanos) {
        call.complete();
        long endNanos = System.nanoTime();
        if (endNanos - startNanos >= SLOW_NANOS) {
            separateUntilNanos = endNanos + Math.min(PAUSE_FACTOR * (endNanos - startNanos), PAUSE_NANOS_MAX);
        }
    }
}
