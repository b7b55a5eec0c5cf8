// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether the log's order is a linearization of one key's operations. That takes one step per operation. The
 * replay checks real time and all outputs, so a wrong mark in the history cannot make a violation pass.
 */
final class LogReplay<S, I, O> {

    private static final int STATE_CHARACTERS_MAX = 1_000;

    /** An operation, by its index in the history, with the agreed time that it saw. */
    record Logged(int operation, long agreedTimeMillis) {}

    private final Model<S, I, O> model;
    private final History<I, O> history;
    private final Object key;
    private final List<Logged> log;
    private final List<Operation<I, O>> order = new ArrayList<>();
    private Verdict.@Nullable NotLinearizable<I, O> firstRejection;
    private boolean dependsOnTime;
    private @Nullable String obstacle;

    /** @param log the key's part of {@link #logsByKey} */
    LogReplay(Model<S, I, O> model, History<I, O> history, Object key, List<Logged> log) {
        this.model = model;
        this.history = history;
        this.key = key;
        this.log = log;
    }

    /** Returns the marked operations of each key, in the log's order. */
    static <I> Map<Object, List<Logged>> logsByKey(Model<?, I, ?> model, History<I, ?> history) {
        record Marked(int operation, LogPlace place) {}
        List<Marked> marked = new ArrayList<>();
        for (int operation = 0; operation < history.operations().size(); operation++) {
            LogPlace place = history.place(operation);
            if (place != null) {
                marked.add(new Marked(operation, place));
            }
        }
        marked.sort(Comparator.comparing(Marked::place)); // stable: queries of one slot stay in invocation order
        Map<Object, List<Logged>> logs = new HashMap<>();
        long agreedTimeMillis = 0;
        for (Marked each : marked) {
            agreedTimeMillis = Math.max(agreedTimeMillis, each.place.agreedTimeMillis());
            logs.computeIfAbsent(
                            model.key(history.operations().get(each.operation).input()), key -> new ArrayList<>())
                    .add(new Logged(each.operation, agreedTimeMillis));
        }
        return logs;
    }

    /**
     * Replays the log. Call it only once.
     *
     * @param operations the indexes of all operations of the key
     * @return null if another order may still explain the history; see {@link #obstacle()}
     */
    @Nullable
    Verdict<I, O> run(List<Integer> operations, long stepsMax) {
        if (log.size() > stepsMax) {
            return new Verdict.Undecided<>(key, SearchLimits.tooManySteps(stepsMax));
        }
        replay();
        obstacle = conflictWithClients(operations);
        if (obstacle != null) {
            // Only the log assigns agreed times to operations, so no other order can be tried.
            return dependsOnTime ? new Verdict.Undecided<>(key, "needs agreed time, but " + obstacle) : null;
        }
        if (firstRejection == null) {
            return new Verdict.Linearizable<>(List.of(new Verdict.Order<>(key, order)));
        }
        obstacle = "in the log's order, the model rejects " + firstRejection.stuck() + " in the state "
                + firstRejection.state();
        return dependsOnTime ? firstRejection : null;
    }

    /** Returns why the log's order is no linearization. */
    @Nullable
    String obstacle() {
        return obstacle;
    }

    /** Continues after a rejected output, to learn whether the model uses agreed time. */
    private void replay() {
        S state = model.initial();
        for (Logged logged : log) {
            Operation<I, O> operation = history.operations().get(logged.operation);
            S current = model.atTime(state, logged.agreedTimeMillis);
            dependsOnTime = dependsOnTime || !current.equals(state);
            S next = model.step(current, operation.input(), operation.output());
            if (next == null) {
                reject(operation, current, logged.agreedTimeMillis);
                next = model.step(current, operation.input(), null);
            } else if (!operation.isOpen() && model.changesNothing(operation.input(), operation.output())) {
                LinearizationSearch.requireUnchanged(operation, current, next);
            }
            state = next == null ? current : next;
            order.add(operation);
        }
    }

    private void reject(Operation<I, O> operation, S state, long agreedTimeMillis) {
        if (firstRejection == null) {
            String text = String.valueOf(state);
            String shown =
                    text.length() <= STATE_CHARACTERS_MAX ? text : text.substring(0, STATE_CHARACTERS_MAX) + "...";
            String time = dependsOnTime ? " at agreed time " + agreedTimeMillis + " ms" : "";
            firstRejection = new Verdict.NotLinearizable<>(
                    new Verdict.Order<>(key, order), shown + time, operation, List.of(), 1);
        }
    }

    /** Describes how the log omits an answered operation or violates real time. Returns null if it does neither. */
    private @Nullable String conflictWithClients(List<Integer> operations) {
        for (int operation : operations) {
            if (history.place(operation) == null && history.response(operation) != History.NEVER) {
                return "the log lacks " + history.operations().get(operation);
            }
        }
        int lastInvoked = log.get(0).operation;
        for (Logged logged : log) {
            if (history.precedes(logged.operation, lastInvoked)) {
                return "the log has " + history.operations().get(lastInvoked) + " before "
                        + history.operations().get(logged.operation) + ", which ended earlier";
            }
            if (history.invocation(logged.operation) > history.invocation(lastInvoked)) {
                lastInvoked = logged.operation;
            }
        }
        return null;
    }
}
