// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Keeps a number of calls in flight, and records their latencies. Each completed call starts the next. */
final class ClosedLoad {
    private final Supplier<CompletableFuture<?>> call;
    private final Histogram micros = new ConcurrentHistogram(TimeUnit.MINUTES.toMicros(1), 3);
    private final CountDownLatch ended;
    private final long begunNanos = System.nanoTime();

    private volatile boolean isStopped;
    private volatile @Nullable Throwable failure;
    private long stoppedNanos;

    ClosedLoad(int inFlight, Supplier<CompletableFuture<?>> call) {
        this.call = call;
        this.ended = new CountDownLatch(inFlight);
        for (int i = 0; i < inFlight; i++) {
            next();
        }
    }

    private void next() {
        long startNanos = System.nanoTime();
        var unused = call.get().whenComplete((result, thrown) -> {
            micros.recordValue((System.nanoTime() - startNanos) / 1_000);
            if (thrown != null) {
                failure = thrown;
            }
            if (isStopped || thrown != null) {
                ended.countDown();
            } else {
                next();
            }
        });
    }

    void stop() {
        isStopped = true;
        stoppedNanos = System.nanoTime();
    }

    /** Waits for the calls in flight after {@link #stop}. No call may have failed. */
    void awaitEnd() throws InterruptedException {
        ended.await();
        if (failure != null) {
            throw new AssertionError("a call has failed", failure);
        }
    }

    double perSecond() {
        return micros.getTotalCount() * 1e9 / (stoppedNanos - begunNanos);
    }

    double millisAt(double percentile) {
        return micros.getValueAtPercentile(percentile) / 1e3;
    }
}
