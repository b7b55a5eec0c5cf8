// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bank;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;

/** Keeps a number of calls in flight until it is stopped, and records the latencies of those that succeed. */
final class ClosedLoop {
    /** @param share the share of the calls that have succeeded */
    record Figures(double perSecond, double medianMillis, double p99Millis, double longestMillis, double share) {}

    private final IntFunction<CompletableFuture<Boolean>> call;
    private final CountDownLatch lanes;
    private final long startNanos = System.nanoTime();

    // Guarded by this object.
    private final List<Long> latencyNanos = new ArrayList<>();
    private long failures;
    private boolean isStopped;

    /** @param call gets the number of its lane, and reports whether it has succeeded */
    ClosedLoop(int inFlight, IntFunction<CompletableFuture<Boolean>> call) {
        this.call = call;
        this.lanes = new CountDownLatch(inFlight);
        for (int lane = 0; lane < inFlight; lane++) {
            run(lane);
        }
    }

    private void run(int lane) {
        while (true) {
            long sentNanos = System.nanoTime();
            CompletableFuture<Boolean> result = call.apply(lane);
            if (!result.isDone()) {
                var _ = result.thenAccept(hasSucceeded -> {
                    if (record(sentNanos, hasSucceeded)) {
                        run(lane);
                    }
                });
                return;
            }
            if (!record(sentNanos, result.join())) {
                return;
            }
        }
    }

    /** Returns whether the lane continues. */
    private synchronized boolean record(long sentNanos, boolean hasSucceeded) {
        if (hasSucceeded) {
            latencyNanos.add(System.nanoTime() - sentNanos);
        } else {
            failures++;
        }
        if (isStopped) {
            lanes.countDown();
        }
        return !isStopped;
    }

    /** Waits for the calls in flight. They count for the latencies and the share, but not for the rate. */
    Figures stop() throws InterruptedException {
        double perSecond;
        synchronized (this) {
            isStopped = true;
            perSecond = latencyNanos.size() * 1e9 / (System.nanoTime() - startNanos);
        }
        lanes.await();
        synchronized (this) {
            latencyNanos.sort(null);
            double share = (double) latencyNanos.size() / (latencyNanos.size() + failures);
            return new Figures(perSecond, quantileMillis(0.5), quantileMillis(0.99), quantileMillis(1), share);
        }
    }

    private double quantileMillis(double share) {
        return latencyNanos.isEmpty() ? Double.NaN : latencyNanos.get((int) (share * (latencyNanos.size() - 1))) / 1e6;
    }
}
