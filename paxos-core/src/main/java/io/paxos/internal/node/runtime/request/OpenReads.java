// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks and limits unanswered reads. Each query of a batch counts as one read. The shutdown fails the remaining reads,
 * even if the {@code CoreLoop} or the state machine is stuck. Thread-safe.
 */
public final class OpenReads {

    private final Set<Ticket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final int readsMax;
    private final CallbackExecutor callbacks;

    public OpenReads(int readsMax, CallbackExecutor callbacks) {
        this.readsMax = readsMax;
        this.callbacks = callbacks;
    }

    /**
     * Registers a read.
     *
     * @param onExecutor whether the reader completes a future, and therefore needs the completion executor
     * @return null if too many reads or callbacks are in progress
     */
    public @Nullable Ticket open(ReadTask.Reader reader, boolean onExecutor) {
        int weight = reader.weight();
        if (onExecutor && callbacks.isOverloaded()) {
            return null;
        }
        if (count.addAndGet(weight) > readsMax) {
            count.addAndGet(-weight);
            return null;
        }
        Ticket ticket = new Ticket(reader, weight, onExecutor);
        open.add(ticket);
        return ticket;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /** Fails all open reads. */
    public void failAll(ReadFailure failure) {
        for (Ticket ticket : List.copyOf(open)) {
            ticket.failed(failure);
        }
    }

    /** Ensures that a read completes exactly once. */
    public final class Ticket implements ReadTask.Reader {

        private final ReadTask.Reader reader;
        private final int weight;
        private final boolean onExecutor;
        private final AtomicBoolean completed = new AtomicBoolean();

        Ticket(ReadTask.Reader reader, int weight, boolean onExecutor) {
            this.reader = reader;
            this.weight = weight;
            this.onExecutor = onExecutor;
        }

        @Override
        public void read() {
            if (!completed.get()) { // Skip a read that has already failed.
                reader.read();
            }
        }

        @Override
        public int weight() {
            return weight;
        }

        @Override
        public void answered(long slot, long ageMillis) {
            complete(() -> reader.answered(slot, ageMillis));
        }

        @Override
        public void failed(ReadFailure failure) {
            complete(() -> reader.failed(failure));
        }

        private void complete(Runnable completion) {
            if (completed.compareAndSet(false, true)) {
                open.remove(this);
                count.addAndGet(-weight);
                if (onExecutor) {
                    callbacks.run(completion);
                } else {
                    completion.run();
                }
            }
        }
    }
}
