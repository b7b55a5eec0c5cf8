// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.SubmittedCommand;
import io.paxos.session.client.CommandOutcome;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the commands whose callers still wait. The shutdown completes the remaining ones, even if the core is stuck.
 * Thread-safe.
 */
final class OpenSubmissions {

    /** Replaces the timestamp in the ticket of a lookup. */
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

    /** Opens a ticket for the lookup of an earlier command, whose outcome is already counted. */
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
