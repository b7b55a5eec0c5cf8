// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.json.JsonSamples.VERSIONS;
import static io.paxos.internal.json.JsonSamples.classOf;
import static io.paxos.internal.json.JsonSamples.codecsOf;
import static io.paxos.internal.json.JsonSamples.tableFormatsOf;
import static io.paxos.internal.json.JsonSamples.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.LossyValueException;
import io.paxos.internal.json.DrawnTypes.DrawnType;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Properties of drawn types and values. {@code -Djson.seed=N} draws others, and replays a failure with that seed. */
@Tag("slow")
final class DrawnTypesTest {
    private static final long SEED = Long.getLong("json.seed", 1);
    private static final int TYPES = 60;
    private static final int VALUES_PER_TYPE = 3;

    @TempDir
    Path directory;

    private List<Object> drawRecords(boolean hasHashOrder, boolean hasOddTypes) throws Exception {
        var types = new DrawnTypes(new Random(4 * SEED + (hasHashOrder ? 1 : 0)), hasHashOrder, hasOddTypes);
        for (int i = 0; i < TYPES; i++) {
            DrawnType type = types.record(3, "");
            for (int j = 0; j < VALUES_PER_TYPE; j++) {
                types.addValue(type);
            }
        }
        return types.compile(directory);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOrdinaryRecordComesBackEqualAndHasTheSameBytesWithEachJackson(boolean hasHashOrder) throws Exception {
        Function<Object, String> describe = hasHashOrder ? ValueText::of : ValueText::inOrder;
        for (Object value : drawRecords(hasHashOrder, false)) {
            List<JsonCodec<Object>> codecs = codecsOf(classOf(value));
            byte[] stored = codecs.get(0).encode(value);
            for (JsonCodec<Object> codec : codecs) {
                Object copy = codec.decodeWhole(stored);

                assertEquals(describe.apply(value), describe.apply(copy));
                assertEquals(text(stored), text(codec.encode(value)));
                assertEquals(text(stored), text(codec.encode(copy)));
            }
        }
    }

    @Test
    void anyRecordComesBackEqualOrIsRefusedWithItsField() throws Exception {
        Set<Boolean> verdicts = new TreeSet<>();
        for (Object value : drawRecords(false, true)) {
            for (JsonCodec<Object> codec : codecsOf(classOf(value))) {
                try {
                    assertEquals(ValueText.inOrder(value), ValueText.inOrder(codec.decodeWhole(codec.encode(value))));
                    verdicts.add(true);
                } catch (LossyValueException refused) {
                    assertTrue(refused.getMessage().contains("the field "), refused.getMessage());
                    verdicts.add(false);
                }
            }
        }
        assertEquals(Set.of(false, true), verdicts);
    }

    @Test
    void eachLibraryVersionReadsTheRowsOfTheOther() throws Exception {
        int rows = 0;
        for (Object value : drawRecords(false, false)) {
            String expected = ValueText.inOrder(value);
            for (Jackson jackson : VERSIONS) {
                Jackson.Binding old = jackson.bindFirstFormat(value.getClass());
                byte[] stored = attempt(() -> old.write(value)).orElse(new byte[0]);
                if (attempt(() -> old.read(stored, null))
                        .map(ValueText::inOrder)
                        .equals(Optional.of(expected))) {
                    rows++;
                    for (TableJson<Object> format : tableFormatsOf(classOf(value))) {
                        assertEquals(expected, ValueText.inOrder(decodeWhole(format, stored)), text(stored));
                    }
                    byte[] written = new TableJson<>(classOf(value), List.of(jackson)).encode(value, () -> false);
                    assertEquals(expected, ValueText.inOrder(old.read(written, null)));
                }
            }
        }
        assertTrue(rows > TYPES, rows + " rows");
    }

    @Test
    void aChangedTypeNeverChangesAValue() throws Exception {
        var types = new DrawnTypes(new Random(SEED), false, false);
        for (DrawnType scalar : types.scalars()) {
            for (DrawnType field : List.of(
                    scalar,
                    types.listOf(scalar),
                    types.setOf(scalar),
                    types.mapOf(scalar, types.scalars().get(0)))) {
                DrawnType holder = types.holderOf(field);
                for (int i = 0; i < (field.equals(scalar) ? 6 : 1); i++) {
                    types.addValue(holder);
                }
            }
        }
        List<Object> values = types.compile(directory);
        var random = new Random(SEED);
        List<TableJson<Object>> newTypes = values.stream()
                .map(JsonSamples::classOf)
                .distinct()
                .map(type -> tableFormatsOf(type).get(random.nextInt(3)))
                .toList();
        int conversions = 0;
        for (Object value : values) {
            TableJson<Object> oldType = tableFormatsOf(classOf(value)).get(random.nextInt(3));
            byte[] stored = oldType.encode(value, () -> true);
            for (TableJson<Object> newType : newTypes) {
                Object read = attempt(() -> decodeWhole(newType, stored)).orElse(value);
                if (read.getClass() != value.getClass()) {
                    conversions++;
                    byte[] rewritten = newType.encode(read, () -> true);
                    Object back = attempt(() -> decodeWhole(oldType, rewritten)).orElse(value);
                    assertEquals(meaningOf(fieldOf(value)), meaningOf(fieldOf(back)), ValueText.of(read));
                    assertSameMeaning(fieldOf(value), fieldOf(read));
                }
            }
        }
        assertTrue(conversions > values.size(), conversions + " conversions");
    }

    /** A text may become a value of any type that is written as this text, and so may the key of a map. */
    private static void assertSameMeaning(Object stored, Object read) {
        if (!(stored instanceof Collection || stored instanceof Map || isText(stored) || isText(read))) {
            assertEquals(meaningOf(stored), meaningOf(read));
        }
    }

    private static boolean isText(Object value) {
        return value instanceof String || value instanceof Character;
    }

    private static Object meaningOf(Object value) {
        if (value instanceof Collection<?> elements) {
            return elements.stream().map(DrawnTypesTest::meaningOf).toList();
        }
        if (value instanceof Map<?, ?> map) {
            return List.of(meaningOf(map.keySet()), meaningOf(map.values()));
        }
        if (value instanceof Double || value instanceof Float) {
            String digits = text(codecsOf(classOf(value)).get(0).encode(value));
            return digits.matches("'.*|-0\\.0") ? digits : meaningOf(new BigDecimal(digits));
        }
        if (value instanceof Number) {
            return new BigDecimal(value.toString()).stripTrailingZeros();
        }
        if (value instanceof Month month) {
            return meaningOf(month.getValue());
        }
        if (value instanceof Date date) {
            return meaningOf(date.toInstant());
        }
        if (value instanceof Instant instant) {
            return instant.atZone(ZoneOffset.UTC);
        }
        return value instanceof OffsetDateTime time ? ZonedDateTime.from(time) : value;
    }

    private static Object fieldOf(Object holder) throws ReflectiveOperationException {
        Method accessor = holder.getClass().getRecordComponents()[0].getAccessor();
        accessor.setAccessible(true);
        return accessor.invoke(holder);
    }

    private static Object decodeWhole(TableJson<Object> format, byte[] stored) {
        Set<String> lost = new TreeSet<>();
        Object value = format.decodeWhole(stored, Set.of(), lost);
        if (!lost.isEmpty()) {
            throw new IllegalArgumentException("the update would lose " + lost + " of " + text(stored));
        }
        return value;
    }

    private static <T> Optional<T> attempt(Supplier<T> conversion) {
        try {
            return Optional.ofNullable(conversion.get());
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        }
    }
}
