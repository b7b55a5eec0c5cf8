// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.groups;

import io.paxos.ReadLevel;
import io.paxos.transport.netty.client.PaxosClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Keeps increments in flight in every group. The results of a group must be 1, 2, 3 and so on, each exactly once. */
final class CountingLoad {
    private static final byte[] COMMAND = new byte[256];

    private static final class Group {
        private final PaxosClient client;
        private final BitSet results = new BitSet();
        private long answers;
        private long lastAnswerNanos = System.nanoTime();
        private long longestGapNanos;

        Group(PaxosClient client) {
            this.client = client;
        }
    }

    private final List<Group> groups = new ArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final Executor pause;
    private final CountDownLatch ended;
    private volatile boolean isStopped;

    /** @param pauseMillis the time between an answer and the next command */
    CountingLoad(PaxosClient client, int groupCount, int inFlight, int pauseMillis) {
        this.pause = pauseMillis == 0
                ? Runnable::run
                : CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, Runnable::run);
        this.ended = new CountDownLatch(groupCount * inFlight);
        IntStream.rangeClosed(1, groupCount).forEach(group -> groups.add(new Group(client.log(group))));
        groups.forEach(group -> IntStream.range(0, inFlight).forEach(command -> submit(group)));
    }

    private void submit(Group group) {
        var _ = group.client.submit(COMMAND).whenComplete((result, failure) -> {
            if (failure == null) {
                record(group, ByteBuffer.wrap(result).getLong());
            } else {
                failures.add(failure);
            }
            if (isStopped || failure != null) {
                ended.countDown();
            } else {
                pause.execute(() -> submit(group));
            }
        });
    }

    private synchronized void record(Group group, long value) {
        long nowNanos = System.nanoTime();
        group.results.set(Math.toIntExact(value));
        group.answers++;
        group.longestGapNanos = Math.max(group.longestGapNanos, nowNanos - group.lastAnswerNanos);
        group.lastAnswerNanos = nowNanos;
    }

    synchronized long answers() {
        return groups.stream().mapToLong(group -> group.answers).sum();
    }

    double answersPerSecond(Duration period) throws InterruptedException {
        long before = answers();
        long startNanos = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(period.toNanos());
        return (answers() - before) * 1e9 / (System.nanoTime() - startNanos);
    }

    /** Returns the longest time without an answer in any group, since the last call. */
    synchronized long takeLongestGapMillis() {
        long gapNanos = 0;
        for (Group group : groups) {
            gapNanos = Math.max(gapNanos, Math.max(group.longestGapNanos, System.nanoTime() - group.lastAnswerNanos));
            group.longestGapNanos = 0;
        }
        return TimeUnit.NANOSECONDS.toMillis(gapNanos);
    }

    /** Ends the load. Throws if a write has failed, was lost, or took effect twice. */
    void stopAndVerify() throws InterruptedException {
        isStopped = true;
        ended.await();
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.size() + " writes have failed", failures.get(0));
        }
        for (Group group : groups) {
            byte[] stored = group.client
                    .queryAndWait(ReadLevel.LINEARIZABLE, new byte[0], Duration.ofMinutes(1))
                    .value();
            long counter = ByteBuffer.wrap(stored).getLong();
            if (counter != group.answers || group.results.nextClearBit(1) != counter + 1) {
                throw new AssertionError("the counter is " + counter + " after " + group.answers
                        + " answers, the first missing of which is " + group.results.nextClearBit(1));
            }
        }
    }
}
