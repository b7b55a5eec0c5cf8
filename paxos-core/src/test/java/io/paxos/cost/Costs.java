// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks the measured costs of a load against {@link Bound}s.
 *
 * <p>The load runs in blocks, and the lowest measurement counts. JIT compilation only lowers costs, and one-time costs
 * such as a new segment affect only one block. A good build therefore passes at its first warm block, and a regression
 * fails in every block.
 *
 * <p>To record new bounds, run the tests with {@code -Dcosts.record=true}. They then run all blocks, and print each
 * measurement with its bound instead of failing.
 */
public final class Costs {

    private static final boolean RECORDS = Boolean.getBoolean("costs.record");

    private final Map<Bound, Double> least = new LinkedHashMap<>();

    /** Records a measurement of the current block. */
    public void saw(Bound bound, double measured) {
        least.merge(bound, measured, Math::min);
    }

    /**
     * Repeats a block of load until every cost has met its bound.
     *
     * @param blocksMax the maximum number of blocks, high enough that the last ones run compiled code
     * @param block runs the load and records its measurements
     * @throws AssertionError if a cost exceeds its bound in every block
     */
    public static void of(int blocksMax, Consumer<Costs> block) {
        Costs costs = new Costs();
        for (int done = 0; done < blocksMax; done++) {
            block.accept(costs);
            if (!RECORDS && costs.exceeded().isEmpty()) {
                return;
            }
        }
        if (RECORDS) {
            costs.least.forEach((bound, measured) -> System.out.printf(
                    Locale.ROOT,
                    "costs | %s | %s | %s | bound %s%n",
                    bound.what(),
                    bound.unit(),
                    number(measured),
                    number(bound.most())));
            return;
        }
        throw new AssertionError("the least of " + blocksMax + " blocks:\n" + String.join("\n", costs.exceeded()));
    }

    private List<String> exceeded() {
        return least.entrySet().stream()
                .filter(each -> !each.getKey().allows(each.getValue()))
                .map(each -> each.getKey().explain(each.getValue()))
                .toList();
    }

    static String number(double value) {
        return String.format(Locale.ROOT, value < 1 ? "%.4f" : value < 100 ? "%.2f" : "%,.0f", value);
    }
}
