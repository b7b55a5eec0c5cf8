// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import io.paxos.examples.bench.Measurement;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * A numeric column of the results.
 *
 * @param title its heading in the table
 * @param key its heading in the TSV
 * @param extractor extracts the value; NaN if there is none
 * @param digits the number of decimals for small values
 * @param inTable whether the table shows it too, besides the TSV
 */
public record Figure(String title, String key, ToDoubleFunction<Measurement> extractor, int digits, boolean inTable) {

    public static final double MIB = 1 << 20;

    /** The placeholder for a missing value. */
    static final String NONE = "-";

    /** Formats a value with the given number of decimals, independently of the locale. */
    public static String plain(double value, int digits) {
        return format("%." + digits + "f", value);
    }

    /** Like {@link #plain}, with a comma between thousands. */
    public static String grouped(double value, int digits) {
        return format("%,." + digits + "f", value);
    }

    private static String format(String pattern, double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, pattern, value) : NONE;
    }

    /** Formats a value for the table, with grouping and fewer decimals for large values. */
    String formatForTable(double value) {
        int decimals = Math.abs(value) >= 1_000 ? 0 : Math.abs(value) >= 100 ? Math.min(1, digits) : digits;
        return grouped(value, decimals);
    }

    /** Formats a value for the TSV. */
    String formatForTsv(double value) {
        return plain(value, digits + 1);
    }
}
