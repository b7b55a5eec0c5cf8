// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.node.apply.ApplyTask.CommandStatus;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.session.SessionResult;
import java.util.Iterator;
import java.util.TreeMap;

/**
 * Enforces deadlines for callers that look up the outcome of an earlier command. The applying thread runs the lookups,
 * and it may be stalled. Each caller gets the result, or a fallback outcome at its deadline.
 *
 * <p>Used only by the driver's thread.
 */
public final class OutcomeQueries {

    /** @param unknown the outcome if the deadline passes, or if the session table cannot answer */
    private record Waiting(long deadlineMillis, SubmittedCommand.Completion completion, CommandOutcome unknown) {}

    private final TreeMap<Long, Waiting> waiting = new TreeMap<>();
    private long lastId;
    private long nextDeadlineMillis = Long.MAX_VALUE;

    /** Registers a caller and returns the id for {@link #onLookedUp}. */
    public long begin(long deadlineMillis, SubmittedCommand.Completion completion, CommandOutcome unknown) {
        waiting.put(++lastId, new Waiting(deadlineMillis, completion, unknown));
        nextDeadlineMillis = Math.min(nextDeadlineMillis, deadlineMillis);
        return lastId;
    }

    /** Completes a lookup, unless it has expired. */
    public void onLookedUp(long id, CommandStatus status) {
        Waiting lookup = waiting.remove(id);
        if (lookup != null) {
            lookup.completion.complete(outcomeOf(status, lookup.unknown));
        }
    }

    private static CommandOutcome outcomeOf(CommandStatus status, CommandOutcome unknown) {
        SessionResult result = status.result();
        return switch (status.fate()) {
            case TOOK_EFFECT -> result == null ? new CommandOutcome.ResultGone(null) : CommandOutcome.of(result);
            case NEVER -> NodeOutcomes.LOST;
            case NOT_YET, FORGOTTEN -> unknown;
        };
    }

    /** Completes the expired lookups. Scans them only when a deadline may have passed. */
    public void expire(long nowMillis) {
        if (nowMillis < nextDeadlineMillis) {
            return;
        }
        nextDeadlineMillis = Long.MAX_VALUE;
        for (Iterator<Waiting> iterator = waiting.values().iterator(); iterator.hasNext(); ) {
            Waiting each = iterator.next();
            if (nowMillis >= each.deadlineMillis) {
                iterator.remove();
                each.completion.complete(each.unknown);
            } else {
                nextDeadlineMillis = Math.min(nextDeadlineMillis, each.deadlineMillis);
            }
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }
}
