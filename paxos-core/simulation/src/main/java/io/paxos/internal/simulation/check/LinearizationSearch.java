// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization of one key's operations.
 *
 * <p>To <em>place</em> an operation is to append it to the order under construction. A response is <em>explained</em>
 * once its operation is placed. An <em>open</em> operation has no response, so the search may use it or leave it out.
 *
 * <p>The algorithm is from Wing and Gong, <i>Testing and verifying concurrent objects</i>, 1993. It has two additions
 * from Lowe, <i>Testing for linearizability</i>, 2017. It places an operation only when a response needs it, and it
 * visits each configuration once. A configuration consists of the explained responses, the placed operations in flight,
 * the used open operations, and the state.
 *
 * <p>Four rules prune the search without losing a linearization:
 * <ol>
 *   <li>Place a read-only operation ({@link Model#changesNothing}) as soon as it fits the state. Moving it earlier
 *       affects no other operation.
 *   <li>Skip a configuration if a visited one differs only by using a subset of its open operations. Open operations
 *       are optional, so the visited one allows every continuation too.
 *   <li>Use equivalent open operations in the order of their invocation.
 *   <li>Skip an open operation that would not change the state.
 * </ol>
 *
 * <p>Rule 2 is sound even while the visited configuration is still being searched. Assume that the search missed a
 * linearization. Among the visited configurations that lead to one, take the one with the fewest remaining steps. Its
 * successor was either visited or covered by a visited configuration. Both have fewer remaining steps, which is a
 * contradiction.
 *
 * <p>The path is on the heap, because long histories would overflow the stack.
 */
final class LinearizationSearch<S, I, O> {
    /** The number of steps between two checks for cancellation. */
    static final int STEPS_PER_POLL = 128;

    /** The memory that a stored configuration takes without its state. */
    private static final long CONFIGURATION_BYTES = 200;

    private static final int[] NONE = {};

    private final Model<S, I, O> model;
    private final Object key;
    private final OperationTimeline<I, O> timeline;
    private final SearchLimits limits;
    /** Whether each answered operation is read-only. */
    private final boolean[] readOnly;

    private final SearchPruner<S, I, O> pruner;
    private final int[] earlierEquivalents;
    private final int[] openOrder;

    private final Map<Configuration<S>, List<long[]>> visited = new HashMap<>();
    private final StateSizes stateSizes = new StateSizes();
    private int storedCount;
    private long storedBytes;
    private long visitCount;
    private long steps;
    private @Nullable String stopReason;

    LinearizationSearch(
            Model<S, I, O> model, Object key, OperationTimeline<I, O> timeline, boolean prunes, SearchLimits limits) {
        this.model = model;
        this.key = key;
        this.timeline = timeline;
        this.limits = limits;
        this.readOnly = new boolean[timeline.answeredCount()];
        for (int j = 0; j < readOnly.length; j++) {
            Operation<I, O> operation = timeline.answered(j);
            readOnly[j] = model.changesNothing(operation.input(), operation.output());
        }
        this.pruner = new SearchPruner<>(model, timeline, prunes);
        this.earlierEquivalents = pruner.earlierEquivalents();
        this.openOrder = pruner.openOrder();
    }

    /** Searches until it has a verdict or reaches a limit. Call it only once. */
    Verdict<I, O> run() {
        if (limits.cancelled().getAsBoolean()) {
            return new Verdict.Undecided<>(key, "cancelled before the search began");
        }
        Frame<S> start = new Frame<>(
                null,
                NONE,
                0,
                BitSets.empty(timeline.bitCount()),
                BitSets.empty(timeline.openCount()),
                pruner.representativeOf(model.initial()));
        Frame<S> top = settle(start);
        Frame<S> deepest = top;
        visit(top);
        while (stopReason == null) {
            if (top.explained == timeline.answeredCount()) {
                return new Verdict.Linearizable<>(List.of(new Verdict.Order<>(key, orderOf(top))));
            }
            Frame<S> child = nextChild(top);
            if (child != null) {
                top = child;
                if (top.explained > deepest.explained) {
                    deepest = top;
                }
            } else if (top.parent != null) {
                top = top.parent;
            } else if (stopReason == null) {
                return notLinearizable(deepest);
            }
        }
        return new Verdict.Undecided<>(
                key,
                stopReason + "; at most " + deepest.explained + " of " + timeline.answeredCount()
                        + " responses were explained, after " + visitCount + " configurations and " + steps
                        + " steps");
    }

    /** Returns the next unvisited successor of a configuration, or null. */
    private @Nullable Frame<S> nextChild(Frame<S> frame) {
        int[] inFlight = timeline.inFlight(frame.explained);
        int openCount = timeline.openCountBefore(frame.explained);
        int candidateCount = inFlight.length + openOrder.length;
        while (frame.nextCandidate < candidateCount && stopReason == null) {
            int candidate = frame.nextCandidate++;
            Frame<S> child = candidate < inFlight.length
                    ? placeAnswered(frame, inFlight[candidate])
                    : placeOpen(frame, openOrder[candidate - inFlight.length], openCount);
            if (child != null && visit(child)) {
                return child;
            }
        }
        return null;
    }

    private @Nullable Frame<S> placeAnswered(Frame<S> frame, int j) {
        int bitIndex = timeline.bitIndex(j);
        // settle() has already placed the read-only operations that fit.
        if (readOnly[j] || BitSets.contains(frame.placed, bitIndex)) {
            return null;
        }
        S next = step(frame.state, timeline.answered(j));
        if (next == null) {
            return null;
        }
        S representative = pruner.representativeOf(next);
        long[] placed = BitSets.with(frame.placed, bitIndex);
        return pruner.isDeadEnd(frame.state, representative, frame.explained, placed)
                ? null
                : settle(new Frame<>(frame, new int[] {j}, frame.explained, placed, frame.usedOpen, representative));
    }

    private @Nullable Frame<S> placeOpen(Frame<S> frame, int k, int openCount) {
        int equivalent = earlierEquivalents[k];
        if (k >= openCount
                || BitSets.contains(frame.usedOpen, k)
                || (equivalent >= 0 && !BitSets.contains(frame.usedOpen, equivalent))) {
            return null;
        }
        S next = step(frame.state, timeline.open(k));
        if (next == null) {
            return null;
        }
        S representative = pruner.representativeOf(next);
        return representative.equals(frame.state)
                        || pruner.isDeadEnd(frame.state, representative, frame.explained, frame.placed)
                ? null
                : settle(new Frame<>(
                        frame,
                        new int[] {~k},
                        frame.explained,
                        frame.placed,
                        BitSets.with(frame.usedOpen, k),
                        representative));
    }

    /**
     * Places all read-only operations whose output matches the state. Then advances past the responses of placed
     * operations.
     */
    private Frame<S> settle(Frame<S> frame) {
        long[] placed = frame.placed;
        int explained = frame.explained;
        int[] order = frame.order;
        int length = order.length;
        while (explained < timeline.answeredCount() && stopReason == null) {
            for (int j : timeline.inFlight(explained)) {
                int bitIndex = timeline.bitIndex(j);
                if (readOnly[j] && !BitSets.contains(placed, bitIndex) && fits(frame.state, timeline.answered(j))) {
                    placed = BitSets.with(placed, bitIndex);
                    order = append(order, length++, j);
                }
            }
            int bitIndex = timeline.bitIndex(explained);
            if (!BitSets.contains(placed, bitIndex)) {
                break;
            }
            placed = BitSets.without(placed, bitIndex);
            explained++;
        }
        if (explained == frame.explained && length == frame.order.length) {
            return frame;
        }
        return new Frame<>(frame.parent, Arrays.copyOf(order, length), explained, placed, frame.usedOpen, frame.state);
    }

    private static int[] append(int[] numbers, int length, int number) {
        int[] result = length < numbers.length ? numbers : Arrays.copyOf(numbers, 2 * length + 2);
        result[length] = number;
        return result;
    }

    private boolean fits(S state, Operation<I, O> operation) {
        S next = step(state, operation);
        if (next != null) {
            requireUnchanged(operation, state, next);
        }
        return next != null;
    }

    /** Checks the claim of {@link Model#changesNothing}. */
    static void requireUnchanged(Operation<?, ?> operation, Object state, Object next) {
        if (!next.equals(state)) {
            throw new IllegalStateException("the model declares that " + operation + " changes nothing, but it changes "
                    + state + " to " + next);
        }
    }

    /** Returns null if the step is impossible or the search has stopped. */
    private @Nullable S step(S state, Operation<I, O> operation) {
        if (stopReason == null && steps == limits.stepsMax()) {
            stopReason = SearchLimits.tooManySteps(limits.stepsMax());
        } else if (stopReason == null
                && steps > 0
                && steps % STEPS_PER_POLL == 0
                && limits.cancelled().getAsBoolean()) {
            stopReason = "cancelled";
        }
        if (stopReason != null) {
            return null;
        }
        steps++;
        return model.step(state, operation.input(), operation.output());
    }

    /** Records a configuration as visited. Returns false if it was visited before, or if rule 2 skips it. */
    private boolean visit(Frame<S> frame) {
        Configuration<S> configuration = new Configuration<>(frame.explained, frame.placed, frame.state);
        List<long[]> usedOpenSets = visited.computeIfAbsent(configuration, none -> new ArrayList<>(1));
        for (long[] used : usedOpenSets) {
            if (BitSets.isSubset(used, frame.usedOpen)) {
                return false;
            }
        }
        int sizeBefore = usedOpenSets.size();
        usedOpenSets.removeIf(used -> BitSets.isSubset(frame.usedOpen, used));
        usedOpenSets.add(frame.usedOpen);
        storedCount += usedOpenSets.size() - sizeBefore;
        visitCount++;
        long stateBytes = frame.parent == null ? 0 : stateSizes.estimateBytes(frame.parent.state, frame.state);
        storedBytes += (usedOpenSets.size() - sizeBefore) * CONFIGURATION_BYTES + (sizeBefore == 0 ? stateBytes : 0);
        if (storedCount > limits.configurationsMax()) {
            stopReason = "would have to remember more than " + limits.configurationsMax()
                    + " configurations, the most allowed (configurationsMax)";
        } else if (storedBytes > limits.memoryBytesMax()) {
            stopReason = "would take more than " + limits.memoryBytesMax()
                    + " bytes of memory, the most allowed (memoryBytesMax)";
        }
        return true;
    }

    private List<Operation<I, O>> orderOf(Frame<S> last) {
        Deque<Frame<S>> frames = new ArrayDeque<>();
        for (Frame<S> frame = last; frame != null; frame = frame.parent) {
            frames.addFirst(frame);
        }
        List<Operation<I, O>> order = new ArrayList<>();
        for (Frame<S> frame : frames) {
            for (int number : frame.order) {
                order.add(number >= 0 ? timeline.answered(number) : timeline.open(~number));
            }
        }
        return order;
    }

    private Verdict<I, O> notLinearizable(Frame<S> deepest) {
        List<Operation<I, O>> overlapping = new ArrayList<>();
        for (int j : timeline.inFlight(deepest.explained)) {
            if (j != deepest.explained && !BitSets.contains(deepest.placed, timeline.bitIndex(j))) {
                overlapping.add(timeline.answered(j));
            }
        }
        for (int k = 0; k < timeline.openCountBefore(deepest.explained); k++) {
            if (!BitSets.contains(deepest.usedOpen, k)) {
                overlapping.add(timeline.open(k));
            }
        }
        List<Operation<I, O>> order = orderOf(deepest);
        return new Verdict.NotLinearizable<>(
                new Verdict.Order<>(key, order),
                String.valueOf(stateAfter(order)),
                timeline.answered(deepest.explained),
                overlapping,
                visitCount);
    }

    /**
     * Returns the actual state after the operations. The search may have replaced that state with an equivalent one;
     * see {@link SearchPruner#representativeOf}.
     */
    private S stateAfter(List<Operation<I, O>> order) {
        S state = model.initial();
        for (Operation<I, O> operation : order) {
            S next = model.step(state, operation.input(), operation.output());
            state = next == null ? state : next;
        }
        return state;
    }

    /**
     * A configuration on the current search path. {@code order} lists the operations placed since the parent. It stores
     * answered operation j as {@code j}, and open operation k as {@code ~k}.
     */
    private static final class Frame<S> {
        private final @Nullable Frame<S> parent;
        private final int[] order;
        private final int explained;
        private final long[] placed;
        private final long[] usedOpen;
        private final S state;
        private int nextCandidate;

        private Frame(@Nullable Frame<S> parent, int[] order, int explained, long[] placed, long[] usedOpen, S state) {
            this.parent = parent;
            this.order = order;
            this.explained = explained;
            this.placed = placed;
            this.usedOpen = usedOpen;
            this.state = state;
        }
    }

    /** The lookup key of a configuration. It omits the used open operations. */
    @SuppressWarnings("ArrayRecordComponent") // equals and hashCode use the content
    private record Configuration<S>(int explained, long[] placed, S state) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Configuration<?> that
                    && explained == that.explained
                    && Arrays.equals(placed, that.placed)
                    && state.equals(that.state);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * explained + Arrays.hashCode(placed)) + state.hashCode();
        }
    }
}
