// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.SubmittedCommand;
import io.paxos.session.client.CommandOutcome;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the commands whose callers still wait. The shutdown completes the remaining commands, even if the
 * {@link CoreLoop} is stuck. Thread-safe.
 */
final class OpenSubmissions {

    /** The value of {@code submittedNanos} that identifies a ticket from {@link #openLookup}. */
    private static final long LOOKUP = Long.MIN_VALUE;

    private final Set<Ticket> open = ConcurrentHashMap.newKeySet();
    private final CallbackExecutor callbacks;
    private final CommandMeter meter;

    OpenSubmissions(CallbackExecutor callbacks, CommandMeter meter) {
        this.meter = meter;
        this.callbacks = callbacks;
    }

    Ticket open(SubmittedCommand.Completion completion) {
        return add(new Ticket(completion, meter.groupTimestamp()));
    }

    /**
     * Opens a ticket for a caller that asks for the outcome of an earlier command. The meter ignores this ticket, so
     * that the command is not counted twice.
     */
    Ticket openLookup(SubmittedCommand.Completion completion) {
        return add(new Ticket(completion, LOOKUP));
    }

    int size() {
        return open.size();
    }

    private Ticket add(Ticket ticket) {
        open.add(ticket);
        return ticket;
    }

    /** Completes all open commands with the same outcome. */
    void completeAll(CommandOutcome outcome) {
        for (Ticket ticket : List.copyOf(open)) {
            ticket.complete(outcome);
        }
    }

    /** Ensures that a command completes exactly once. */
    final class Ticket implements SubmittedCommand.Completion {

        private final SubmittedCommand.Completion completion;
        private final long submittedNanos;

        Ticket(SubmittedCommand.Completion completion, long submittedNanos) {
            this.submittedNanos = submittedNanos;
            this.completion = completion;
        }

        @Override
        public void complete(CommandOutcome outcome) {
            if (open.remove(this)) {
                if (submittedNanos != LOOKUP) {
                    meter.onLocalOutcome(outcome, submittedNanos);
                }
                callbacks.complete(completion, outcome);
            }
        }
    }
}
