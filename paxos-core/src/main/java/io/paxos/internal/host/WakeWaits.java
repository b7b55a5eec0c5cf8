// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.host.link.SlotWaves;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Lets the relay's requests wait for dormant replicas. Waits that begin at about the same time expire together, as one
 * input. So a thousand callers repeat their requests in a few frames, and not in a frame each. Thread-safe.
 */
final class WakeWaits {
    /** A wait ends early by at most its length divided by this number. */
    private static final int EARLY_DIVISOR = 4;

    /** Waits that expire together. Each holds its input until it ends. */
    private record Batch(long dueNanos, List<AtomicReference<@Nullable Runnable>> waits) {}

    private final SlotWaves.Alarms alarms;
    private final Executor relay;
    private @Nullable Batch newest;

    WakeWaits(SlotWaves.Alarms alarms, Executor relay) {
        this.alarms = alarms;
        this.relay = relay;
    }

    /** Passes the input to the relay once, when the start has ended or the time is up. */
    void add(CompletableFuture<?> start, long nanosMax, Runnable input) {
        AtomicReference<@Nullable Runnable> wait = new AtomicReference<>(input);
        addToBatch(wait, nanosMax);
        var unused = start.thenRun(() -> {
            Runnable open = wait.getAndSet(null);
            if (open != null) {
                relay.execute(open);
            }
        });
    }

    private synchronized void addToBatch(AtomicReference<@Nullable Runnable> wait, long nanosMax) {
        long dueNanos = alarms.nowNanos() + nanosMax;
        Batch batch = newest;
        if (batch != null && dueNanos >= batch.dueNanos && dueNanos - batch.dueNanos <= nanosMax / EARLY_DIVISOR) {
            batch.waits.add(wait);
        } else {
            Batch next = new Batch(dueNanos, new ArrayList<>(List.of(wait)));
            newest = next;
            alarms.runAfter(nanosMax, () -> expire(next));
        }
    }

    private void expire(Batch batch) {
        List<Runnable> inputs = end(batch);
        if (!inputs.isEmpty()) {
            relay.execute(() -> inputs.forEach(Runnable::run));
        }
    }

    @SuppressWarnings("ReferenceEquality") // Two batches can be equal.
    private synchronized List<Runnable> end(Batch batch) {
        newest = newest == batch ? null : newest;
        return batch.waits.stream()
                .map(wait -> wait.getAndSet(null))
                .filter(Objects::nonNull)
                .toList();
    }
}
