// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prunes the search with knowledge of later answers. It relies on {@link Model#needs}, {@link Model#makes},
 * {@link Model#asksFor} and {@link Model#rises}. Without these hints, it prunes nothing.
 * <ul>
 *   <li>If an answer needs a state that cannot recur, the search must place that answer before leaving the state. A
 *       state cannot recur if only one operation produces it, or if states only rise. See the zones in Gibbons and
 *       Korach, <i>Testing shared memories</i>, 1997, section 4.
 *   <li>States that no operation can distinguish count as one. Open operations that lead only to them are equivalent.
 * </ul>
 *
 * <p>{@link LinearizationSearch} defines the terms placed, explained and open.
 */
final class SearchPruner<S, I, O> {

    private static final int[] NONE = {};

    private final Model<S, I, O> model;
    private final OperationTimeline<I, O> timeline;
    private final Map<S, Integer> producerCounts = new HashMap<>();
    private final Map<S, int[]> dependents = new HashMap<>();
    private final Set<S> expectedStates = new HashSet<>();
    private final @Nullable NavigableMap<S, List<Need<S>>> sortedNeeds;
    private final boolean knowsProducers;
    private final @Nullable S representative;

    /** A state, and the indexes of the answered operations that need it. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Need<S>(S state, int[] answers) {}

    /** @param prunes if false, ignores the model's hints, and only recognizes open operations with equal inputs */
    SearchPruner(Model<S, I, O> model, OperationTimeline<I, O> timeline, boolean prunes) {
        this.model = model;
        this.timeline = timeline;
        this.knowsProducers = prunes && countProducers();
        if (prunes) {
            indexDependents();
        }
        this.representative = knowsProducers ? anyUnobservedState() : null;
        this.sortedNeeds = prunes ? sortedNeeds(model.rises(inputs())) : null;
    }

    private List<I> inputs() {
        return operations().map(Operation::input).toList();
    }

    /** Returns the answered operations, and then the open ones. */
    private Stream<Operation<I, O>> operations() {
        return Stream.concat(
                IntStream.range(0, timeline.answeredCount()).mapToObj(timeline::answered),
                IntStream.range(0, timeline.openCount()).mapToObj(timeline::open));
    }

    private void indexDependents() {
        for (int j = 0; j < timeline.answeredCount(); j++) {
            S needed = model.needs(
                    timeline.answered(j).input(), timeline.answered(j).output());
            if (needed != null) {
                dependents.merge(needed, new int[] {j}, SearchPruner::concatenate);
            }
        }
    }

    private static int[] concatenate(int[] first, int[] second) {
        int[] result = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, result, first.length, second.length);
        return result;
    }

    /** Counts the operations that produce each state. Returns false if the model gives no hint for one of them. */
    private boolean countProducers() {
        producerCounts.put(model.initial(), 1);
        return operations().allMatch(this::countProducer);
    }

    private boolean countProducer(Operation<I, O> operation) {
        S expectedState = model.asksFor(operation.input());
        if (expectedState != null) {
            expectedStates.add(expectedState);
        }
        if (model.changesNothing(operation.input(), operation.output())) {
            return true;
        }
        S newState = model.makes(operation.input());
        if (newState != null) {
            producerCounts.merge(newState, 1, Integer::sum);
        }
        return newState != null;
    }

    private @Nullable S anyUnobservedState() {
        return producerCounts.keySet().stream()
                .filter(this::isUnobserved)
                .findFirst()
                .orElse(null);
    }

    private boolean isUnobserved(S state) {
        return !dependents.containsKey(state) && !expectedStates.contains(state);
    }

    private @Nullable NavigableMap<S, List<Need<S>>> sortedNeeds(@Nullable Comparator<? super S> order) {
        if (order == null) {
            return null;
        }
        NavigableMap<S, List<Need<S>>> sorted = new TreeMap<>(order);
        dependents.forEach((state, answers) ->
                sorted.computeIfAbsent(state, none -> new ArrayList<>(1)).add(new Need<>(state, answers)));
        return sorted;
    }

    /** Returns the representative of all states that no operation can distinguish from this one. */
    S representativeOf(S state) {
        return representative != null && isUnobserved(state) ? representative : state;
    }

    /** Returns, for each open operation, the closest earlier one with the same effect, or -1. */
    int[] earlierEquivalents() {
        int[] earlierEquivalents = new int[timeline.openCount()];
        Map<Object, Integer> lastByEffect = new HashMap<>();
        for (int k = 0; k < earlierEquivalents.length; k++) {
            Integer previous =
                    lastByEffect.put(equivalenceKeyOf(timeline.open(k).input()), k);
            earlierEquivalents[k] = previous == null ? -1 : previous;
        }
        return earlierEquivalents;
    }

    /**
     * Returns the order in which to try open operations. If the state only grows, like a counter, the largest increases
     * come first. One operation can then explain the difference between two answers, which leaves the smaller ones for
     * later answers.
     */
    int[] openOrder() {
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, timeline.openCount()).boxed().toList());
        Comparator<? super S> stateOrder = sortedNeeds == null ? null : sortedNeeds.comparator();
        if (stateOrder != null) {
            order.sort((a, b) -> stateOrder.compare(stateAfterOpen(b), stateAfterOpen(a)));
        }
        return order.stream().mapToInt(Integer::intValue).toArray();
    }

    private S stateAfterOpen(int k) {
        S next = model.step(model.initial(), timeline.open(k).input(), null);
        return next == null ? model.initial() : next;
    }

    /** Returns equal keys for equivalent inputs. All inputs with an unobserved effect share the key {@code this}. */
    private Object equivalenceKeyOf(I input) {
        S newState = model.makes(input);
        boolean hasUnobservedEffect =
                representative != null && newState != null && model.asksFor(input) == null && isUnobserved(newState);
        return hasUnobservedEffect ? this : input;
    }

    /**
     * Returns whether a transition makes it impossible to place the remaining answers.
     *
     * @param explained the number of explained responses
     * @param placed the operations in flight that are placed, including the one that causes the transition
     */
    boolean isDeadEnd(S from, S to, int explained, long[] placed) {
        if (from.equals(to)) {
            return false;
        }
        if (sortedNeeds != null) {
            return isDeadEnd(sortedNeeds, from, to, explained, placed);
        }
        return knowsProducers
                && producerCounts.getOrDefault(from, 0) <= 1
                && isAnyUnplaced(dependents.getOrDefault(from, NONE), explained, placed);
    }

    private boolean isDeadEnd(NavigableMap<S, List<Need<S>>> needs, S from, S to, int explained, long[] placed) {
        for (List<Need<S>> passedNeeds : needs.subMap(from, true, to, false).values()) {
            for (Need<S> need : passedNeeds) {
                if (isAnyUnplaced(need.answers, explained, placed)) {
                    return true;
                }
            }
        }
        // Check that the new state can lead to the lowest state that an unplaced answer needs. Later transitions check
        // the higher ones.
        for (List<Need<S>> laterNeeds : needs.tailMap(to, true).values()) {
            boolean isNearest = false;
            for (Need<S> need : laterNeeds) {
                if (isAnyUnplaced(need.answers, explained, placed)) {
                    if (!model.mayLead(to, need.state)) {
                        return true;
                    }
                    isNearest = true;
                }
            }
            if (isNearest) {
                return false;
            }
        }
        return false;
    }

    private boolean isAnyUnplaced(int[] answers, int explained, long[] placed) {
        // The last operation is the most likely to be unplaced.
        for (int i = answers.length - 1; i >= 0; i--) {
            int j = answers[i];
            if (j >= explained
                    && !(timeline.isInvokedBefore(j, explained) && BitSets.contains(placed, timeline.bitIndex(j)))) {
                return true;
            }
        }
        return false;
    }
}
