// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.session.client.CommandOutcome;
import java.util.Iterator;
import java.util.TreeMap;

/**
 * Enforces deadlines for callers that look up the outcome of an earlier command. The applying thread runs the lookups,
 * and it may be stalled. Each caller gets the result, or a fallback outcome at its deadline.
 *
 * <p>Used only by the driver's thread.
 */
final class OutcomeQueries {

    /** @param timeoutOutcome the outcome if the deadline passes */
    private record Waiting(
            long deadlineMillis, SubmittedCommand.Completion completion, CommandOutcome timeoutOutcome) {}

    private final TreeMap<Long, Waiting> waiting = new TreeMap<>();
    private long lastId;
    private long nextDeadlineMillis = Long.MAX_VALUE;

    /** Registers a caller and returns the id for {@link #onLookedUp}. */
    long begin(long deadlineMillis, SubmittedCommand.Completion completion, CommandOutcome timeoutOutcome) {
        waiting.put(++lastId, new Waiting(deadlineMillis, completion, timeoutOutcome));
        nextDeadlineMillis = Math.min(nextDeadlineMillis, deadlineMillis);
        return lastId;
    }

    /** Completes a lookup, unless it has expired. */
    void onLookedUp(long id, CommandOutcome outcome) {
        Waiting lookup = waiting.remove(id);
        if (lookup != null) {
            lookup.completion.complete(outcome);
        }
    }

    /** Completes the expired lookups. Scans them only when a deadline may have passed. */
    void expire(long nowMillis) {
        if (nowMillis < nextDeadlineMillis) {
            return;
        }
        nextDeadlineMillis = Long.MAX_VALUE;
        for (Iterator<Waiting> iterator = waiting.values().iterator(); iterator.hasNext(); ) {
            Waiting each = iterator.next();
            if (nowMillis >= each.deadlineMillis) {
                iterator.remove();
                each.completion.complete(each.timeoutOutcome);
            } else {
                nextDeadlineMillis = Math.min(nextDeadlineMillis, each.deadlineMillis);
            }
        }
    }
}
