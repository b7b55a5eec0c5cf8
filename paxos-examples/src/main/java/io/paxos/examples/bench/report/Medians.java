// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import io.paxos.examples.bench.Measurement;
import io.paxos.examples.bench.Tuning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** Combines repeated measurements of the same load by taking the median of each figure. */
public final class Medians {

    private Medians() {}

    /** Groups measurements by load. A load with TLS or with the defaults follows the same load without them. */
    public static List<List<Measurement>> groups(List<Measurement> all) {
        Map<Integer, List<Measurement>> groups = new TreeMap<>();
        for (Measurement each : all) {
            int variant = (each.memberTls() ? 2 : 0) + (each.tuning() == Tuning.DEFAULTS ? 1 : 0);
            groups.computeIfAbsent(4 * each.loadIndex() + variant, unused -> new ArrayList<>())
                    .add(each);
        }
        return List.copyOf(groups.values());
    }

    static double of(List<Measurement> group, ToDoubleFunction<Measurement> figure) {
        return of(group.stream().mapToDouble(figure).toArray());
    }

    /** Returns the median of the values other than NaN, or NaN if there are none. */
    public static double of(double... values) {
        double[] numbers = Arrays.stream(values)
                .filter(each -> !Double.isNaN(each))
                .sorted()
                .toArray();
        int half = numbers.length / 2;
        if (numbers.length == 0) {
            return Double.NaN;
        }
        return numbers.length % 2 == 1 ? numbers[half] : (numbers[half - 1] + numbers[half]) / 2;
    }
}
