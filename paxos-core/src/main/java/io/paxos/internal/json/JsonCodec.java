// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.IgnoredFieldException;
import io.paxos.internal.base.LossyValueException;
import io.paxos.internal.json.JsonOutline.Field;
import io.paxos.internal.json.ReadOptions.Missing;
import io.paxos.internal.json.ValueComparison.Difference;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The specified JSON of one type. Each method throws an {@link IllegalArgumentException} to refuse. Thread-safe. */
public final class JsonCodec<T> {
    private final Class<T> type;
    private final TypeSurvey survey;
    private final Jackson.Binding binding;

    /** @throws IllegalStateException if the application has no suitable Jackson */
    public JsonCodec(Class<T> type) {
        this(type, Jackson.required());
    }

    JsonCodec(Class<T> type, List<Jackson> present) {
        this.type = type;
        this.survey = new TypeSurvey(type);
        this.binding = survey.choose(present).bind(type);
    }

    /** Returns whether the type has a field such as an {@code Object}, which can hold a value that JSON cannot. */
    public boolean isOpen() {
        return survey.isOpen();
    }

    /** Returns the version of Jackson that this codec uses. */
    Jackson jacksonAmong(List<Jackson> present) {
        return survey.choose(present);
    }

    boolean isPlain() {
        return survey.isPlain();
    }

    /**
     * Returns the bytes, after it has read them back. Checking the type once would not do, because a constructor can
     * change a value, and an {@code Object} can hold anything.
     *
     * @throws LossyValueException if the value would not be read back equal
     */
    public byte[] encode(T value) {
        return encodeWith(binding, value, this::decode);
    }

    static byte[] encodeWith(Jackson.Binding writer, Object value, Function<byte[], ?> reader) {
        byte[] json;
        Difference difference;
        try {
            json = writer.write(value);
            difference = ValueComparison.differenceOf(value, reader.apply(json));
        } catch (IllegalArgumentException refused) {
            throw new LossyValueException(
                    (refused instanceof BindingException ? "JSON cannot hold " : "") + refused.getMessage(), refused);
        } catch (StackOverflowError endless) {
            throw new LossyValueException(
                    "JSON cannot hold the value: it is too deep, or contains itself" + BindingException.CYCLE_ADVICE,
                    null);
        }
        if (difference != null) {
            throw new LossyValueException(FieldPath.subject(difference.steps()) + " " + difference.change(), null);
        }
        return json;
    }

    /** Reads each known field exactly, and skips the others. */
    public T decode(byte[] json) {
        return read(json, null);
    }

    /** Like {@link #decode}, but throws an {@link IgnoredFieldException} for an unknown field that has a value. */
    public T decodeWhole(byte[] json) {
        Decoded<T> decoded = decodeWithLosses(json);
        if (!decoded.lost().isEmpty()) {
            throw IgnoredFields.refusalOf(decoded.lostPaths(Set.of()));
        }
        return decoded.value();
    }

    /**
     * Like {@link #decodeWhole}, for a text that is about to enter the log. It also refuses what the versions of
     * Jackson treat differently, because another node could then not apply the command.
     */
    public T decodeFromCaller(byte[] json) {
        T value = decodeWhole(json);
        byte[] usual = binding.write(value);
        if (!Arrays.equals(json, usual)) {
            Field root = JsonOutline.of(json)
                    .filter(_ -> Arrays.equals(json, new String(json, UTF_8).getBytes(UTF_8)))
                    .orElseThrow(() -> new IllegalArgumentException("the text is not JSON in UTF-8"));
            JsonOutline.findRepeated(json).ifPresent(field -> {
                throw new IllegalArgumentException(FieldPath.subject(field.path()) + " occurs twice");
            });
            if (survey.hasOtherNames()) {
                JsonOutline.of(usual).ifPresent(written -> requireOneNameEach(root, written));
            }
        }
        return value;
    }

    /** All fields with a value are known. So if objects have more of them than usual, one is there under two names. */
    private static void requireOneNameEach(Field given, Field written) {
        if (valuesBelow(given) > valuesBelow(written)) {
            throw new IllegalArgumentException(FieldPath.subject(given.path()) + " has one field under two names");
        }
        given.children().forEach((name, child) -> {
            Field twin = written.children().get(name);
            if (twin != null) {
                requireOneNameEach(child, twin);
            }
        });
    }

    private static int valuesBelow(Field parent) {
        return parent.children().values().stream()
                .mapToInt(child -> child.values().size())
                .sum();
    }

    Decoded<T> decodeWithLosses(byte[] json) {
        Set<String> unknown = new HashSet<>();
        T value = read(json, unknown);
        if (unknown.isEmpty() && !survey.isOpaque()) {
            return new Decoded<>(value, List.of());
        }
        List<Field> surplus = JsonSurplus.of(json, binding.write(value))
                .orElseThrow(() -> new IllegalArgumentException("the text is not JSON in UTF-8"))
                .fields();
        List<Field> suspects = surplus.stream()
                .filter(field -> survey.isOpaque() || unknown.contains(field.name()))
                .toList();
        // Jackson reports only names, and one name can be an alias in one place and unknown in another.
        boolean isCertain = !survey.isOpaque() && Collections.disjoint(unknown, survey.aliases());
        return new Decoded<>(
                value, isCertain ? suspects : new IgnoredFields(json, value, this::decode).possiblyIgnored(suspects));
    }

    private T read(byte[] json, @Nullable Set<String> unknown) {
        try {
            return require(binding.read(json, unknown == null ? null : new ReadOptions(Missing.ZERO, unknown)));
        } catch (BindingException refused) {
            if (!refused.isOfConstructor()) {
                throw refused;
            }
            return readWithEmptyCollections(json, unknown == null ? new HashSet<>() : unknown);
        }
    }

    /** A record that has gained a list often copies it in its constructor, which fails for null. */
    private T readWithEmptyCollections(byte[] json, Set<String> unknown) {
        try {
            return require(binding.read(json, new ReadOptions(Missing.EMPTY_COLLECTION, unknown)));
        } catch (BindingException refused) {
            throw refused.isOfConstructor() ? withMissingField(json, refused) : refused;
        }
    }

    private IllegalArgumentException withMissingField(byte[] json, BindingException refused) {
        try {
            binding.read(json, new ReadOptions(Missing.REFUSED, new HashSet<>()));
        } catch (BindingException other) {
            if (!other.isOfConstructor()) {
                return new IllegalArgumentException(
                        "the JSON lacks " + other.subject() + ", and a constructor refuses " + refused.getMessage(),
                        refused);
            }
        }
        return refused;
    }

    @SuppressWarnings("unchecked") // The binding is for T, whose class may be a primitive one.
    T require(@Nullable Object value) {
        if (value == null) {
            throw new IllegalArgumentException("the value: null is no " + type.getSimpleName());
        }
        return (T) value;
    }
}
