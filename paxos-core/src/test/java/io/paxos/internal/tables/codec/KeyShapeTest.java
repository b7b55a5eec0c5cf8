// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

final class KeyShapeTest {
    record Inner(int number, UUID id) {}

    record Key(String text, long number, Instant time, Inner inner) {}

    record Endless(Endless next) {}

    private static final KeyShape SHAPE = KeyShape.of(Key.class);

    private static final Comparator<Key> ORDER = Comparator.comparing(Key::text)
            .thenComparingLong(Key::number)
            .thenComparing(Key::time)
            .thenComparingInt(key -> key.inner().number())
            .thenComparing(key -> key.inner().id().toString());

    private static Key draw(SplittableRandom random) {
        char[] chars = {0, 1, 2, 'a', 0x7f, 0x80, 0x7ff, 0x800, 0xd83c, 0xdf75, 0xffff};
        long[] numbers = {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE};
        List<Instant> times = List.of(Instant.MIN, Instant.ofEpochSecond(-1, 5), Instant.EPOCH, Instant.MAX);
        var text = new StringBuilder();
        random.ints(random.nextInt(3), 0, chars.length).forEach(index -> text.append(chars[index]));
        var inner = new Inner(random.nextInt(-1, 2), new UUID(numbers[random.nextInt(4)], random.nextLong()));
        return new Key(text.toString(), numbers[random.nextInt(4)], times.get(random.nextInt(4)), inner);
    }

    @Test
    void theBytesHaveTheOrderOfTheKeysAndDecodeToThem() {
        var random = new SplittableRandom(1);
        List<Key> keys = Stream.generate(() -> draw(random)).limit(5_000).toList();

        List<Object> byBytes = keys.stream()
                .map(SHAPE::encode)
                .sorted(Arrays::compareUnsigned)
                .map(bytes -> SHAPE.decode(ByteBuffer.wrap(bytes)))
                .toList();

        assertEquals(keys.stream().sorted(ORDER).toList(), byBytes);
    }

    @Test
    void theNameAndTheBytesNeverChange() {
        var key = new Key("a\0\u00e9", -1, Instant.ofEpochSecond(1, 2), new Inner(3, new UUID(4, 5)));

        assertEquals("(text text, long number, instant time, (int number, uuid id) inner)", SHAPE.name());
        assertEquals(
                "610101c3a900" + "7fffffffffffffff" + "800000000000000100000002" + "80000003"
                        + "00000000000000040000000000000005",
                HexFormat.of().formatHex(SHAPE.encode(key)));
    }

    @Test
    void theBytesOfEnumsDatesAndBooleansNeverChange() {
        record Slot(Thread.State state, LocalDate day, boolean isFree) {}
        KeyShape shape = KeyShape.of(Slot.class);
        var key = new Slot(Thread.State.NEW, LocalDate.of(1969, 12, 31), true);

        assertEquals("(enum state, date day, boolean isFree)", shape.name());
        assertEquals("4e455700" + "7fffffffffffffff" + "01", HexFormat.of().formatHex(shape.encode(key)));
        assertEquals(key, shape.decode(ByteBuffer.wrap(shape.encode(key))));
    }

    @Test
    void otherTypesAndNullAreRefused() {
        for (Class<?> type : List.of(Double.class, Object.class, byte[].class, Endless.class)) {
            assertThrows(IllegalArgumentException.class, () -> KeyShape.of(type));
        }
        assertThrows(IllegalArgumentException.class, () -> SHAPE.encode(new Key(null, 0, Instant.EPOCH, null)));
    }

    static Stream<byte[]> inputs() {
        byte[] valid = SHAPE.encode(draw(new SplittableRandom(2)));
        return IntStream.rangeClosed(0, valid.length + 1).mapToObj(length -> Arrays.copyOf(valid, length));
    }

    @MethodSource("inputs")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        Object key;
        try {
            key = SHAPE.decode(ByteBuffer.wrap(bytes));
        } catch (IllegalArgumentException refused) {
            return;
        }
        assertEquals(key, SHAPE.decode(ByteBuffer.wrap(SHAPE.encode(key))));
    }
}
