// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Stores outcomes that arrived after their command had timed out, and answers queries for them. Not thread-safe. */
final class LateOutcomes {

    private record Key(SessionId session, long boot, long sequence) {
        static Key of(OutcomeQuery query) {
            return new Key(query.session(), query.boot(), query.sequence());
        }
    }

    private final OutcomeCache<Key> outcomes = new OutcomeCache<>();
    private final List<OutcomeQuery> queries = new ArrayList<>();

    void add(Command command, CommandOutcome outcome) {
        Key key = new Key(command.session(), command.boot(), command.sequence());
        outcomes.add(key, outcome);
        removeQueries(
                query -> Key.of(query).equals(key), query -> query.callback().accept(outcome));
    }

    /** Answers the query at once, unless its command is still in flight. */
    void query(OutcomeQuery query, boolean inFlight) {
        CommandOutcome known = outcomes.get(Key.of(query));
        if (known != null) {
            query.callback().accept(known);
        } else if (inFlight) {
            queries.add(query);
        } else {
            query.completeAsUnknown();
        }
    }

    void completeOverdueQueries(long nowMillis) {
        if (!queries.isEmpty()) {
            removeQueries(query -> query.deadlineMillis() <= nowMillis, OutcomeQuery::completeAsUnknown);
        }
    }

    void completeAllQueries() {
        removeQueries(query -> true, OutcomeQuery::completeAsUnknown);
    }

    private void removeQueries(Predicate<OutcomeQuery> filter, Consumer<OutcomeQuery> completion) {
        for (OutcomeQuery query : queries) {
            if (filter.test(query)) {
                completion.accept(query);
            }
        }
        queries.removeIf(filter);
    }
}
