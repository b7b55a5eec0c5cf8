// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.host.link.SlotWaves;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the relay's requests wait for dormant replicas. Waits that begin at about the same time expire together, as one
 * input. So a thousand callers repeat their requests in a few frames, and not in a frame each. Thread-safe.
 */
final class WakeWaits {
    /** A wait ends early by at most its length divided by this number. */
    private static final int EARLY_DIVISOR = 4;

    /** Waits that expire together. A wait that has ended is null. */
    private static final class Batch {
        final long dueNanos;
        final List<@Nullable Runnable> inputs = new ArrayList<>();

        Batch(long dueNanos) {
            this.dueNanos = dueNanos;
        }
    }

    private record Wait(Batch batch, int index) {}

    private final SlotWaves.Alarms alarms;
    private final Consumer<Runnable> relay;
    private @Nullable Batch newest;

    WakeWaits(SlotWaves.Alarms alarms, Consumer<Runnable> relay) {
        this.alarms = alarms;
        this.relay = relay;
    }

    /** Passes the input to the relay once, when the start has ended or the time is up. */
    void add(CompletableFuture<?> start, long nanosMax, Runnable input) {
        Wait wait = begin(input, nanosMax);
        // The start may outlast many waits, so its action must not hold the input, which can contain a large query.
        var _ = start.thenRun(() -> {
            Runnable open = end(wait);
            if (open != null) {
                relay.accept(open);
            }
        });
    }

    private synchronized Wait begin(Runnable input, long nanosMax) {
        long dueNanos = alarms.nowNanos() + nanosMax;
        Batch batch = newest;
        if (batch == null || dueNanos < batch.dueNanos || dueNanos - batch.dueNanos > nanosMax / EARLY_DIVISOR) {
            Batch next = new Batch(dueNanos);
            alarms.runAfter(nanosMax, () -> expire(next));
            newest = next;
            batch = next;
        }
        batch.inputs.add(input);
        return new Wait(batch, batch.inputs.size() - 1);
    }

    /** Returns the input, or null if the wait has ended before. */
    private synchronized @Nullable Runnable end(Wait wait) {
        return wait.batch.inputs.set(wait.index, null);
    }

    private void expire(Batch batch) {
        List<Runnable> inputs = endAll(batch);
        if (!inputs.isEmpty()) {
            relay.accept(() -> inputs.forEach(Runnable::run));
        }
    }

    private synchronized List<Runnable> endAll(Batch batch) {
        newest = batch.equals(newest) ? null : newest;
        List<Runnable> open = batch.inputs.stream().filter(Objects::nonNull).toList();
        Collections.fill(batch.inputs, null);
        return open;
    }
}
