// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.List;

/**
 * The result of a linearizability check. Only {@link Linearizable} is a pass.
 *
 * @param <I> inputs of the model
 * @param <O> outputs of the model
 */
public sealed interface Verdict<I, O> {
    /** The maximum number of operations in each list of an explanation. */
    int SHOWN_MAX = 20;

    /** Returns whether the whole history is proven linearizable. */
    default boolean isLinearizable() {
        return this instanceof Linearizable<I, O>;
    }

    /** Returns a human-readable explanation of one or more lines. */
    String explanation();

    /**
     * The history is linearizable.
     *
     * @param orders one linearization per key, in the order in which the keys first appear
     */
    record Linearizable<I, O>(List<Order<I, O>> orders) implements Verdict<I, O> {
        public Linearizable {
            orders = List.copyOf(orders);
        }

        @Override
        public String explanation() {
            return "linearizable: " + orders.size() + " keys";
        }
    }

    /**
     * One key's history has no linearization. The response of {@code stuck} is the first that no order of the
     * operations can produce. If the model uses {@linkplain Model#atTime agreed time}, only the log's order counts.
     *
     * @param order the key, and an order that produces every earlier response
     * @param state the model's state after that order, as text
     * @param stuck the operation with the impossible response
     * @param overlapping the operations outside {@code order} that could precede {@code stuck}; no selection of them
     *     makes its response possible
     * @param configurations the number of search states that the checker visited
     */
    record NotLinearizable<I, O>(
            Order<I, O> order,
            String state,
            Operation<I, O> stuck,
            List<Operation<I, O>> overlapping,
            long configurations)
            implements Verdict<I, O> {
        public NotLinearizable {
            overlapping = List.copyOf(overlapping);
        }

        /** Returns the key that is not linearizable. */
        public Object key() {
            return order.key();
        }

        @Override
        public String explanation() {
            StringBuilder text = new StringBuilder("not linearizable: key ").append(key());
            text.append("\n  every response before it is explained by this order");
            List<Operation<I, O>> shown = order.operations();
            if (shown.size() > SHOWN_MAX) {
                text.append(" (the last " + SHOWN_MAX + " of " + shown.size() + ")");
                shown = shown.subList(shown.size() - SHOWN_MAX, shown.size());
            }
            shown.forEach(operation -> text.append("\n    ").append(operation));
            text.append("\n  which leaves the state ").append(state);
            text.append("\n  no place is left for\n    ").append(stuck);
            if (!overlapping.isEmpty()) {
                text.append("\n  nor does it help to place any of these before it");
                overlapping.stream()
                        .limit(SHOWN_MAX)
                        .forEach(operation -> text.append("\n    ").append(operation));
                if (overlapping.size() > SHOWN_MAX) {
                    text.append("\n    and " + (overlapping.size() - SHOWN_MAX) + " more");
                }
            }
            return text + "\n  after " + configurations + " configurations";
        }
    }

    /**
     * The search stopped without a result, and no other key shows a violation.
     *
     * @param key the first undecided key
     * @param reason the limit that the search reached, and its progress
     */
    record Undecided<I, O>(Object key, String reason) implements Verdict<I, O> {
        @Override
        public String explanation() {
            return "undecided: key " + key + ": " + reason;
        }
    }

    /**
     * A linearization of one key's operations.
     *
     * @param key their key in the model
     * @param operations an order that respects the model and real time; it includes the unanswered operations that are
     *     assumed to have taken effect
     */
    record Order<I, O>(Object key, List<Operation<I, O>> operations) {
        public Order {
            operations = List.copyOf(operations);
        }
    }
}
