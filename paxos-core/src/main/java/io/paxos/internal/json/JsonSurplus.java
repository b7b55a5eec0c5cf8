// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import io.paxos.internal.json.JsonOutline.Field;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares a JSON text with the text that results from decoding and encoding it.
 *
 * @param fields the paths that have more values in the first text. A parent precedes its children
 * @param hasChangedValue whether a path of both texts has another value in the second
 */
record JsonSurplus(List<Field> fields, boolean hasChangedValue) {
    private static final JsonSurplus NONE = new JsonSurplus(List.of(), false);

    static final Pattern SECONDS = Pattern.compile("-?[0-9]{1,18}\\.[0-9]{9}");

    /** Jackson reads no longer number, and parsing one takes quadratic time. */
    private static final int NUMBER_CHARS_MAX = 1_000;

    /** Returns empty unless both texts are JSON. */
    static Optional<JsonSurplus> of(byte[] json, byte[] encodedAgain) {
        if (Arrays.equals(json, encodedAgain)) {
            return Optional.of(NONE);
        }
        return JsonOutline.of(json)
                .flatMap(first -> JsonOutline.of(encodedAgain).map(second -> {
                    List<Field> fields = new ArrayList<>();
                    boolean hasChangedValue = collect(first, second, fields);
                    return new JsonSurplus(fields, hasChangedValue);
                }));
    }

    private static boolean collect(Field first, @Nullable Field second, List<Field> surplus) {
        boolean isSurplus =
                first.values().size() > (second == null ? 0 : second.values().size());
        if (isSurplus) {
            surplus.add(first);
        }
        boolean hasChanged = second != null && !isSurplus && !containsAll(second.scalars(), first.scalars());
        for (Field child : first.children().values()) {
            hasChanged |=
                    collect(child, second == null ? null : second.children().get(child.name()), surplus);
        }
        return hasChanged;
    }

    private static boolean containsAll(List<String> whole, List<String> part) {
        if (whole.equals(part)) {
            return true;
        }
        Map<String, Integer> counts = new HashMap<>();
        whole.forEach(scalar -> counts.merge(normalized(scalar), 1, Integer::sum));
        return part.stream().allMatch(scalar -> counts.merge(normalized(scalar), -1, Integer::sum) >= 0);
    }

    /** Gives 5 and 5.0 one spelling. Jackson writes a time in seconds with nine decimals, unlike other numbers. */
    private static String normalized(String scalar) {
        if ("\"tfn".indexOf(scalar.charAt(0)) >= 0
                || scalar.length() > NUMBER_CHARS_MAX
                || SECONDS.matcher(scalar).matches()) {
            return scalar;
        }
        try {
            BigDecimal number = new BigDecimal(scalar).stripTrailingZeros();
            return number.signum() == 0 && scalar.startsWith("-") ? "-0" : number.toString();
        } catch (NumberFormatException | ArithmeticException hugeExponent) {
            return scalar;
        }
    }
}
