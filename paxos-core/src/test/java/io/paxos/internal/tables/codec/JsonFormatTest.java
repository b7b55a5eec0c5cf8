// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.paxos.typed.Codec;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Both versions of Jackson keep the same contract, and read each other's rows. */
class JsonFormatTest {
    record Item(String name, BigDecimal price) {}

    record Order(Instant at, ZonedDateTime due, Duration length, List<Item> items, int count) {}

    record Open(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Item item) {}

    static final class Secret {
        private long cents = 7;
        private final List<String> tags = new ArrayList<>();
    }

    record Line(boolean isOpen, Secret secret) {
        public long getTotal() {
            return 2 * secret.cents;
        }
    }

    static Stream<JsonFormat> formats() {
        return Stream.of(Jackson2Format.create(), Jackson3Format.create());
    }

    @ParameterizedTest
    @MethodSource("formats")
    void eachVersionReadsWhatTheOtherWrites(JsonFormat writer) {
        var order = new Order(
                Instant.ofEpochSecond(1, 2),
                ZonedDateTime.parse("2027-01-04T10:00+01:00[Europe/Paris]"),
                Duration.ofMillis(1),
                List.of(new Item("\uD83Cx \uD83C\uDF75 \uDF75", new BigDecimal("1.50"))),
                3);

        byte[] json = writer.codecOf(Order.class).encode(order);

        formats()
                .forEach(reader ->
                        assertEquals(order, reader.codecOf(Order.class).decode(json)));
    }

    @ParameterizedTest
    @MethodSource("formats")
    void missingFieldsAreZeroAndUnknownOnesAreSkipped(JsonFormat format) {
        Codec<Order> orders = format.codecOf(Order.class);

        assertEquals(new Order(null, null, null, null, 0), orders.decode("{\"new\":1}".getBytes(UTF_8)));
        assertThrows(IllegalArgumentException.class, () -> orders.decode("{\"count\":1.5}".getBytes(UTF_8)));
    }

    @ParameterizedTest
    @MethodSource("formats")
    void aRowCannotNameAClass(JsonFormat format) {
        byte[] json = "{\"item\":{\"@class\":\"java.lang.ProcessBuilder\"}}".getBytes(UTF_8);

        assertThrows(
                IllegalArgumentException.class, () -> format.codecOf(Open.class).decode(json));
    }

    @ParameterizedTest
    @MethodSource("formats")
    void lostFieldsAreFoundAtAnyDepth(JsonFormat format) {
        byte[] stored = bytesOf("{'a':1,'b':null,'items':[{'name':'x'},{'name':'y','size':2,'old':{'c':3}}]}");
        byte[] again = bytesOf("{'items':[{'name':null},{'name':'x'}],'added':0}");

        assertEquals(Set.of("a", "items.name", "items.size"), format.lostFields(stored, again, Set.of("old")));
    }

    private static byte[] bytesOf(String json) {
        return json.replace('\'', '"').getBytes(UTF_8);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void aComputedGetterIsNoFieldButAPrivateFieldIs(JsonFormat format) {
        Codec<Line> lines = format.codecOf(Line.class);

        byte[] json = lines.encode(new Line(true, new Secret()));

        assertArrayEquals(bytesOf("{'isOpen':true,'secret':{'cents':7,'tags':[]}}"), json);
        Secret decoded =
                lines.decode(bytesOf("{'secret':{'cents':8,'tags':['a']}}")).secret();
        assertEquals(List.of(8L, List.of("a")), List.of(decoded.cents, decoded.tags));
    }
}
