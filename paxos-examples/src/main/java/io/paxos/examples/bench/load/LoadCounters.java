// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Records the latencies and failures of a load during its measured time span. Thread-safe.
 *
 * <p>A {@link ClosedLoop} measures throughput, so it counts the operations that were <em>answered</em> within the span.
 * An {@link OpenLoop} measures latency, so it counts those that were <em>scheduled</em> within the span, however late
 * their answer is.
 */
public final class LoadCounters {

    private static final long LATENCY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);
    private static final int SIGNIFICANT_DIGITS = 3;

    private final Recorder recorder = new Recorder(LATENCY_NANOS_MAX, SIGNIFICANT_DIGITS);
    private final boolean countsBySendTime;
    private final LongAdder measuredOperations = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final AtomicLong lastAnswer = new AtomicLong(System.nanoTime());
    private volatile @Nullable Object lastFailure;
    private volatile @Nullable Span span;

    private record Span(long begin, long nanos) {
        boolean contains(long moment) {
            long elapsed = moment - begin;
            return elapsed >= 0 && elapsed < nanos;
        }
    }

    /** @param countsBySendTime true for an open loop */
    public LoadCounters(boolean countsBySendTime) {
        this.countsBySendTime = countsBySendTime;
    }

    /** Resets the counters and sets the measured span. */
    void startMeasurement(long begin, long nanos) {
        recorder.reset();
        measuredOperations.reset();
        failed.reset();
        span = new Span(begin, nanos);
    }

    /** @param sendTime the actual or scheduled time of sending */
    void onAnswer(long sendTime, long now) {
        Span current = span;
        if (current != null && current.contains(countsBySendTime ? sendTime : now)) {
            recorder.recordValue(Math.min(LATENCY_NANOS_MAX, Math.max(1, now - sendTime)));
            measuredOperations.increment();
        }
        // Threads can race here and store a slightly older time. That is precise enough.
        if (now - lastAnswer.get() > 0) {
            lastAnswer.lazySet(now);
        }
    }

    void failed(Object failure) {
        failed.increment();
        lastFailure = failure;
    }

    /** Returns the number of operations measured so far. */
    long measuredOperations() {
        return measuredOperations.sum();
    }

    long failures() {
        return failed.sum();
    }

    String lastFailure() {
        Object failure = lastFailure;
        return failure == null ? "" : failure.toString();
    }

    long lastAnswerNanos() {
        return lastAnswer.get();
    }

    /** Returns and clears the latencies recorded since {@link #startMeasurement}. */
    Histogram takeLatencies() {
        return recorder.getIntervalHistogram();
    }
}
