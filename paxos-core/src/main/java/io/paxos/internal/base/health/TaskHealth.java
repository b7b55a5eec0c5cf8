// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows which {@link MonitoredTask}s of one node or host fail or hang. The health and the metric {@code
 * paxos.tasks.failing} both read it. It needs no timer, so it wakes no sleeping replica. Thread-safe.
 */
public final class TaskHealth {
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Failure(String cause, long nanos) {}

    private static final class State {
        final CallTimer calls = new CallTimer();
        volatile @Nullable Failure failure;
        volatile Supplier<List<String>> problems = List::of;
    }

    private final LongSupplier clockNanos;
    private final Map<MonitoredTask, State> states = new ConcurrentHashMap<>(4);

    public TaskHealth(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    private State stateOf(MonitoredTask task) {
        State state = states.get(task);
        return state != null ? state : states.computeIfAbsent(task, key -> new State());
    }

    /** Keeps only the exception's type. Its message can contain the application's data, and the health is public. */
    public void onFailure(MonitoredTask task, Throwable thrown) {
        onFailure(task, thrown.getClass().getName());
    }

    public void onFailure(MonitoredTask task, String cause) {
        stateOf(task).failure = new Failure(cause, clockNanos.getAsLong());
    }

    public void onSuccess(MonitoredTask task) {
        State state = states.get(task);
        if (state != null) {
            state.failure = null;
        }
    }

    /** Records the start of a call that may hang. The caller must end the result in a {@code finally} block. */
    public CallTimer.Calls begin(MonitoredTask task) {
        return stateOf(task).calls.begin(clockNanos.getAsLong());
    }

    /** Makes a call that may hang. */
    public <T> T call(MonitoredTask task, Supplier<T> call) {
        CallTimer.Calls calls = begin(task);
        try {
            return call.get();
        } finally {
            calls.end();
        }
    }

    /** Adds the reasons of a task that keeps its own state. The supplier must not block. */
    public void include(MonitoredTask task, Supplier<List<String>> problems) {
        stateOf(task).problems = problems;
    }

    public boolean isFailing(MonitoredTask task) {
        return !reasonsOf(task).isEmpty();
    }

    public List<Problem> problems() {
        return states.keySet().stream()
                .sorted()
                .flatMap(task -> task.code().problems(reasonsOf(task)).stream())
                .toList();
    }

    /** Returns the texts of {@link #problems}. */
    public List<String> reasons() {
        return Problem.texts(problems());
    }

    private List<String> reasonsOf(MonitoredTask task) {
        State state = states.get(task);
        if (state == null) {
            return List.of();
        }
        List<String> reasons = new ArrayList<>(state.problems.get());
        long nowNanos = clockNanos.getAsLong();
        Failure failure = state.failure;
        if (failure != null
                && (task.ends == MonitoredTask.Ends.AT_SUCCESS || nowNanos - failure.nanos < RECENT_NANOS)) {
            reasons.add(task.subject + " has failed (" + failure.cause + "): " + task.consequence);
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(state.calls.oldestNanos(nowNanos));
        if (seconds >= task.hangSeconds) {
            reasons.add(task.subject + " has hung for " + seconds + " s: " + task.consequence);
        }
        return Collections.unmodifiableList(reasons);
    }
}
