// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.runtime.report.CommandMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the commands whose callers still wait, and delivers each outcome exactly once. The shutdown completes the
 * remaining commands, even if the {@code CoreLoop} is stuck. Thread-safe.
 *
 * <p>The outcomes of one iteration reach the callback thread together. Their callbacks often submit the next commands.
 * These do not wake the core one by one: the callback thread runs the core after the last callback. If a callback is
 * slow, the core's next tick takes the commands.
 */
public final class OpenSubmissions {

    /** The value of {@code submittedNanos} that identifies a ticket from {@link #openLookup}. */
    private static final long LOOKUP = Long.MIN_VALUE;

    private final CallbackExecutor callbacks;
    private final CommandMeter meter;
    private final Runnable beforeCallbacks;
    private final Runnable afterCallbacks;

    // The open tickets form a doubly linked list, which this object's monitor guards.
    private @Nullable Ticket newest;
    private int size;

    /** The thread that runs an iteration. Not volatile, because a thread only compares it with itself. */
    private @Nullable Thread iterationThread;

    /** The tickets that the current iteration has answered. They are still open. Guarded by the core lock. */
    private final List<Ticket> answered = new ArrayList<>();

    /** The tasks for the callback thread. Guarded by the core lock. */
    private final List<Runnable> deliveries = new ArrayList<>();

    /** The thread that runs callbacks, and will run the core after them. */
    private volatile @Nullable Thread callbackThread;

    /** @param runCore runs the core on the calling thread if inputs wait */
    public OpenSubmissions(CallbackExecutor callbacks, CommandMeter meter, Runnable runCore) {
        this.meter = meter;
        this.callbacks = callbacks;
        this.beforeCallbacks = () -> callbackThread = Thread.currentThread();
        this.afterCallbacks = () -> {
            callbackThread = null;
            runCore.run();
        };
    }

    public Ticket open(byte[] command, SubmittedCommand.Completion completion) {
        return add(new Ticket(command, completion, meter.groupTimestamp()));
    }

    /**
     * Opens a ticket for a caller that asks for the outcome of an earlier command. The meter ignores this ticket, so
     * that the command is not counted twice.
     */
    public Ticket openLookup(SubmittedCommand.Completion completion) {
        return add(new Ticket(null, completion, LOOKUP));
    }

    public synchronized int size() {
        return size;
    }

    /** Returns whether the calling thread will run the core soon, so that its command need not wake another thread. */
    public boolean willRunCore() {
        return callbackThread == Thread.currentThread();
    }

    /** Collects the outcomes that the calling thread produces until {@link #endIteration}. Requires the core lock. */
    public void beginIteration() {
        iterationThread = Thread.currentThread();
    }

    /** Delivers the collected outcomes. Requires the core lock. */
    public void endIteration() {
        iterationThread = null;
        if (answered.isEmpty()) {
            return;
        }
        boolean lendsThread = callbacks.usesOwnThreads;
        if (lendsThread) {
            deliveries.add(beforeCallbacks);
        }
        closeAnswered();
        if (lendsThread) {
            deliveries.add(afterCallbacks);
        }
        try {
            callbacks.runAll(deliveries);
        } finally {
            deliveries.clear();
        }
    }

    private void closeAnswered() {
        synchronized (this) {
            answered.removeIf(ticket -> !remove(ticket));
        }
        for (int i = 0; i < answered.size(); i++) {
            Ticket ticket = answered.get(i);
            ticket.count(ticket.answer());
            deliveries.add(callbacks.results().releaseAfter(ticket, ticket.countedBytes));
        }
        answered.clear();
    }

    /** Completes all open commands with the outcomes for their payloads. A lookup has no payload. */
    public void completeAll(Function<byte @Nullable [], CommandOutcome> outcomes) {
        List<Ticket> open = new ArrayList<>();
        synchronized (this) {
            for (Ticket ticket = newest; ticket != null; ticket = ticket.older) {
                open.add(ticket);
            }
        }
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).complete(outcomes.apply(open.get(i).command()));
        }
    }

    private synchronized Ticket add(Ticket ticket) {
        ticket.older = newest;
        if (newest != null) {
            newest.newer = ticket;
        }
        newest = ticket;
        size++;
        return ticket;
    }

    /** Returns false if the ticket was already closed. Requires the monitor. */
    private boolean remove(Ticket ticket) {
        if (ticket.closed) {
            return false;
        }
        ticket.closed = true;
        if (ticket.older != null) {
            ticket.older.newer = ticket.newer;
        }
        if (ticket.newer != null) {
            ticket.newer.older = ticket.older;
        } else {
            newest = ticket.older;
        }
        ticket.older = null;
        ticket.newer = null;
        size--;
        return true;
    }

    private synchronized boolean close(Ticket ticket) {
        return remove(ticket);
    }

    /** One waiting caller. As a task, the ticket delivers the outcome that an iteration has produced. */
    public final class Ticket implements SubmittedCommand.Completion, Runnable {

        private byte @Nullable [] command;
        private final SubmittedCommand.Completion completion;
        private final long submittedNanos;
        private @Nullable Ticket older;
        private @Nullable Ticket newer;
        private boolean closed;
        private @Nullable CommandOutcome answer;
        private int countedBytes;

        Ticket(byte @Nullable [] command, SubmittedCommand.Completion completion, long submittedNanos) {
            this.command = command;
            this.submittedNanos = submittedNanos;
            this.completion = completion;
        }

        /** Returns null for a lookup, and after the outcome. */
        public byte @Nullable [] command() {
            return command;
        }

        @Override
        public void complete(CommandOutcome outcome) {
            command = null; // The callback may wait for long.
            if (iterationThread != Thread.currentThread()) {
                if (close(this)) {
                    count(outcome);
                    callbacks.complete(completion, outcome);
                }
            } else if (answer == null) {
                answer = outcome;
                answered.add(this);
                if (outcome.resultBytes() > HeapBudget.CALL_BYTES) {
                    countedBytes = outcome.resultBytes();
                    callbacks.results().add(countedBytes);
                }
            }
        }

        private CommandOutcome answer() {
            return Objects.requireNonNull(answer);
        }

        private void count(CommandOutcome outcome) {
            if (submittedNanos != LOOKUP) {
                meter.onLocalOutcome(outcome, submittedNanos);
            }
        }

        @Override
        public void run() {
            CommandOutcome outcome = answer();
            if (countedBytes > 0) {
                answer = outcome.withoutResult(); // The future has a copy, and its callback may block for long.
            }
            completion.complete(outcome);
        }
    }
}
