// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.typed.Codec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the calls of a run are strictly serializable. Each script that writes also emits an event, so the log
 * shows their order. The checker runs them on a {@link TableModel} in that order. Each other answer must come from one
 * of the resulting states, and all places must respect real time.
 */
final class TableHistory {
    enum End {
        OPEN,
        ANSWERED,
        NO_EFFECT
    }

    /** One call, as its caller has seen it. */
    static final class Call {
        final int id;
        final TableScript script;
        final @Nullable String request;
        final long invokedMicros;

        /** The time of each run of the function. */
        final List<Long> runMicros = new ArrayList<>();

        End end = End.OPEN;
        long endedMicros;

        @Nullable
        String answer;

        /** Twice the number of commits up to its own, or one more for a call that lies between two commits. */
        private int place = -1;

        private Call(int id, TableScript script, @Nullable String request, long invokedMicros) {
            this.id = id;
            this.script = script;
            this.request = request;
            this.invokedMicros = invokedMicros;
        }

        @Override
        public String toString() {
            return "call " + id + " (" + script + ", request " + request + ", " + end + " '" + answer + "')";
        }
    }

    private final long retentionMicros;
    private final List<Call> calls = new ArrayList<>();
    private final TreeMap<Position, List<Long>> eventsByPosition = new TreeMap<>();
    private final List<TableModel> states = new ArrayList<>(List.of(new TableModel()));

    TableHistory(long retentionMillis) {
        this.retentionMicros = 1_000 * retentionMillis;
    }

    Call invoke(TableScript script, @Nullable String request, long nowMicros) {
        calls.add(new Call(calls.size(), script, request, nowMicros));
        return calls.get(calls.size() - 1);
    }

    List<Call> calls() {
        return calls;
    }

    /** Records a run of the function, and returns its event. */
    static long onRun(Call call, long nowMicros) {
        call.runMicros.add(nowMicros);
        return (long) call.id << Integer.SIZE | (call.runMicros.size() - 1);
    }

    /** Returns false if another replica has emitted other events for this entry. */
    boolean onApplied(Entry entry) {
        List<Long> events = entry.events().stream().map(Codec.LONG::decode).toList();
        return eventsByPosition
                .computeIfAbsent(entry.position(), each -> events)
                .equals(events);
    }

    /** Throws an {@link AssertionError} for a violation. Returns the final state. */
    TableModel check() {
        Map<String, Call> lastExecutions = new TreeMap<>();
        for (List<Long> events : eventsByPosition.values()) {
            for (long event : events) {
                Call call = calls.get((int) (event >>> Integer.SIZE));
                replay(call);
                Call earlier = call.request == null ? null : lastExecutions.put(call.request, call);
                // The margin is for the drift of the clocks.
                assertTrue(
                        earlier == null
                                || call.runMicros.get((int) event) - earlier.invokedMicros >= retentionMicros / 2,
                        () -> "a request has run twice: " + earlier + " and " + call);
            }
        }
        checkOrder();
        return states.get(states.size() - 1);
    }

    private void replay(Call call) {
        assertEquals(-1, call.place, () -> call + " has committed twice");
        assertTrue(call.end != End.NO_EFFECT && !call.script.isThrowing(), () -> call + " has committed");
        TableModel state = states.get(states.size() - 1).copy();
        String result = call.script.run(state, () -> {});
        assertTrue(call.end == End.OPEN || result.equals(call.answer), () -> call + " should have read " + result);
        if (call.request != null) {
            state.requests.put(call.request, result);
        }
        states.add(state);
        call.place = 2 * (states.size() - 1);
    }

    /** Gives each call without a commit the earliest possible place, which leaves the most choices for later ones. */
    private void checkOrder() {
        List<Call> answered = calls.stream()
                .filter(call -> call.end == End.ANSWERED)
                .sorted(Comparator.comparingLong(call -> call.endedMicros))
                .toList();
        TreeMap<Long, Integer> placeMinByMicros = new TreeMap<>(Map.of(Long.MIN_VALUE, 1));
        for (Call call : answered) {
            if (call.place < 0) {
                call.place = findPlace(
                        call, placeMinByMicros.lowerEntry(call.invokedMicros).getValue());
            }
            placeMinByMicros.put(
                    call.endedMicros,
                    Math.max(call.place, placeMinByMicros.lastEntry().getValue()));
        }
        for (Call call : calls) {
            int placeMin = placeMinByMicros.lowerEntry(call.invokedMicros).getValue();
            assertTrue(call.place < 0 || call.place >= placeMin, () -> call + " precedes a call that had ended");
        }
    }

    private int findPlace(Call call, int placeMin) {
        boolean hasNoEvent = call.script.isThrowing() || (!call.script.writes() && call.request == null);
        for (int commits = placeMin / 2; commits < states.size(); commits++) {
            TableModel state = states.get(commits);
            boolean isRepetition = call.request != null && call.answer.equals(state.requests.get(call.request));
            if (isRepetition || (hasNoEvent && call.answer.equals(answerIn(state.copy(), call.script)))) {
                return 2 * commits + 1;
            }
        }
        throw new AssertionError(call + " has an answer that no state during the call explains");
    }

    private static String answerIn(TableModel state, TableScript script) {
        try {
            return script.run(state, () -> {});
        } catch (TableScript.Refusal refusal) {
            return refusal.getMessage();
        }
    }
}
