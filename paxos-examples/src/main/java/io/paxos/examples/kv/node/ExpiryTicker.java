// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.examples.kv.store.Keyspace;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Makes keys expire on an idle cluster. Deadlines use <em>agreed time</em>, the replicated clock that the leader
 * records in each log entry. This clock advances only with new entries. When a deadline has passed, the leader
 * therefore writes a <em>tick</em>, a command without any other effect.
 *
 * <p>While any key has a deadline, the leader also writes a tick after each idle second. A new leader continues from
 * the time of the last entry, so idle time before an election would otherwise not count.
 *
 * <p>One timer thread calls {@link #poll}. Any thread may call {@link #estimateMillis}.
 */
public final class ExpiryTicker {

    /** Maximum agreed time between two log entries while any key has a deadline. */
    public static final long IDLE_MILLIS_MAX = 1_000;

    /** An agreed time, and the local time at which this node first saw it. */
    private record Observation(long agreedMillis, long localNanos) {}

    private final Keyspace keyspace;
    private final BooleanSupplier isLeader;
    private final Supplier<CompletableFuture<?>> submitTick;

    private volatile Observation lastObservation;
    private CompletableFuture<?> lastTick = CompletableFuture.completedFuture("");

    public ExpiryTicker(
            Keyspace keyspace, BooleanSupplier isLeader, Supplier<CompletableFuture<?>> submitTick, long nowNanos) {
        this.keyspace = keyspace;
        this.isLeader = isLeader;
        this.submitTick = submitTick;
        this.lastObservation = new Observation(keyspace.nowMillis(), nowNanos);
    }

    /** Submits a tick if one is due and none is in flight. */
    public void poll(long nowNanos) {
        long agreedMillis = keyspace.nowMillis();
        if (agreedMillis != lastObservation.agreedMillis) {
            lastObservation = new Observation(agreedMillis, nowNanos);
        }
        long deadline = keyspace.nextDeadlineMillis();
        long estimate = estimateMillis(nowNanos);
        boolean isDue =
                deadline != Keyspace.NEVER && (estimate > deadline || estimate >= agreedMillis + IDLE_MILLIS_MAX);
        if (isDue && lastTick.isDone() && isLeader.getAsBoolean()) {
            lastTick = submitTick.get();
        }
    }

    /**
     * Estimates the current agreed time from the last entry and the local clock. It adds at most
     * {@link #IDLE_MILLIS_MAX}, because agreed time does not advance without a leader.
     */
    long estimateMillis(long nowNanos) {
        Observation observation = lastObservation;
        return observation.agreedMillis
                + Math.min(IDLE_MILLIS_MAX, TimeUnit.NANOSECONDS.toMillis(nowNanos - observation.localNanos));
    }
}
