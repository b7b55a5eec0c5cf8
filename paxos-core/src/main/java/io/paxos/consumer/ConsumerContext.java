// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.callback.ConsumerThreads;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The parts that all groups of a consumer share. Runs on the loop, and passes each result back to it. */
final class ConsumerContext {
    private static final Logger LOG = Loggers.of(LogConsumer.class);

    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = 2_000;

    /** Maximum number of warnings in one period, because an outage affects all groups at once. */
    private static final int WARNINGS_MAX = 10;

    private static final long WARNING_PERIOD_MILLIS = 10_000;

    final String name;
    final PageStore store;
    final ConsumerThreads threads;
    final PageTurns turns;
    private int warnings;

    ConsumerContext(String name, PageStore store, ConsumerThreads threads) {
        this.name = name;
        this.store = store;
        this.threads = threads;
        this.turns = new PageTurns(threads);
    }

    /** Makes a call that does not block. Returns its future, which the caller may cancel. */
    <T> CompletableFuture<T> request(
            Supplier<CompletableFuture<T>> call, Consumer<T> onResult, Consumer<Throwable> onFailure) {
        CompletableFuture<T> future;
        try {
            future = call.get();
        } catch (RuntimeException thrown) {
            future = CompletableFuture.failedFuture(thrown);
        }
        var _ = future.whenComplete((result, thrown) -> threads.execute(() -> {
            if (thrown == null) {
                onResult.accept(result);
            } else {
                onFailure.accept(Futures.causeOf(thrown));
            }
        }));
        return future;
    }

    /** Like {@link #request}, for a call that is never cancelled. */
    <T> void ask(Supplier<CompletableFuture<T>> call, Consumer<T> onResult, Consumer<Throwable> onFailure) {
        var _ = request(call, onResult, onFailure);
    }

    /** Calls the store on a worker. */
    <T> void callStore(Callable<T> call, Consumer<T> onResult, Consumer<Throwable> onFailure) {
        threads.executeBlocking(() -> {
            try {
                T result = call.call();
                threads.execute(() -> onResult.accept(result));
            } catch (Throwable thrown) {
                threads.execute(() -> onFailure.accept(thrown));
            }
        });
    }

    /** Runs the next attempt after a pause, which doubles with each consecutive failure. */
    void retry(long failures, Runnable attempt) {
        long doublings = Math.min(failures - 1, 8);
        threads.schedule(Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_MIN << doublings), attempt);
    }

    /** Logs a warning, or a debug line if the period has had enough warnings. */
    void warn(String format, @Nullable Object... arguments) {
        if (warnings == WARNINGS_MAX) {
            LOG.debug(format, arguments);
            return;
        }
        if (warnings++ == 0) {
            threads.schedule(WARNING_PERIOD_MILLIS, () -> warnings = 0);
        }
        LOG.warn(format, arguments);
    }
}
