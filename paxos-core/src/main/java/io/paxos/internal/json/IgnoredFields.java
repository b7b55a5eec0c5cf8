// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.paxos.internal.base.IgnoredFieldException;
import io.paxos.internal.json.JsonOutline.Field;
import io.paxos.internal.json.JsonOutline.Span;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the fields of a JSON text that an arbitrary decoder ignores.
 *
 * <p>A field is suspect if it is missing after the value is encoded again. But an alias looks the same, and so does a
 * field that the encoder omits. So a <em>probe</em> changes the field, and decodes the text again. The decoder ignores
 * the field if it then returns an equal value.
 */
public final class IgnoredFields {
    private static final int PROBES_MIN = 8;
    private static final int PROBES_MAX = 256;

    /** Bounds the bytes that all probes of one text decode, once it has had its minimum of probes. */
    private static final int PROBED_BYTES_MAX = 4 << 20;

    private static final int EMPTY_VALUE_BYTES_MAX = 32;
    private static final Pattern EMPTY_VALUE = Pattern.compile("false|\"\"|-?0(\\.0+)?|\\[\\s*]|\\{\\s*}");

    private final byte[] json;
    private final Object value;
    private final Function<byte[], ?> decoder;
    private int probesLeft;

    /** @param value the result of the decoder for this text */
    IgnoredFields(byte[] json, Object value, Function<byte[], ?> decoder) {
        this.json = json;
        this.value = value;
        this.decoder = decoder;
        this.probesLeft = Math.max(PROBES_MIN, Math.min(PROBES_MAX, PROBED_BYTES_MAX / Math.max(1, json.length)));
    }

    /**
     * Decodes bytes with a codec of the application, and refuses JSON of which it certainly ignores a field. A field
     * with null, 0, false or an empty value passes, because a newer encoder writes those for an unused field.
     *
     * @throws IgnoredFieldException which names the field
     */
    public static <T> T decodeWhole(byte[] bytes, Function<byte[], T> decoder, Function<T, byte[]> encoder) {
        if (!JsonOutline.mayHaveFields(bytes)) {
            return decoder.apply(bytes);
        }
        T value = decoder.apply(bytes.clone());
        byte[] encodedAgain;
        try {
            encodedAgain = encoder.apply(value);
        } catch (IllegalArgumentException | StackOverflowError decodesOnly) {
            return value;
        }
        Optional<JsonSurplus> surplus = JsonSurplus.of(bytes, encodedAgain);
        if (surplus.isPresent() && !surplus.get().fields().isEmpty()) {
            requireNoRepetition(bytes, encodedAgain);
        }
        var search = new IgnoredFields(bytes, value, decoder);
        for (Field suspect : surplus.map(JsonSurplus::fields).orElse(List.of())) {
            if (search.isIgnored(suspect, span -> !search.isEmpty(span), false)) {
                throw refusalOf(List.of(suspect.path()));
            }
        }
        return value;
    }

    /** A decoder keeps one value of a repeated field, unless it writes the repetition again. */
    private static void requireNoRepetition(byte[] bytes, byte[] encodedAgain) {
        Optional<Field> repeated = JsonOutline.findRepeated(bytes);
        if (repeated.isPresent() && JsonOutline.findRepeated(encodedAgain).isEmpty()) {
            throw new IgnoredFieldException(FieldPath.subject(repeated.get().path()) + " occurs twice");
        }
    }

    static IgnoredFieldException refusalOf(Collection<String> paths) {
        return new IgnoredFieldException("this code does not know the " + (paths.size() == 1 ? "field " : "fields ")
                + FieldPath.printable(String.join(", ", paths)));
    }

    /** Returns the suspects that the decoder ignores, and those for which no probe is left. */
    List<Field> possiblyIgnored(List<Field> suspects) {
        List<Field> ignored = new ArrayList<>();
        for (Field suspect : suspects) {
            if (isIgnored(suspect, span -> true, true)) {
                ignored.add(suspect);
            }
        }
        return ignored;
    }

    private boolean isIgnored(Field field, Predicate<Span> counts, boolean inDoubt) {
        List<Span> spans = field.values().stream().filter(counts).toList();
        if (spans.isEmpty()) {
            return false;
        }
        if (probesLeft == 0) {
            return inDoubt;
        }
        if (hasNoEffect(spans)) {
            return true;
        }
        // In a list of several kinds, one kind may know the field while another does not.
        int singleProbes = spans.size() == 1 ? 0 : Math.min(spans.size(), probesLeft / 4);
        return spans.stream().limit(singleProbes).anyMatch(span -> hasNoEffect(List.of(span)));
    }

    private boolean isEmpty(Span span) {
        int length = span.end() - span.start();
        return length <= EMPTY_VALUE_BYTES_MAX
                && EMPTY_VALUE
                        .matcher(new String(json, span.start(), length, US_ASCII))
                        .matches();
    }

    private boolean hasNoEffect(List<Span> spans) {
        probesLeft--;
        var probe = new ByteArrayOutputStream(json.length);
        int copied = 0;
        for (Span span : spans) {
            probe.write(json, copied, span.start() - copied);
            probe.writeBytes(otherValue(span).getBytes(US_ASCII));
            copied = span.end();
        }
        probe.write(json, copied, json.length - copied);
        try {
            return ValueComparison.differenceOf(value, decoder.apply(probe.toByteArray())) == null;
        } catch (RuntimeException | StackOverflowError noticed) {
            return false;
        }
    }

    private String otherValue(Span span) {
        byte first = json[span.start()];
        return switch (first) {
            case 't' -> "false";
            case 'f' -> "true";
            case '"' -> span.end() - span.start() == 3 ? "\"xx\"" : "\"x\"";
            case '[', '{' -> "1";
            default -> first == '1' ? "2" : "1";
        };
    }
}
