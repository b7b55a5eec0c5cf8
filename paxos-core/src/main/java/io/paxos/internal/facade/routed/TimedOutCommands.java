// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Keeps the capacity of relayed commands that have ended as unknown. Their session still holds and resends them, so
 * groups without a quorum could otherwise exhaust the heap. Only the relay's inputs and runs use this class.
 */
final class TimedOutCommands {

    private record Held(CommandOutcome.Unknown command, int bytes) {}

    private final SubmissionLimiter limiter;
    private final BiConsumer<Integer, OutcomeQuery> queries;

    /** For each group with an open query, the commands that have timed out since. */
    private final Map<Integer, List<Held>> later = new HashMap<>();

    /** @param queries passes a query to the relay, in a later input */
    TimedOutCommands(SubmissionLimiter limiter, BiConsumer<Integer, OutcomeQuery> queries) {
        this.limiter = limiter;
        this.queries = queries;
    }

    void add(int group, CommandOutcome.Unknown command, int bytes) {
        List<Held> waiting = later.get(group);
        if (waiting == null) {
            awaitEnd(group, List.of(new Held(command, bytes)));
        } else {
            waiting.add(new Held(command, bytes));
        }
    }

    /** A session ends its commands in order, so one query covers them all. */
    private void awaitEnd(int group, List<Held> commands) {
        later.put(group, new ArrayList<>());
        CommandOutcome.Unknown last = commands.get(commands.size() - 1).command;
        queries.accept(
                group, new OutcomeQuery(last.session(), last.boot(), last.sequence(), Long.MAX_VALUE, outcome -> {
                    commands.forEach(held -> limiter.release(held.bytes));
                    List<Held> next = Objects.requireNonNull(later.remove(group));
                    if (!next.isEmpty()) {
                        awaitEnd(group, next);
                    }
                }));
    }
}
