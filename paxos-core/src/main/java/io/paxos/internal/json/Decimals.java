// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkArgument;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Reads a number only into a type that holds it exactly. A {@code double} holds a number if it would be written as that
 * number again. So it holds 0.1, but not 0.10000000000000001.
 *
 * <p>Jackson parses the floating-point numbers, because it is faster. The JDK writes them, because it specifies each
 * digit, and the texts of Jackson differ between its versions.
 */
abstract class Decimals {
    /** Keeps a short text such as 1e999999999 from filling the heap. */
    private static final int INTEGER_DIGITS_MAX = 1_000;

    /** A normal double holds each number with at most this many digits. */
    private static final int CERTAIN_DIGITS = 15;

    private static final double[] EXACT_POWERS_OF_TEN =
            DoubleStream.iterate(1, power -> power * 10).limit(23).toArray();

    /** Far above the rounding errors in {@link #isClearlyShortest}. */
    private static final double MARGIN = 1e-6;

    private static final int OLD_DOUBLE_DIGITS_MAX = 18;
    private static final int OLD_FLOAT_DIGITS_MAX = 9;
    private static final Pattern SCIENTIFIC = Pattern.compile("-?[1-9]\\.[0-9]+E-?[0-9]+");

    abstract double parseDouble(String text);

    abstract float parseFloat(String text);

    static BigDecimal toDecimal(String text) {
        BigDecimal value = new BigDecimal(text);
        checkArgument(value.signum() != 0 || !text.startsWith("-"), "a negative zero");
        return value;
    }

    static BigInteger toInteger(String text) {
        BigDecimal value = toDecimal(text);
        checkArgument(Math.abs((long) value.scale()) <= INTEGER_DIGITS_MAX, "too many digits");
        return value.toBigIntegerExact();
    }

    final double toDouble(String text) {
        double value = parseDouble(text);
        checkArgument(isDouble(text, value), "too many digits");
        return value;
    }

    final float toFloat(String text) {
        float value = parseFloat(text);
        checkArgument(isSameNumber(text, value, Float.toString(value), OLD_FLOAT_DIGITS_MAX), "too many digits");
        return value;
    }

    /** Reads a number whose type is not declared, as Jackson does. It becomes a {@code BigDecimal} only if it must. */
    final Number toNumber(String text) {
        if (text.chars().allMatch(each -> each == '-' || (each >= '0' && each <= '9'))) {
            var value = new BigInteger(text);
            if (value.bitLength() >= Long.SIZE) {
                return value;
            }
            return narrowed(value.longValue());
        }
        double value = parseDouble(text);
        return isDouble(text, value) ? (Number) value : toDecimal(text);
    }

    static Number narrowed(long value) {
        return value == (int) value ? (Number) (int) value : (Number) value;
    }

    private boolean isDouble(String text, double value) {
        boolean isShort =
                text.length() <= CERTAIN_DIGITS && Math.abs(value) >= Double.MIN_NORMAL && Double.isFinite(value);
        return isShort
                || isClearlyShortest(text, value)
                || isSameNumber(text, value, Double.toString(value), OLD_DOUBLE_DIGITS_MAX);
    }

    /**
     * Recognizes most shortest texts without writing the value again, which takes longer than parsing it. A text is the
     * shortest if no other of its length is nearer to the value, and if no shorter one is read as that value.
     *
     * @param value the double that is nearest to the text
     * @return false in doubt
     */
    static boolean isClearlyShortest(String text, double value) {
        int point = text.indexOf('.');
        int scale = text.length() - 1 - point;
        if (point < 0 || scale >= EXACT_POWERS_OF_TEN.length || text.indexOf('E') >= 0 || text.indexOf('e') >= 0) {
            return false;
        }
        // The unit is the text's last place. The fused operation returns what the product has lost.
        double power = EXACT_POWERS_OF_TEN[scale];
        double scaled = Math.abs(value) * power;
        long tens = (long) scaled / 10 * 10;
        double rest = scaled < 0x1p53 ? scaled - (double) tens : (double) ((long) scaled - tens);
        double sum = rest + Math.fma(Math.abs(value), power, -scaled);
        double lastPlace = sum - 10 * Math.floor(sum / 10);
        return Math.abs(lastPlace - (text.charAt(text.length() - 1) - '0')) < 0.5 - MARGIN
                && Math.min(lastPlace, 10 - lastPlace) > Math.ulp(value) * power / 2 + MARGIN;
    }

    private static boolean isSameNumber(String text, double value, String shortest, int oldDigitsMax) {
        if (text.equals(shortest)) {
            return true;
        }
        if (!Double.isFinite(value)) {
            return false;
        }
        var stored = new BigDecimal(text);
        if (stored.compareTo(new BigDecimal(shortest)) == 0) {
            return true;
        }
        // Rows that 0.6.0 has written on JDK 17 hold some large and small numbers with more digits than needed.
        if (stored.precision() > oldDigitsMax || !SCIENTIFIC.matcher(text).matches()) {
            return false;
        }
        int digits = stored.stripTrailingZeros().precision();
        return Stream.of(RoundingMode.HALF_UP, RoundingMode.DOWN)
                .anyMatch(mode -> stored.compareTo(new BigDecimal(value, new MathContext(digits, mode))) == 0);
    }
}
