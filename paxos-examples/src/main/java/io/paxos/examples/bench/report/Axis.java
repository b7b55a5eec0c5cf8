// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import static io.paxos.examples.bench.report.Figure.plain;
import static io.paxos.internal.base.Checks.checkArgument;

import java.util.ArrayList;
import java.util.List;

/**
 * Maps values to positions between 0 and 1, with ticks at round numbers.
 *
 * @param min the value at position 0
 * @param max the value at position 1
 * @param isLog whether the scale is logarithmic
 */
public record Axis(double min, double max, boolean isLog) {

    private static final double[] STEPS = {1, 2, 5};
    private static final int LINEAR_TICKS = 5;
    private static final double MINOR_TICKS_RATIO_MAX = 150;

    public Axis {
        checkArgument(min < max && (!isLog || min > 0), "axis from " + min + " to " + max);
    }

    /** Returns an axis that covers all values. A linear axis begins at 0. */
    public static Axis of(List<Double> values, boolean isLog) {
        double low = values.stream().reduce(Double.POSITIVE_INFINITY, Math::min);
        double high = values.stream().reduce(Double.NEGATIVE_INFINITY, Math::max);
        if (!isLog) {
            double max = high > 0 ? high : 1;
            double step = roundUp(max / LINEAR_TICKS);
            return new Axis(0, Math.ceil(max / step) * step, false);
        }
        double min = low > 0 && low < Double.POSITIVE_INFINITY ? roundDown(low) : 1;
        double max = high > min ? roundUp(high) : 10 * min;
        return new Axis(min, max, true);
    }

    public double positionOf(double value) {
        return isLog ? Math.log(value / min) / Math.log(max / min) : (value - min) / (max - min);
    }

    /** Returns the values of the ticks. */
    public List<Double> ticks() {
        List<Double> ticks = new ArrayList<>();
        if (!isLog) {
            double step = roundUp(max / LINEAR_TICKS);
            for (int i = 0; i * step <= max * (1 + 1e-9); i++) {
                ticks.add(i * step);
            }
            return ticks;
        }
        boolean hasMinorTicks = max / min < MINOR_TICKS_RATIO_MAX;
        for (int power = (int) Math.floor(Math.log10(min) - 1e-9); power <= Math.log10(max) + 1e-9; power++) {
            for (double step : STEPS) {
                double tick = step * Math.pow(10, power);
                boolean isInside = tick >= min * (1 - 1e-9) && tick <= max * (1 + 1e-9);
                if (isInside && (step == 1 || hasMinorTicks)) {
                    ticks.add(tick);
                }
            }
        }
        return ticks;
    }

    /** Returns a short label, such as 500, 20k or 3M. */
    public static String label(double value) {
        double magnitude = Math.abs(value);
        if (magnitude >= 1e6) {
            return withoutTrailingZeros(value / 1e6) + "M";
        }
        return magnitude >= 1e4 ? withoutTrailingZeros(value / 1e3) + "k" : withoutTrailingZeros(value);
    }

    private static String withoutTrailingZeros(double value) {
        return plain(value, 2).replaceAll("\\.?0+$", "");
    }

    /** Rounds up to 1, 2 or 5 times a power of ten. */
    private static double roundUp(double value) {
        double power = Math.pow(10, Math.floor(Math.log10(value)) - 1);
        while (true) {
            for (double step : STEPS) {
                if (step * power >= value * (1 - 1e-9)) {
                    return step * power;
                }
            }
            power *= 10;
        }
    }

    /** Rounds down to 1, 2 or 5 times a power of ten. */
    private static double roundDown(double value) {
        double power = Math.pow(10, Math.floor(Math.log10(value)) + 1);
        while (true) {
            for (int i = STEPS.length - 1; i >= 0; i--) {
                if (STEPS[i] * power <= value * (1 + 1e-9)) {
                    return STEPS[i] * power;
                }
            }
            power /= 10;
        }
    }
}
