// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkArgument;

import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.Currency;
import java.util.Set;
import java.util.UUID;

/** Checks one token of JSON against a type of a {@link TypeOutline}, without the application's classes or Jackson. */
public final class ScalarTexts {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private static final Decimals DECIMALS = new Decimals() {
        @Override
        double parseDouble(String text) {
            return Double.parseDouble(text);
        }

        @Override
        float parseFloat(String text) {
            return Float.parseFloat(text);
        }
    };

    private ScalarTexts() {}

    /** Returns whether a field of this type holds the value exactly. Any text passes for a type that is not known. */
    public static boolean fits(String type, JsonSlice value) {
        String content = value.content();
        try {
            if (TypeOutline.isNumber(type)) {
                boolean isFloating = type.equals("float") || type.equals("double");
                if (value.isText()) {
                    return isFloating && NOT_FINITE.contains(content);
                }
                var _ = parseNumber(type, content);
                return true;
            }
            if (type.equals("boolean")) {
                return !value.isText() && (content.equals("true") || content.equals("false"));
            }
            var _ = parseText(type, content);
            return value.isText() || type.equals("Year");
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException refused) {
            return false;
        }
    }

    private static Object parseNumber(String type, String text) {
        return switch (type) {
            case "byte" -> Decimals.toInteger(text).byteValueExact();
            case "short" -> Decimals.toInteger(text).shortValueExact();
            case "int" -> Decimals.toInteger(text).intValueExact();
            case "long" -> Decimals.toInteger(text).longValueExact();
            case "BigInteger" -> Decimals.toInteger(text);
            case "float" -> DECIMALS.toFloat(text);
            case "double" -> DECIMALS.toDouble(text);
            default -> Decimals.toDecimal(text);
        };
    }

    private static Object parseText(String type, String text) {
        return switch (type) {
            case "bytes" -> Base64.getDecoder().decode(text);
            case "UUID" -> parseUuid(text);
            case "URI" -> URI.create(text);
            case "Currency" -> Currency.getInstance(text);
            case "Instant" -> Instant.parse(text);
            case "Duration" -> Duration.parse(text);
            case "Period" -> Period.parse(text);
            case "LocalDate" -> LocalDate.parse(text);
            case "LocalTime" -> LocalTime.parse(text);
            case "LocalDateTime" -> LocalDateTime.parse(text);
            case "OffsetTime" -> OffsetTime.parse(text);
            case "OffsetDateTime" -> OffsetDateTime.parse(text);
            case "ZonedDateTime" -> ZonedDateTime.parse(text);
            case "Year" -> Year.of(Integer.parseInt(text));
            case "YearMonth" -> YearMonth.parse(text);
            case "MonthDay" -> MonthDay.parse(text);
            case "ZoneId" -> ZoneId.of(text);
            case "ZoneOffset" -> ZoneOffset.of(text);
            default -> text;
        };
    }

    /** Unlike the JDK, it refuses a text with missing digits. */
    public static UUID parseUuid(String text) {
        UUID id = UUID.fromString(text);
        checkArgument(id.toString().equalsIgnoreCase(text), "a UUID has 32 digits");
        return id;
    }
}
