// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Keeps a number of calls in flight, and records their latencies. Each completed call starts the next. */
public final class ClosedLoad {
    private final Histogram micros = new ConcurrentHistogram(TimeUnit.MINUTES.toMicros(1), 3);
    private final CountDownLatch ended;
    private final long begunNanos = System.nanoTime();

    private volatile boolean isStopped;
    private volatile @Nullable Throwable failure;
    private long stoppedNanos;

    private ClosedLoad(int inFlight) {
        this.ended = new CountDownLatch(inFlight);
    }

    public static ClosedLoad ofFutures(int inFlight, Supplier<CompletableFuture<?>> call) {
        var load = new ClosedLoad(inFlight);
        IntStream.range(0, inFlight).forEach(i -> load.chain(call));
        return load;
    }

    public static ClosedLoad ofThreads(int callers, Runnable call) {
        return ofThreads(Thread.ofPlatform(), callers, call);
    }

    static ClosedLoad ofThreads(Thread.Builder threads, int callers, Runnable call) {
        var load = new ClosedLoad(callers);
        IntStream.range(0, callers).forEach(_ -> threads.start(() -> load.repeat(call)));
        return load;
    }

    private void chain(Supplier<CompletableFuture<?>> call) {
        long startNanos = System.nanoTime();
        var _ = call.get().whenComplete((result, thrown) -> {
            if (continuesAfter(startNanos, thrown)) {
                chain(call);
            }
        });
    }

    private void repeat(Runnable call) {
        for (boolean continues = true; continues; ) {
            long startNanos = System.nanoTime();
            try {
                call.run();
                continues = continuesAfter(startNanos, null);
            } catch (RuntimeException thrown) {
                continues = continuesAfter(startNanos, thrown);
            }
        }
    }

    private boolean continuesAfter(long startNanos, @Nullable Throwable thrown) {
        micros.recordValue((System.nanoTime() - startNanos) / 1_000);
        if (thrown != null) {
            failure = thrown;
        }
        boolean continues = !isStopped && thrown == null;
        if (!continues) {
            ended.countDown();
        }
        return continues;
    }

    public void stop() {
        isStopped = true;
        stoppedNanos = System.nanoTime();
    }

    /** Waits for the calls in flight after {@link #stop}. No call may have failed. */
    public void awaitEnd() throws InterruptedException {
        ended.await();
        if (failure != null) {
            throw new AssertionError("a call has failed", failure);
        }
    }

    public double perSecond() {
        return micros.getTotalCount() * 1e9 / (stoppedNanos - begunNanos);
    }

    public double millisAt(double percentile) {
        return micros.getValueAtPercentile(percentile) / 1e3;
    }
}
