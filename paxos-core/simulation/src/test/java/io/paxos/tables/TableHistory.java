// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.typed.Codec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

        /** For each run of the function, the latest agreed time that any replica had applied. */
        final List<Long> runMillis = new ArrayList<>();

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

    private final long retentionMillis;
    private final List<Call> calls = new ArrayList<>();
    private final TreeMap<Position, List<Long>> eventsByPosition = new TreeMap<>();
    private final Map<Position, Long> agreedMillisByPosition = new TreeMap<>();
    private final List<TableModel> states = new ArrayList<>(List.of(new TableModel()));
    private final Map<TableScript, Set<String>> viewsByScript = new LinkedHashMap<>();
    private long agreedMillisMax;

    TableHistory(long retentionMillis) {
        this.retentionMillis = retentionMillis;
    }

    Call invoke(TableScript script, @Nullable String request, long nowMicros) {
        calls.add(new Call(calls.size(), script, request, nowMicros));
        return calls.get(calls.size() - 1);
    }

    List<Call> calls() {
        return calls;
    }

    /** Records a run of the function, and returns its event. */
    long onRun(Call call) {
        call.runMillis.add(agreedMillisMax);
        return (long) call.id << Integer.SIZE | (call.runMillis.size() - 1);
    }

    /** Records what one run of a remote function has read. It must come from one state, even if the run is dropped. */
    void onView(TableScript script, String answer) {
        viewsByScript.computeIfAbsent(script, _ -> new TreeSet<>()).add(answer);
    }

    /** Returns false if another replica has emitted other events for this entry. */
    boolean onApplied(Entry entry) {
        List<Long> events = entry.events().stream().map(Codec.LONG::decode).toList();
        agreedMillisByPosition.put(entry.position(), entry.agreedTimeMillis());
        agreedMillisMax = Math.max(agreedMillisMax, entry.agreedTimeMillis());
        return eventsByPosition
                .computeIfAbsent(entry.position(), each -> events)
                .equals(events);
    }

    /** Throws an {@link AssertionError} for a violation. Returns the final state. */
    TableModel check() {
        Map<String, Long> expiryMillisByRequest = new TreeMap<>();
        eventsByPosition.forEach((position, events) -> {
            for (long event : events) {
                Call call = calls.get((int) (event >>> Integer.SIZE));
                replay(call);
                if (call.request != null) {
                    // Requests expire in agreed time, which jumps with the leader's clock.
                    Long earlierExpiry = expiryMillisByRequest.put(
                            call.request, agreedMillisByPosition.get(position) + retentionMillis);
                    assertTrue(
                            earlierExpiry == null || call.runMillis.get((int) event) >= earlierExpiry,
                            () -> "a request has run twice: " + call);
                }
            }
        });
        checkOrder();
        viewsByScript.forEach((script, views) -> {
            for (int i = 0; i < states.size() && !views.isEmpty(); i++) {
                views.remove(answerIn(states.get(i).copy(), script));
            }
            assertEquals(Set.of(), views, () -> script + " has seen two states");
        });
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
