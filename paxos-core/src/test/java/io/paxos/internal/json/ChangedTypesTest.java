// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.json.JsonSamples.codecsOf;
import static io.paxos.internal.json.JsonSamples.json;
import static io.paxos.internal.json.JsonSamples.tableFormatsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.paxos.internal.base.IgnoredFieldException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Code reads what other code has stored exactly, or refuses it. */
@SuppressWarnings("ArrayRecordComponent") // Applications have such records.
final class ChangedTypesTest {
    enum Priority {
        LOW,
        NORMAL
    }

    sealed interface Change {}

    record Paid(long cents) implements Change {}

    record Plain(
            Instant instant,
            Priority priority,
            int count,
            byte tiny,
            boolean flag,
            String text,
            LocalDate day,
            OffsetDateTime time,
            Duration length,
            double real,
            float single,
            BigDecimal decimal,
            BigInteger huge,
            Set<String> set,
            long[] longs,
            Map<Integer, String> byNumber,
            UUID id,
            Paid paid) {}

    /** The date makes tables try the format of library 0.6.0 first. */
    record WithDate(Plain plain, Date date) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            instant  | 1800000000000
            instant  | '2027-01-15T08:00:00+02:00'
            priority | 1
            priority | '1'
            priority | ''
            priority | 'HIGH'
            count    | '01067'
            count    | '5'
            count    | 12.5
            count    | 2147483648
            count    | null
            count    | true
            tiny     | 200
            flag     | 7
            flag     | 'true'
            text     | 7
            text     | ['a']
            day      | '2027-03-01T17:30:00'
            day      | '2027-03-01T17:30:00Z'
            day      | 20000
            time     | '2027-01-04T10:00:00+01:00[Europe/Paris]'
            length   | 'P1D'
            length   | 5
            real     | 12345678901234567.89
            real     | 1.123456789012345678
            real     | 9007199254740993
            real     | 1e400
            single   | 0.123456789
            decimal  | 'NaN'
            huge     | 1e999999999
            set      | ['b','a','b']
            set      | [1]
            longs    | [1,null]
            longs    | [1.5]
            byNumber | {'01':'a'}
            id       | '123456789-123-1234-1234-123456789012'
            paid     | {'@type':'Refunded','cents':5}
            """)
    void aValueThatWouldChangeIsRefusedWithItsField(String field, String stored) {
        String plain = "{'" + field + "':" + stored + "}";

        codecsOf(Plain.class).forEach(codec -> assertRefusal(field, () -> codec.decode(json(plain))));
        tableFormatsOf(Plain.class).forEach(format -> assertRefusal(field, () -> format.decode(json(plain))));
        tableFormatsOf(WithDate.class)
                .forEach(format ->
                        assertRefusal("plain." + field, () -> format.decode(json("{'plain':" + plain + "}"))));
    }

    private static void assertRefusal(String field, Runnable read) {
        String message = assertThrows(IllegalArgumentException.class, read::run).getMessage();
        assertTrue(message.startsWith("the field " + field), message);
    }

    @Test
    void aNumberThatFitsExactlyIsRead() {
        for (JsonCodec<Plain> codec : codecsOf(Plain.class)) {
            Plain read = codec.decodeWhole(json("{'count':5.0,'real':3,'single':1.50,'decimal':0.1,'huge':1E+3,"
                    + "'paid':{'@type':'Paid','cents':2}}"));

            assertEquals(
                    List.of(5, 3.0, 1.5f, new BigDecimal("0.1"), BigInteger.valueOf(1_000), new Paid(2)),
                    List.of(read.count, read.real, read.single, read.decimal, read.huge, read.paid));
        }
    }

    @Test
    void eachNumberThatThisJdkPrintsIsRead() {
        var random = new Random(1);
        JsonCodec<Double> doubles = codecsOf(Double.class).get(1);
        JsonCodec<Float> floats = codecsOf(Float.class).get(1);
        for (int i = 0; i < Integer.getInteger("numbers", 20_000); i++) {
            double[] samples = {
                Double.longBitsToDouble(random.nextLong()),
                (double) (random.nextLong() >> random.nextInt(40)),
                Math.scalb(1.0, i % 2_098 - 1_074),
                random.nextDouble() * 1_000,
                Double.parseDouble(random.nextInt(1_000) + "E" + (random.nextInt(70) - 35))
            };
            for (double sample : samples) {
                if (Double.isFinite(sample)) {
                    assertEquals(sample, doubles.decode(json(Double.toString(sample))));
                }
                if (Float.isFinite((float) sample)) {
                    assertEquals((float) sample, floats.decode(json(Float.toString((float) sample))));
                }
            }
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Item(String name) {}

    record Order(
            @JsonAlias("note") String comment,
            @JsonAlias("n") int count,
            List<Item> items) {}

    @Test
    void anAliasIsNoLoss() {
        byte[] stored = json("{'note':'x','n':0,'added':null}");

        codecsOf(Order.class).forEach(codec -> assertEquals(new Order("x", 0, null), codec.decodeWhole(stored)));
        assertEquals(Set.of(), lostFields(Order.class, stored));
    }

    @Test
    void aCallerCannotSendWhatOnlyOneJacksonReads() {
        byte[] malformed = json("{'xx':null}");
        malformed[2] = (byte) 0xc0;
        malformed[3] = (byte) 0x80;
        for (JsonCodec<Order> codec : codecsOf(Order.class)) {
            assertEquals(new Order("x", 0, null), codec.decodeFromCaller(json("{ 'note':'x' }")));
            assertRefusal("count occurs twice", () -> codec.decodeFromCaller(json("{'count':1,'count':2}")));
            assertEquals(
                    "the value has one field under two names",
                    assertThrows(
                                    IllegalArgumentException.class,
                                    () -> codec.decodeFromCaller(json("{'count':1,'n':2}")))
                            .getMessage());
            assertThrows(IllegalArgumentException.class, () -> codec.decodeFromCaller(malformed));
        }
    }

    @Test
    void unknownFieldsAreFoundAtAnyDepth() {
        byte[] stored = json("{'a':0,'note':'x','items':[{'name':'x'},{'name':'y','note':2,'old':{'c':3}}]}");

        assertEquals(Set.of("a", "items.note", "items.old"), lostFields(Order.class, stored));
        assertEquals(Set.of("a"), lostFields(Order.class, stored, "old", "items.note", "other.a"));
        for (JsonCodec<Order> codec : codecsOf(Order.class)) {
            assertEquals(new Order("x", 0, List.of(new Item("x"), new Item("y"))), codec.decode(stored));
            assertEquals(
                    "this code does not know the fields a, items.note, items.old",
                    assertThrows(IgnoredFieldException.class, () -> codec.decodeWhole(stored))
                            .getMessage());
        }
    }

    static final class Flat {
        @JsonUnwrapped
        Order order;
    }

    @Test
    void anUnknownFieldIsFoundNextToAnUnwrappedOne() {
        assertEquals(Set.of("size"), lostFields(Flat.class, json("{'comment':'x','size':2}")));
        assertEquals(Set.of("size"), lostFields(Flat.class, json("{'comment':'x','size':2}\n")));
    }

    /** Returns the fields, which must be the same with each class path. */
    private static Set<String> lostFields(Class<?> type, byte[] stored, String... dropped) {
        List<Set<String>> results = tableFormatsOf(type).stream()
                .<Set<String>>map(format -> {
                    Set<String> lost = new TreeSet<>();
                    format.decodeWhole(stored, Set.of(dropped), lost);
                    return lost;
                })
                .distinct()
                .toList();
        assertEquals(1, results.size(), results.toString());
        return results.get(0);
    }

    record Grown(String name, List<String> tags, Optional<String> note, int count) {}

    record Copying(String name, List<String> tags, Map<String, Long> totals) {
        Copying {
            tags = List.copyOf(tags);
            totals = Map.copyOf(totals);
        }
    }

    record Demanding(String name, String owner) {
        Demanding {
            Objects.requireNonNull(owner);
        }
    }

    @Test
    void aMissingCollectionIsNullUnlessTheConstructorNeedsIt() {
        byte[] stored = json("{'name':'a'}");

        tableFormatsOf(Grown.class)
                .forEach(format -> assertEquals(new Grown("a", null, Optional.empty(), 0), format.decode(stored)));
        tableFormatsOf(Copying.class)
                .forEach(format -> assertEquals(new Copying("a", List.of(), Map.of()), format.decode(stored)));
    }

    @Test
    void aConstructorThatRefusesAnOldValueIsReportedWithTheMissingField() {
        for (JsonCodec<Demanding> codec : codecsOf(Demanding.class)) {
            String message = assertThrows(IllegalArgumentException.class, () -> codec.decode(json("{'name':'a'}")))
                    .getMessage();

            assertTrue(message.startsWith("the JSON lacks the field owner, and a constructor refuses"), message);
        }
    }

    record Open(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object item) {}

    @Test
    void aTextCannotNameAClass() {
        byte[] stored = json("{'item':{'@class':'java.lang.StringBuilder'}}");

        tableFormatsOf(Open.class)
                .forEach(format -> assertThrows(IllegalArgumentException.class, () -> format.decode(stored)));
    }

    @Test
    void nothingMayFollowTheValue() {
        for (JsonCodec<Item> codec : codecsOf(Item.class)) {
            Stream.of("{} {}", "null", "", "{")
                    .forEach(text -> assertThrows(IllegalArgumentException.class, () -> codec.decode(json(text))));
        }
    }
}
