// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkPresent;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys of one type, so that the bytes have the natural order of the keys. No encoding is the prefix of another.
 * Immutable.
 */
public final class KeyShape {
    private static final int DEPTH_MAX = 8;
    private static final int LISTED_CONSTANTS_MAX = 1_024;

    private final Class<?> type;
    private final String name;
    private final Function<Object, byte[]> encoder;
    private final Function<ByteBuffer, Object> decoder;

    /** The components of a record, and otherwise empty. */
    private final List<KeyShape> parts;

    private KeyShape(
            Class<?> type,
            String name,
            List<KeyShape> parts,
            Function<Object, byte[]> encoder,
            Function<ByteBuffer, Object> decoder) {
        this.type = type;
        this.name = name;
        this.parts = parts;
        this.encoder = encoder;
        this.decoder = decoder;
    }

    /**
     * Returns the shape of a class.
     *
     * @throws IllegalArgumentException if keys cannot have this type
     */
    public static KeyShape of(Class<?> type) {
        return of(type, 0);
    }

    private static KeyShape of(Class<?> type, int depth) {
        if (type == String.class) {
            return simple(String.class, "text", KeyShape::encodeText, OrderedText::decode);
        }
        if (type == Long.class || type == long.class) {
            return simple(Long.class, "long", KeyShape::encodeLong, KeyShape::decodeLong);
        }
        if (type == Integer.class || type == int.class) {
            return simple(Integer.class, "int", KeyShape::encodeInt, in -> in.getInt() ^ Integer.MIN_VALUE);
        }
        if (type == UUID.class) {
            return simple(UUID.class, "uuid", KeyShape::encodeUuid, in -> new UUID(in.getLong(), in.getLong()));
        }
        if (type == Instant.class) {
            return simple(Instant.class, "instant", KeyShape::encodeInstant, KeyShape::decodeInstant);
        }
        if (type == Boolean.class || type == boolean.class) {
            return simple(Boolean.class, "boolean", flag -> new byte[] {(byte) (flag ? 1 : 0)}, in -> in.get() != 0);
        }
        if (type == LocalDate.class) {
            return simple(LocalDate.class, "date", day -> encodeLong(day.toEpochDay()), KeyShape::decodeDate);
        }
        if (type.isEnum()) {
            return ofEnum(type);
        }
        checkArgument(
                type.isRecord() && depth < DEPTH_MAX,
                "a key must be a String, Long, Integer, Boolean, UUID, Instant, LocalDate, enum, or a record of those;"
                        + " not " + type.getName());
        return ofRecord(type, depth);
    }

    private static <T> KeyShape simple(
            Class<T> type, String name, Function<T, byte[]> encoder, Function<ByteBuffer, Object> decoder) {
        return new KeyShape(type, name, List.of(), key -> encoder.apply(type.cast(key)), decoder);
    }

    /** A constant is stored by its name, so that a new or moved one changes no key. */
    private static KeyShape ofEnum(Class<?> type) {
        Map<String, Object> constants = new HashMap<>();
        for (Object constant : type.getEnumConstants()) {
            constants.put(((Enum<?>) constant).name(), constant);
        }
        return new KeyShape(type, "enum", List.of(), key -> encodeText(((Enum<?>) key).name()), in -> {
            String name = OrderedText.decode(in);
            return checkPresent(constants.get(name), type.getSimpleName() + " has no constant " + name);
        });
    }

    /** The name lists the components' names, because two swapped ones of the same type would mix up all keys. */
    private static KeyShape ofRecord(Class<?> type, int depth) {
        var access = new RecordAccess(type);
        List<KeyShape> parts = new ArrayList<>();
        StringJoiner name = new StringJoiner(", ", "(", ")");
        for (RecordComponent component : type.getRecordComponents()) {
            KeyShape part = of(component.getType(), depth + 1);
            parts.add(part);
            name.add(part.name + " " + component.getName());
        }
        return new KeyShape(
                type,
                name.toString(),
                parts,
                key -> encodeAll(parts, access.componentsOf(key)),
                in -> access.create(
                        parts.stream().map(part -> part.decoder.apply(in)).toArray()));
    }

