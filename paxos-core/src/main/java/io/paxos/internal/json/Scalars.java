// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkArgument;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.paxos.internal.json.Scalar.Stored;
import io.paxos.internal.json.Scalar.Token;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The spelling of each type that is one token of JSON. {@link TimeScalars} has the dates and times. */
final class Scalars {
    static final Map<Class<?>, Object> EMPTY_OPTIONALS = Map.of(
            OptionalInt.class, OptionalInt.empty(),
            OptionalLong.class, OptionalLong.empty(),
            OptionalDouble.class, OptionalDouble.empty());

    /** The arrays whose elements Jackson would convert. Arrays of bytes and characters are texts. */
    static final List<Class<?>> PRIMITIVE_ARRAYS =
            List.of(boolean[].class, short[].class, int[].class, long[].class, float[].class, double[].class);

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private final Map<Class<?>, Scalar> byType = new HashMap<>();

    Scalars(Decimals decimals) {
        List<Scalar> all = new ArrayList<>(TimeScalars.all());
        all.addAll(texts());
        all.addAll(numbers(decimals));
        all.add(unquoted(Boolean.class, Token.BOOLEAN, Object::toString, Scalars::parseBoolean, null));
        for (Scalar scalar : all) {
            Class<?> primitive = MethodType.methodType(scalar.type()).unwrap().returnType();
            byType.put(primitive, scalar.as(primitive));
            byType.put(scalar.type(), scalar);
        }
    }

    @Nullable
    Scalar find(Class<?> type) {
        return byType.get(type);
    }

    Collection<Scalar> all() {
        return byType.values();
    }

    /** Returns the types that Jackson must write with {@link Scalar#toText}. It writes the others in that way. */
    List<Scalar> writtenAsText() {
        Set<Class<?>> fast = Set.of(String.class, Character.class, char.class, UUID.class, byte[].class, char[].class);
        return all().stream()
                .filter(scalar -> scalar.token() == Token.TEXT && !fast.contains(scalar.type()))
                .toList();
    }

    private static List<Scalar> texts() {
        return List.of(
                text(String.class, Function.identity(), Function.identity()),
                text(Character.class, Object::toString, sameText(text -> text.isEmpty() ? '?' : text.charAt(0))),
                text(char[].class, String::new, String::toCharArray),
                text(byte[].class, Base64.getEncoder()::encodeToString, Scalars::parseBytes),
                text(UUID.class, UUID::toString, Scalars::parseUuid),
                text(URI.class, URI::toString, URI::create),
                text(Currency.class, Currency::toString, Currency::getInstance),
                text(Locale.class, Locale::toLanguageTag, Scalars::parseLocale),
                text(TimeZone.class, TimeZone::getID, Scalars::parseTimeZone),
                text(Path.class, Path::toString, Scalars::parsePath));
    }

    private static List<Scalar> numbers(Decimals decimals) {
        return List.of(
                whole(Byte.class, number -> BigInteger.valueOf(number).byteValueExact()),
                whole(Short.class, number -> BigInteger.valueOf(number).shortValueExact()),
                whole(Integer.class, Math::toIntExact),
                whole(Long.class, number -> number),
                whole(OptionalInt.class, number -> OptionalInt.of(Math.toIntExact(number))),
                whole(OptionalLong.class, OptionalLong::of),
                unquoted(BigInteger.class, Token.NUMBER, Object::toString, Decimals::toInteger, BigInteger::valueOf),
                unquoted(BigDecimal.class, Token.NUMBER, Object::toString, Decimals::toDecimal, BigDecimal::valueOf),
                floating(Float.class, Object::toString, decimals::toFloat, Float::valueOf),
                floating(Double.class, Object::toString, decimals::toDouble, Double::valueOf),
                floating(Number.class, Object::toString, decimals::toNumber, Double::valueOf),
                floating(
                        OptionalDouble.class,
                        Object::toString,
                        text -> OptionalDouble.of(decimals.toDouble(text)),
                        text -> OptionalDouble.of(Double.parseDouble(text))));
    }

    static <T> Scalar text(Class<T> type, Function<T, String> toText, Function<String, ? extends T> parser) {
        return text(type, toText, parser, (stored, format) -> {
            throw new IllegalArgumentException("the type has one spelling");
        });
    }

