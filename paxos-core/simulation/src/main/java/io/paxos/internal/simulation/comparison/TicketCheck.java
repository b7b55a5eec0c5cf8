// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Checks that a counter is linearizable. Each command adds 1 and returns the new sum, which is the command's
 * <em>ticket</em>. Tickets reveal the order of the commands, so the check needs no search.
 */
public final class TicketCheck {

    private final Consumer<String> violations;
    private final BitSet tickets = new BitSet();
    private long submittedCount;

    /** @param violations receives a description of each violation */
    public TicketCheck(Consumer<String> violations) {
        this.violations = violations;
    }

    /** Records the start of a command, and returns the receiver of its ticket. */
    public LongConsumer begin() {
        submittedCount++;
        long ticketMin = Math.max(1, tickets.length());
        return ticket -> {
            if (ticket < ticketMin || ticket > submittedCount) {
                violations.accept(
                        "ticket " + ticket + " is outside the possible range " + ticketMin + ".." + submittedCount);
            } else if (tickets.get((int) ticket)) {
                violations.accept("two commands received ticket " + ticket);
            } else {
                tickets.set((int) ticket);
            }
        };
    }
}
