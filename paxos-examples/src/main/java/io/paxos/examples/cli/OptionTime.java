// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import static io.paxos.internal.base.Checks.checkArgument;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the value of an option that is a time with a unit: {@code ms}, {@code s}, {@code m}, {@code h} or {@code d}.
 */
public final class OptionTime {

    private static final Pattern TIME = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
    private static final Map<String, Long> UNIT_MILLIS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    private static final Pattern SHORT_TIME = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(us|µs|ms|s)");

    private OptionTime() {}

    /** Like {@link #parseMillis}, but also takes {@code us} and fractions. Rounds up to microseconds. */
    public static long parseMicros(String option, String text) {
        Matcher time = SHORT_TIME.matcher(text);
        if (!time.matches()) {
            return TimeUnit.MILLISECONDS.toMicros(parseMillis(option, text));
        }
        int digits = time.group(2).equals("s") ? 6 : time.group(2).equals("ms") ? 3 : 0;
        return new BigDecimal(time.group(1))
                .movePointRight(digits)
                .setScale(0, RoundingMode.UP)
                .longValueExact();
    }

    /**
     * Returns the time in milliseconds.
     *
     * @throws IllegalArgumentException if the text is no time. The message names the option
     */
    public static long parseMillis(String option, String text) {
        Matcher time = TIME.matcher(text);
        checkArgument(time.matches(), option + ": '" + text + "' is not a time such as 500ms, 2s, 30m, 12h or 7d");
        return Long.parseLong(time.group(1)) * UNIT_MILLIS.getOrDefault(time.group(2), 0L);
    }
}
