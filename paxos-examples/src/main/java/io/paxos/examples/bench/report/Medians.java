// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** Combines repeated measurements by taking the median of a figure. */
public final class Medians {

    private Medians() {}

    /** Returns the median of the values other than NaN, or NaN if there are none. */
    public static <T> double of(List<T> samples, ToDoubleFunction<T> figure) {
        double[] numbers = samples.stream()
                .mapToDouble(figure)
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
