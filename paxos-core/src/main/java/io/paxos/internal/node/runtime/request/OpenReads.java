// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks and limits unanswered reads. Each query of a batch counts as one read. Queries and answers count in the
 * {@link HeapBudget}. The shutdown fails the remaining reads, even if the {@code CoreLoop} or the state machine is
 * stuck. Thread-safe.
 */
public final class OpenReads {

    private static final ReadFailure NO_SPACE_FOR_ANSWER =
            ReadFailure.of(ReadFailure.Kind.OVERLOADED, HeapBudget.RESULTS.describeRefusal());

    private final HeapBudget.Account queries = HeapBudget.QUERIES.open();
    private final Set<Ticket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final int readsMax;
    private final CallbackExecutor callbacks;

    public OpenReads(int readsMax, CallbackExecutor callbacks) {
        this.readsMax = readsMax;
        this.callbacks = callbacks;
    }

    /**
     * Registers a read, or else fails it at once.
     *
     * @param onExecutor whether the reader completes a future, and therefore needs the completion executor
     * @return null if the read was refused
     */
    public @Nullable Ticket open(ReadTask.Reader reader, boolean onExecutor) {
        int weight = reader.weight();
        long queryBytes = reader.queryBytes() + (long) weight * HeapBudget.CALL_BYTES;
        String refusal = tryReserve(weight, queryBytes, onExecutor);
        if (refusal != null) {
            reader.failed(ReadFailure.of(ReadFailure.Kind.OVERLOADED, refusal));
            return null;
        }
        Ticket ticket = new Ticket(reader, weight, queryBytes, onExecutor);
        open.add(ticket);
        return ticket;
    }

    /** Returns null, or the reason for a refusal. */
    private @Nullable String tryReserve(int weight, long queryBytes, boolean onExecutor) {
        if (onExecutor && callbacks.lacksSpace()) {
            return NO_SPACE_FOR_ANSWER.detail();
        }
        if (count.addAndGet(weight) > readsMax || (onExecutor && callbacks.isOverloaded())) {
            count.addAndGet(-weight);
            return "too many reads (readsMax is " + readsMax + ") or callbacks are in progress; try again later";
        }
        if (!queries.tryAdd(queryBytes)) {
            count.addAndGet(-weight);
            return HeapBudget.QUERIES.describeRefusal();
        }
        return null;
    }

    /** Counts the lookup of an outcome like a small query. Returns null if it does not fit. */
    public SubmittedCommand.@Nullable Completion tryCount(SubmittedCommand.Completion lookup) {
        if (!queries.tryAdd(HeapBudget.CALL_BYTES)) {
            return null;
        }
        return outcome -> {
            queries.release(HeapBudget.CALL_BYTES);
            lookup.complete(outcome);
        };
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /** Fails all open reads, because the node has stopped. */
    public void failAll(ReadFailure failure) {
        queries.close();
        for (Ticket ticket : List.copyOf(open)) {
            ticket.failed(failure);
        }
    }

    /** Ensures that a read completes exactly once. */
    public final class Ticket implements ReadTask.Reader {

        private final int weight;
        private final long queryBytes;
        private final boolean onExecutor;

        /**
         * Null once the read is complete. Its batch still refers to the ticket, and must not keep the answer in memory.
         * Written with this object's monitor.
         */
        private volatile ReadTask.@Nullable Reader reader;

        /** Guarded by this object's monitor. */
        private long answerBytes;

        Ticket(ReadTask.Reader reader, int weight, long queryBytes, boolean onExecutor) {
            this.reader = reader;
            this.weight = weight;
            this.queryBytes = queryBytes;
            this.onExecutor = onExecutor;
        }

        @Override
        public void read() {
            if (onExecutor && reader != null) {
                callbacks.results().awaitSpace();
                if (callbacks.results().isOverdrawn()) {
                    failed(NO_SPACE_FOR_ANSWER);
                }
            }
            ReadTask.Reader current = reader;
            if (current != null) { // Skip a read that has already failed.
                current.read();
                countAnswer(onExecutor ? current.answerBytes() : 0); // Other receivers have their own limits.
            }
        }

        /** Counts from the read on, because a read that must be repeated keeps its answer too. */
        private void countAnswer(long bytes) {
            if (bytes > HeapBudget.CALL_BYTES) {
                synchronized (this) {
                    if (reader != null) {
                        callbacks.results().add(bytes - answerBytes);
                        answerBytes = bytes;
                    }
                }
            }
        }

        /** Like {@link #answered}, for an answer that does not come from {@link #read}. */
        void answerIfItFits(long bytes) {
            if (callbacks.results().tryKeep(bytes)) {
                countAnswer(bytes);
                answered(0, 0);
            } else {
                failed(NO_SPACE_FOR_ANSWER);
            }
        }

        @Override
        public int weight() {
            return weight;
        }

        @Override
        public void answered(long slot, long ageMillis) {
            ReadTask.Reader last = close();
            if (last != null) {
                deliver(() -> last.answered(slot, ageMillis));
            }
        }

        @Override
        public void failed(ReadFailure failure) {
            ReadTask.Reader last = close();
            if (last != null) {
                deliver(() -> last.failed(failure));
            }
        }

        /** Returns null if the read was complete already. */
        private synchronized ReadTask.@Nullable Reader close() {
            ReadTask.Reader last = reader;
            reader = null;
            return last;
        }

        private void deliver(Runnable completion) {
            open.remove(this);
            count.addAndGet(-weight);
            queries.release(queryBytes);
            if (onExecutor) {
                HeapBudget.Account results = callbacks.results();
                // The waiting callback still refers to the query.
                Runnable withQuery = results.holdDuring(completion, queryBytes - HeapBudget.CALL_BYTES);
                callbacks.run(results.releaseAfter(withQuery, answerBytes));
            } else {
                completion.run();
            }
        }
    }
}