    /** Returns the description that the table stores. Equal descriptions mean equal encodings. */
    public String name() {
        return name;
    }

    /** Returns the constants of the enums in a key, each after its component's path. It omits a very large enum. */
    public List<String> constants() {
        if (type.isEnum() && type.getEnumConstants().length <= LISTED_CONSTANTS_MAX) {
            return Arrays.stream(type.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .toList();
        }
        List<String> all = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            String component = type.getRecordComponents()[i].getName();
            parts.get(i).constants().forEach(constant -> all.add(component + "." + constant));
        }
        return List.copyOf(all);
    }

    /**
     * Encodes a whole key.
     *
     * @throws IllegalArgumentException if the key or a component is null, or has another type
     */
    public byte[] encode(@Nullable Object key) {
        if (key == null || !type.isInstance(key)) {
            String found = key == null ? "null" : "a " + key.getClass().getSimpleName();
            throw new IllegalArgumentException("expected a " + type.getSimpleName() + " in a key, but got " + found);
        }
        return encoder.apply(key);
    }

    /** Returns whether a single value stands for a whole key, and not for the first component of a record. */
    public boolean isWholeKey(@Nullable Object value) {
        return parts.isEmpty() || type.isInstance(value);
    }

    /** Encodes the beginning of a text, or the first components of a record. */
    public byte[] encodePrefix(List<? extends @Nullable Object> values) {
        if (type == String.class && values.size() == 1 && values.get(0) instanceof String text) {
            return OrderedText.encode(text);
        }
        checkArgument(
                values.size() <= parts.size(),
                "a prefix is the beginning of a text, or the first components of a record; but the key is " + name);
        return encodeAll(parts, values);
    }

    /**
     * Decodes a whole key.
     *
     * @throws IllegalArgumentException if the remaining bytes are no key of this shape
     */
    public Object decode(ByteBuffer in) {
        Object key;
        try {
            key = decoder.apply(in);
        } catch (RuntimeException malformed) {
            throw new IllegalArgumentException("cannot decode a key " + name + ": " + malformed, malformed);
        }
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("a key " + name + " has bytes after its end");
        }
        return key;
    }

    /** Decodes one component of a longer key. Malformed bytes can cause any {@link RuntimeException}. */
    public Object decodePart(ByteBuffer in) {
        return decoder.apply(in);
    }

    private static byte[] encodeAll(List<KeyShape> parts, List<? extends @Nullable Object> values) {
        var bytes = new ByteArrayOutputStream();
        for (int i = 0; i < values.size(); i++) {
            bytes.writeBytes(parts.get(i).encode(values.get(i)));
        }
        return bytes.toByteArray();
    }

    private static byte[] encodeText(String text) {
        byte[] bytes = OrderedText.encode(text);
        return Arrays.copyOf(bytes, bytes.length + 1);
    }

    private static byte[] encodeLong(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array();
    }

    private static long decodeLong(ByteBuffer in) {
        return in.getLong() ^ Long.MIN_VALUE;
    }

    private static byte[] encodeInt(int number) {
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(number ^ Integer.MIN_VALUE)
                .array();
    }

    /** Has the order of the texts, so ids of version 7 are ordered by time. */
    private static byte[] encodeUuid(UUID id) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    private static byte[] encodeInstant(Instant time) {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .put(encodeLong(time.getEpochSecond()))
                .putInt(time.getNano())
                .array();
    }

    private static LocalDate decodeDate(ByteBuffer in) {
        return LocalDate.ofEpochDay(decodeLong(in));
    }

    private static Instant decodeInstant(ByteBuffer in) {
        return Instant.ofEpochSecond(decodeLong(in), in.getInt());
    }
}
