// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static io.paxos.examples.groupbench.MeasuredSystem.TIMEOUT;

import io.paxos.examples.groupbench.MeasuredSystem.MeasuredClient;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Sends commands with random ids, repeats the refused ones, and remembers the acknowledged ones. */
final class GroupWriter {
    private static final int COMMAND_BYTES = 256;
    private static final Executor RETRY = CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

    private final int groups;
    private final AtomicLongArray counts;
    private final AtomicLongArray sums;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final Recorder latencies = new Recorder(TIMEOUT.multipliedBy(2).toNanos(), 2);
    private final Semaphore ended = new Semaphore(0);
    private long intervalStartNanos;
    private volatile boolean isLoading;
    private volatile boolean hasUnknownResult;

    GroupWriter(int groups) {
        this.groups = groups;
        this.counts = new AtomicLongArray(groups + 1);
        this.sums = new AtomicLongArray(groups + 1);
    }

    void writeToEachGroup(MeasuredClient client) throws InterruptedException {
        for (int group = 1; group <= groups; group++) {
            write(client, group, ended::release);
        }
        awaitAnswers(groups);
    }

    void writeToGroup(MeasuredClient client, int group) throws InterruptedException {
        write(client, group, ended::release);
        awaitAnswers(1);
    }

    /** Starts a closed loop: each acknowledgement sends one command to the next group. */
    void startLoad(MeasuredClient client, int inFlight) {
        isLoading = true;
        for (int i = 0; i < inFlight; i++) {
            writeNext(client);
        }
    }

    void stopLoad(int inFlight) throws InterruptedException {
        isLoading = false;
        awaitAnswers(inFlight);
    }

    /** Returns the figures since the previous call. */
    Measures takeInterval() {
        Histogram interval = latencies.getIntervalHistogram();
        long nowNanos = System.nanoTime();
        double seconds = (nowNanos - intervalStartNanos) / 1e9;
        intervalStartNanos = nowNanos;
        return new Measures()
                .add("ops_s", interval.getTotalCount() / seconds)
                .add("p50_ms", interval.getValueAtPercentile(50) / 1e6)
                .add("p99_ms", interval.getValueAtPercentile(99) / 1e6)
                .add("refused", refused.getAndSet(0));
    }

    /** Returns one word for each group. The group's {@link CommandDigest} must begin with it. */
    String acknowledged() {
        return IntStream.rangeClosed(1, groups)
                .mapToObj(group -> counts.get(group) + ":" + sums.get(group) + ":")
                .collect(Collectors.joining(" "));
    }

    private void writeNext(MeasuredClient client) {
        if (!isLoading) {
            ended.release();
            return;
        }
        long startNanos = System.nanoTime();
        write(client, 1 + (int) (sent.getAndIncrement() % groups), () -> {
            latencies.recordValue(System.nanoTime() - startNanos);
            writeNext(client);
        });
    }

    private void write(MeasuredClient client, int group, Runnable onDone) {
        long id = ThreadLocalRandom.current().nextLong();
        client.write(group, ByteBuffer.allocate(COMMAND_BYTES).putLong(id).array(), result -> {
            switch (result) {
                case DONE -> {
                    counts.incrementAndGet(group);
                    sums.addAndGet(group, id);
                    onDone.run();
                }
                case REFUSED -> {
                    refused.incrementAndGet();
                    RETRY.execute(() -> write(client, group, onDone));
                }
                case UNKNOWN -> {
                    hasUnknownResult = true;
                    ended.release();
                }
            }
        });
    }

    private void awaitAnswers(int commands) throws InterruptedException {
        if (!ended.tryAcquire(commands, TIMEOUT.toSeconds(), TimeUnit.SECONDS) || hasUnknownResult) {
            throw new IllegalStateException("a command has no known result, so the run cannot be verified");
        }
    }
}
