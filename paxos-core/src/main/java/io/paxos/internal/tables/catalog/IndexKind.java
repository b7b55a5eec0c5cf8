// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.TypeOutline;
import io.paxos.internal.tables.codec.KeyShape;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Encodes the JSON of an indexed field, so that the bytes have the order of the values. The names are stored. */
public enum IndexKind {
    TEXT,
    /** All types of numbers share this one, so a wider type keeps its index. */
    NUMBER,
    BOOLEAN,
    UUID,
    INSTANT,
    DATE,
    DATE_TIME;

    /** The first byte of a value that is not null. A null is the byte 0. */
    public static final byte PRESENT = 1;

    private static final int NUMBER_CHARS_MAX = 1_100;
    private static final int ZERO = 3;
    private static final Map<String, Integer> NOT_FINITE = Map.of("-Infinity", 1, "Infinity", 5, "NaN", 6);

    private static final KeyShape TEXTS = KeyShape.of(String.class);
    private static final KeyShape IDS = KeyShape.of(java.util.UUID.class);
    private static final KeyShape INSTANTS = KeyShape.of(Instant.class);
    private static final KeyShape DATES = KeyShape.of(LocalDate.class);

    /** Returns the kind of a {@linkplain TypeOutline#type type}, if an index can hold it. */
    public static Optional<IndexKind> of(String type) {
        return Optional.ofNullable(
                switch (type) {
                    case TypeOutline.TEXT, TypeOutline.ENUM, "URI", "Currency", "Locale" -> TEXT;
                    case "boolean" -> BOOLEAN;
                    case "UUID" -> UUID;
                    case "Instant", "OffsetDateTime", "ZonedDateTime" -> INSTANT;
                    case "LocalDate" -> DATE;
                    case "LocalDateTime" -> DATE_TIME;
                    default -> TypeOutline.isNumber(type) ? NUMBER : null;
                });
    }

    /**
     * Appends a value. No encoding is the prefix of another.
     *
     * @throws IllegalArgumentException if the value is of another kind
     */
    public void write(@Nullable JsonSlice value, ByteArrayOutputStream out) {
        if (value == null || value.isNull()) {
            out.write(0);
            return;
        }
        out.write(PRESENT);
        try {
            out.writeBytes(encode(value));
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException other) {
            // The cause would repeat the value, which may be secret.
            throw new IllegalArgumentException(
                    "a value is no " + name().toLowerCase(Locale.ROOT).replace("_", " and "));
        }
    }

    private byte[] encode(JsonSlice value) {
        String content = value.content();
        boolean isText = this == NUMBER ? NOT_FINITE.containsKey(content) : this != BOOLEAN;
        checkArgument(value.isText() == isText, "another token");
        return switch (this) {
            case TEXT -> TEXTS.encode(content);
            case NUMBER -> encodeNumber(content);
            case BOOLEAN -> encodeBoolean(content);
            case UUID -> IDS.encode(java.util.UUID.fromString(content));
            case INSTANT ->
                INSTANTS.encode(
                        content.endsWith("Z")
                                ? Instant.parse(content)
                                : ZonedDateTime.parse(content).toInstant());
            case DATE -> DATES.encode(LocalDate.parse(content));
            case DATE_TIME -> INSTANTS.encode(LocalDateTime.parse(content).toInstant(ZoneOffset.UTC));
        };
    }

    private static byte[] encodeBoolean(String content) {
        checkArgument(content.equals("true") || content.equals("false"), "no boolean");
        return new byte[] {(byte) (content.equals("true") ? 1 : 0)};
    }

    /** The sign, the exponent, the digits and a 0. A negative number inverts all after its sign. */
    private static byte[] encodeNumber(String content) {
        Integer special = NOT_FINITE.get(content);
        if (special != null) {
            return new byte[] {special.byteValue()};
        }
        checkArgument(content.length() <= NUMBER_CHARS_MAX, "too many digits");
        BigDecimal number = new BigDecimal(content).stripTrailingZeros();
        if (number.signum() == 0) {
            return new byte[] {ZERO};
        }
        byte[] digits = number.unscaledValue().abs().toString().getBytes(UTF_8);
        byte[] bytes = ByteBuffer.allocate(1 + Integer.BYTES + digits.length + 1)
                .put((byte) (ZERO + number.signum()))
                .putInt(Math.subtractExact(digits.length, number.scale()) ^ Integer.MIN_VALUE)
                .put(digits)
                .array();
        for (int i = 1; number.signum() < 0 && i < bytes.length; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
        return bytes;
    }
}