    static <T> Scalar text(
            Class<T> type,
            Function<T, String> toText,
            Function<String, ? extends T> parser,
            BiFunction<Stored, @Nullable JsonFormat, ? extends T> otherSpelling) {
        return new Scalar(type, Token.TEXT, value -> toText.apply(type.cast(value)), parser, null, otherSpelling);
    }

    private static <T> Scalar whole(Class<T> type, LongFunction<T> ofLong) {
        Function<String, T> parser =
                text -> ofLong.apply(Decimals.toInteger(text).longValueExact());
        return unquoted(type, Token.NUMBER, Object::toString, parser, ofLong);
    }

    private static <T> Scalar unquoted(
            Class<T> type,
            Token token,
            Function<Object, String> toText,
            Function<String, T> parser,
            @Nullable LongFunction<T> ofLong) {
        return new Scalar(
                type, token, toText, parser, ofLong, (stored, format) -> parser.apply(quoted(stored, format)));
    }

    private static <T> Scalar floating(
            Class<T> type, Function<T, String> toText, Function<String, T> parser, Function<String, T> notFinite) {
        return new Scalar(
                type,
                Token.NUMBER,
                value -> toText.apply(type.cast(value)),
                parser,
                type == Number.class ? Decimals::narrowed : null,
                (stored, format) -> NOT_FINITE.contains(stored.text())
                        ? notFinite.apply(stored.text())
                        : parser.apply(quoted(stored, format)));
    }

    /** Returns the text of a number that Jackson has quoted, because its field has that format. */
    private static String quoted(Stored stored, @Nullable JsonFormat format) {
        checkArgument(
                stored.token() == Token.TEXT && format != null && format.shape() == JsonFormat.Shape.STRING,
                "not a quoted number");
        return stored.text();
    }

    /** Returns a parser that accepts only the text that the value has itself. */
    static <T> Function<String, T> sameText(Function<String, T> parser) {
        return text -> {
            T value = parser.apply(text);
            checkArgument(value.toString().equals(text), "another text");
            return value;
        };
    }

    private static Boolean parseBoolean(String text) {
        checkArgument(text.equals("true") || text.equals("false"), "not a boolean");
        return text.equals("true");
    }

    private static byte[] parseBytes(String text) {
        checkArgument(text.length() % 4 == 0, "no padding");
        return Base64.getDecoder().decode(text);
    }

    private static UUID parseUuid(String text) {
        UUID id = UUID.fromString(text); // It pads and cuts the groups.
        checkArgument(id.toString().equalsIgnoreCase(text), "another form");
        return id;
    }

    private static TimeZone parseTimeZone(String text) {
        TimeZone zone = TimeZone.getTimeZone(text);
        checkArgument(zone.getID().equals(text), "an unknown zone");
        return zone;
    }

    /** Jackson writes a path as a URI. */
    private static Path parsePath(String text) {
        return text.startsWith("file:/")
                ? Path.of(URI.create(text))
                : Scalars.<Path>sameText(Path::of).apply(text);
    }

    /** Jackson 2 writes {@code zh_TW_#Hant} for the tag {@code zh-Hant-TW}. */
    private static Locale parseLocale(String text) {
        Locale tagged = Locale.forLanguageTag(text);
        if (tagged.toLanguageTag().equalsIgnoreCase(text)) {
            return tagged;
        }
        String[] halves = text.split("_?#", 2);
        String[] names = (halves[0] + "__").split("_", 3);
        var locale = Locale.of(names[0], names[1], names[2].replaceAll("_+$", ""));
        if (halves.length == 2 && !locale.toString().equals(text)) {
            String rest = halves[1].replace('_', '-');
            int scriptChars = rest.matches("[A-Z][a-z]{3}(-.*)?") ? 4 : 0;
            String extensions = rest.substring(scriptChars).replaceAll("^(?=\\w)", "-");
            locale = new Locale.Builder()
                    .setLocale(Locale.forLanguageTag(locale.toLanguageTag() + extensions))
                    .setScript(rest.substring(0, scriptChars))
                    .build();
        }
        checkArgument(locale.toString().equals(text), "not a locale");
        return locale;
    }
}
