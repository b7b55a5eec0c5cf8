// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.SubmittedCommand;
import io.paxos.session.client.CommandOutcome;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tracks the commands whose callers still wait. The shutdown completes the remaining ones, even if the core is stuck.
 * Thread-safe.
 */
final class OpenSubmissions {

    private final Set<Ticket> open = ConcurrentHashMap.newKeySet();
    private final CallbackExecutor callbacks;

    OpenSubmissions(CallbackExecutor callbacks) {
        this.callbacks = callbacks;
    }

    Ticket open(SubmittedCommand.Completion completion) {
        Ticket ticket = new Ticket(completion);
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
        private final AtomicBoolean completed = new AtomicBoolean();

        Ticket(SubmittedCommand.Completion completion) {
            this.completion = completion;
        }

        @Override
        public void complete(CommandOutcome outcome) {
            if (completed.compareAndSet(false, true)) {
                open.remove(this);
                callbacks.complete(completion, outcome);
            }
        }
    }
}
