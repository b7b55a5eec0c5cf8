// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.lang.reflect.Array;
import java.time.DateTimeException;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A type that is one token of JSON. {@link Scalars} lists them all.
 *
 * @param token the kind of token that the type has
 * @param toText returns the text of that token, and the text of a map's key
 * @param parser returns the value of such a text, or throws
 * @param ofLong a fast way from a whole number to the value, if the type has one
 * @param otherSpelling reads a token that the parser refuses, or throws. The format is that of the field
 */
record Scalar(
        Class<?> type,
        Token token,
        Function<Object, String> toText,
        Function<String, ?> parser,
        @Nullable LongFunction<?> ofLong,
        BiFunction<Stored, @Nullable JsonFormat, ?> otherSpelling) {

    enum Token {
        TEXT("a text"),
        NUMBER("a number"),
        BOOLEAN("a boolean"),
        NULL("null"),
        STRUCTURE("an array or object");

        private final String phrase;

        Token(String phrase) {
            this.phrase = phrase;
        }
    }

    record Stored(Token token, String text) {}

    interface Elements<E extends Exception> {
        @Nullable
        Object get() throws E;
    }

    /** @throws IllegalArgumentException unless the type holds the token exactly */
    Object read(Token found, String text, @Nullable JsonFormat format) {
        if (found == token) {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException | ArithmeticException | DateTimeException refused) {
                return readOtherSpelling(new Stored(found, text), format);
            }
        }
        return readOtherSpelling(new Stored(found, text), format);
    }

    private Object readOtherSpelling(Stored stored, @Nullable JsonFormat format) {
        try {
            return otherSpelling.apply(stored, format);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException refused) {
            throw mismatch(stored.token); // The cause would repeat the value, which may be secret.
        }
    }

    /** Call it only if {@link #ofLong} is present. */
    Object read(long number) {
        try {
            return Objects.requireNonNull(ofLong).apply(number);
        } catch (ArithmeticException tooLarge) {
            throw mismatch(Token.NUMBER);
        }
    }

    /** A key is always a text. Two spellings of one number would be one key, so only the usual one passes. */
    Object readKey(String text) {
        if (token == Token.TEXT) {
            return read(Token.TEXT, text, null);
        }
        Object key = read(text.endsWith("NaN") || text.endsWith("Infinity") ? Token.TEXT : token, text, null);
        if (!(key instanceof Double || key instanceof Float)
                && !toText.apply(key).equals(text)) {
            throw mismatch(Token.TEXT);
        }
        return key;
    }

    /** Returns the value for a stored null. */
    @Nullable
    Object readNull() {
        if (type.isPrimitive()) {
            throw mismatch(Token.NULL);
        }
        return absent();
    }

    /** Returns the value for a missing field. */
    @Nullable
    Object absent() {
        return type.isPrimitive() ? Array.get(Array.newInstance(type, 1), 0) : Scalars.EMPTY_OPTIONALS.get(type);
    }

    /**
     * Returns an array of this primitive type. Reflection is too slow for the frequent ones.
     *
     * @param next returns the next element, or null after the last one
     */
    <E extends Exception> Object readArray(Elements<E> next) throws E {
        Object array = Array.newInstance(type, 0);
        int size = 0;
        for (Object element = next.get(); element != null; element = next.get()) {
            if (size == Array.getLength(array)) {
                array = copyOf(array, size, 2 * size + 16);
            }
            switch (array) {
                case long[] longs -> longs[size++] = (Long) element;
                case int[] ints -> ints[size++] = (Integer) element;
                case double[] doubles -> doubles[size++] = (Double) element;
                default -> Array.set(array, size++, element);
            }
        }
        return copyOf(array, size, size);
    }

    private Object copyOf(Object array, int size, int capacity) {
        Object copy = Array.newInstance(type, capacity);
        System.arraycopy(array, 0, copy, 0, size);
        return copy;
    }

    IllegalArgumentException mismatch(Token found) {
        return new IllegalArgumentException(
                "it holds " + found.phrase + " that the type " + type.getSimpleName() + " cannot represent exactly");
    }

    Scalar as(Class<?> otherType) {
        return new Scalar(otherType, token, toText, parser, ofLong, otherSpelling);
    }
}
