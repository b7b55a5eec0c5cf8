// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.simulation.check.Model;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a history is linearizable. Each operation must appear to take effect at one instant between its
 * invocation and its response. In that order, the model must produce the recorded outputs. See Herlihy and Wing,
 * <i>Linearizability: a correctness condition for concurrent objects</i>, 1990.
 * <pre>{@code
 * History.Builder<Register.Input<String>, Optional<String>> record = History.builder();
 * int write = record.invoke(1, new Register.Write<>("a"), now());
 * ... // the request; if it times out: record.leaveOpen(write)
 * record.acknowledge(write, now());
 * ...
 * LinearizabilityChecker.of(new Register<String>()).assertLinearizable(record.build());
 * }</pre>
 *
 * <p>If the history has marks from {@link History.Builder#markApplied}, the checker tries the log's order first. That
 * takes one step per operation. It searches for another order only if this one fails.
 *
 * <p>The problem is NP-complete, so the search has limits. If it reaches one, the verdict is {@link Verdict.Undecided}.
 * The checker reads no clock; use {@link #cancelledWhen} for a deadline.
 *
 * <p>Immutable, and thread-safe if the model is. Without cancellation, the verdict depends only on history, model and
 * limits.
 *
 * @param <S> states of the model
 * @param <I> inputs of the model
 * @param <O> outputs of the model
 */
public final class LinearizabilityChecker<S, I, O> {
    /**
     * The default limit on calls of {@link Model#step} per {@link Model#key}: about ten seconds with a simple model.
     */
    public static final long STEPS_MAX_DEFAULT = 50_000_000;

    /**
     * The default limit of stored configurations, which are the positions that the search has visited. They take about
     * 100 MB with small states.
     */
    public static final int CONFIGURATIONS_MAX_DEFAULT = 500_000;

    private final Model<S, I, O> model;
    private final SearchLimits limits;

    private LinearizabilityChecker(
            Model<S, I, O> model, long stepsMax, int configurationsMax, long bytesMax, BooleanSupplier cancelled) {
        this.model = model;
        this.limits = new SearchLimits(stepsMax, configurationsMax, bytesMax, cancelled);
    }

    /** Creates a checker with the default limits and no cancellation. */
    public static <S, I, O> LinearizabilityChecker<S, I, O> of(Model<S, I, O> model) {
        return new LinearizabilityChecker<>(
                Objects.requireNonNull(model, "model"),
                STEPS_MAX_DEFAULT,
                CONFIGURATIONS_MAX_DEFAULT,
                Runtime.getRuntime().maxMemory() / 2,
                () -> false);
    }

    /**
     * Returns a copy with another limit on the calls of {@link Model#step} per key.
     *
     * @throws IllegalArgumentException if the limit is below 1
     */
    public LinearizabilityChecker<S, I, O> stepsMax(long stepsMaxPerKey) {
        checkArgument(stepsMaxPerKey >= 1, "stepsMax: " + stepsMaxPerKey + " is less than 1");
        return new LinearizabilityChecker<>(
                model, stepsMaxPerKey, limits.configurationsMax(), limits.memoryBytesMax(), limits.cancelled());
    }

    /**
     * Returns a copy with another limit on stored configurations. Each takes about 200 bytes plus its state.
     *
     * @throws IllegalArgumentException if the limit is below 1
     */
    public LinearizabilityChecker<S, I, O> configurationsMax(int configurationsMaxAtOnce) {
        checkArgument(
                configurationsMaxAtOnce >= 1, "configurationsMax: " + configurationsMaxAtOnce + " is less than 1");
        return new LinearizabilityChecker<>(
                model, limits.stepsMax(), configurationsMaxAtOnce, limits.memoryBytesMax(), limits.cancelled());
    }

    /**
     * Returns a copy with another limit on the estimated memory of stored configurations, including their states. The
     * default is half of the maximum heap.
     *
     * @throws IllegalArgumentException if the limit is below 1
     */
    public LinearizabilityChecker<S, I, O> memoryBytesMax(long bytesMax) {
        checkArgument(bytesMax >= 1, "memoryBytesMax: " + bytesMax + " is less than 1");
        return new LinearizabilityChecker<>(
                model, limits.stepsMax(), limits.configurationsMax(), bytesMax, limits.cancelled());
    }

    /**
     * Returns a copy whose search ends undecided when the supplier returns true.
     *
     * @param supplier called on the checking thread, before each search and every
     *     {@value LinearizationSearch#STEPS_PER_POLL} steps of it
     */
    public LinearizabilityChecker<S, I, O> cancelledWhen(BooleanSupplier supplier) {
        Objects.requireNonNull(supplier, "cancelledWhen");
        return new LinearizabilityChecker<>(
                model, limits.stepsMax(), limits.configurationsMax(), limits.memoryBytesMax(), supplier);
    }

    /**
     * Checks the keys in order, until one is not linearizable. It continues after an undecided key, because a later key
     * may show a violation.
     */
    public Verdict<I, O> check(History<I, O> history) {
        Map<Object, List<Integer>> byKey = new LinkedHashMap<>();
        List<Operation<I, O>> operations = history.operations();
        for (int i = 0; i < operations.size(); i++) {
            byKey.computeIfAbsent(model.key(operations.get(i).input()), key -> new ArrayList<>())
                    .add(i);
        }
        List<Verdict.Order<I, O>> orders = new ArrayList<>(byKey.size());
        List<Verdict<I, O>> undecided = new ArrayList<>();
        Map<Object, List<LogReplay.Logged>> logs = LogReplay.logsByKey(model, history);
        for (Map.Entry<Object, List<Integer>> part : byKey.entrySet()) {
            List<LogReplay.Logged> log = logs.get(part.getKey());
            Verdict<I, O> verdict = log == null
                    ? search(history, part.getKey(), part.getValue())
                    : replayOrSearch(history, part.getKey(), part.getValue(), log);
            if (verdict instanceof Verdict.NotLinearizable<I, O>) {
                return verdict;
            }
            if (verdict instanceof Verdict.Linearizable<I, O> linearizable) {
                orders.addAll(linearizable.orders());
            } else {
                undecided.add(verdict);
            }
        }
        return undecided.isEmpty() ? new Verdict.Linearizable<>(orders) : undecided.get(0);
    }

    private Verdict<I, O> replayOrSearch(
            History<I, O> history, Object key, List<Integer> operations, List<LogReplay.Logged> log) {
        LogReplay<S, I, O> replay = new LogReplay<>(model, history, key, log);
        Verdict<I, O> replayed = replay.run(operations, limits.stepsMax());
        if (replayed != null) {
            return replayed;
        }
        Verdict<I, O> searched = search(history, key, operations);
        return searched instanceof Verdict.Undecided<I, O> undecided
                ? new Verdict.Undecided<>(key, undecided.reason() + "; " + replay.obstacle())
                : searched;
    }

    private Verdict<I, O> search(History<I, O> history, Object key, List<Integer> operations) {
        OperationTimeline<I, O> timeline = new OperationTimeline<>(history, operations);
        Verdict<I, O> verdict = new LinearizationSearch<>(model, key, timeline, true, limits).run();
        if (!(verdict instanceof Verdict.NotLinearizable<I, O>)) {
            return verdict;
        }
        // The first search prunes: it can abandon an order long before the operation with the wrong answer. Search
        // again without pruning, so that the verdict names that operation.
        Verdict<I, O> unpruned = new LinearizationSearch<>(model, key, timeline, false, limits).run();
        return unpruned instanceof Verdict.NotLinearizable<I, O> ? unpruned : verdict;
    }

    /**
     * Asserts that the history is linearizable.
     *
     * @throws AssertionError with the verdict's explanation, if the history is not linearizable or the check is
     *     undecided
     */
    public void assertLinearizable(History<I, O> history) {
        Verdict<I, O> verdict = check(history);
        if (!verdict.isLinearizable()) {
            throw new AssertionError(verdict.explanation());
        }
    }
}
