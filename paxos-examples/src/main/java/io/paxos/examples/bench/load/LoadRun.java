// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import java.util.concurrent.TimeUnit;

/** Runs one load: first without measuring, then for the measured time. Finally it waits for the remaining answers. */
public final class LoadRun {

    private static final long PROGRESS_INTERVAL_MILLIS = 200;
    private static final long DRAIN_TIMEOUT_SECONDS = 15;

    private LoadRun() {}

    public static LoadResult run(Target target, LoadSpec spec, LoadWatcher watcher) throws InterruptedException {
        LoadCounters counters = new LoadCounters(spec.isOpenLoop());
        Loop loop = spec.isOpenLoop() ? new OpenLoop(target, spec, counters) : new ClosedLoop(target, spec, counters);
        loop.start();
        try {
            Thread.sleep(spec.settleMillis());
            long spanNanos = TimeUnit.MILLISECONDS.toNanos(spec.spanMillis());
            watcher.onMeasurementStart();
            long begin = System.nanoTime();
            counters.startMeasurement(begin, spanNanos);
            for (long left = spanNanos; left > 0; left = begin + spanNanos - System.nanoTime()) {
                TimeUnit.NANOSECONDS.sleep(Math.min(left, TimeUnit.MILLISECONDS.toNanos(PROGRESS_INTERVAL_MILLIS)));
                watcher.onProgress(counters.measuredOperations(), System.nanoTime() - begin);
            }
            watcher.onMeasurementEnd();
            loop.stop();
            int unanswered = drain(loop);
            // At a fixed rate, an overloaded cluster still answers after the measured time. The duration then extends
            // to the last answer, so that the throughput is not overstated.
            long nanos = spec.isOpenLoop() ? Math.max(spanNanos, counters.lastAnswerNanos() - begin) : spanNanos;
            String failure = unanswered > 0 ? unanswered + " operations without an answer" : counters.lastFailure();
            return new LoadResult(nanos, counters.failures() + unanswered, failure, counters.takeLatencies());
        } finally {
            loop.stop();
        }
    }

    /** Waits for the operations in flight. Returns the number that remain after the timeout. */
    private static int drain(Loop loop) throws InterruptedException {
        int left = loop.unanswered();
        for (long pollsLeft = TimeUnit.SECONDS.toMillis(DRAIN_TIMEOUT_SECONDS);
                left > 0 && pollsLeft > 0;
                pollsLeft--) {
            Thread.sleep(1);
            left = loop.unanswered();
        }
        return left;
    }
}
