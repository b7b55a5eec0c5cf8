// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.LossyValueException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the rows, stored results and events of tables. Thread-safe.
 *
 * <p>Format 2 is that of {@link JsonCodec}. Format 1 is whatever Jackson 2 or 3 writes with the settings of library
 * 0.6.0. For a <em>plain</em> type, they are the same. For any other type, format 2 ends with a line feed, because one
 * text can mean different values in the two formats.
 */
public final class TableJson<T> {
    private static final byte FORMAT_2 = '\n';

    private final JsonCodec<T> codec;
    private final Class<T> type;
    private final List<Jackson> present;
    private volatile @Nullable List<Jackson.Binding> firstFormats;
    private volatile @Nullable TypeOutline outline;
    private volatile Jackson.@Nullable Binding parts;

    /** @throws IllegalStateException if the application has no suitable Jackson */
    public TableJson(Class<T> type) {
        this(type, Jackson.required());
    }

    TableJson(Class<T> type, List<Jackson> present) {
        this.codec = new JsonCodec<>(type, present);
        this.type = type;
        this.present = present;
    }

    /**
     * Returns the bytes of a value.
     *
     * @param usesNewFormats false while a member may run library 0.6.0, now or after a rollback
     * @throws LossyValueException if the value would not be read back equal
     */
    public byte[] encode(T value, BooleanSupplier usesNewFormats) {
        if (codec.isPlain()) {
            return codec.encode(value);
        }
        if (!usesNewFormats.getAsBoolean()) {
            return encodeFirstFormat(value);
        }
        byte[] json = codec.encode(value);
        byte[] marked = Arrays.copyOf(json, json.length + 1);
        marked[json.length] = FORMAT_2;
        return marked;
    }

    private byte[] encodeFirstFormat(T value) {
        Jackson.Binding binding = present.get(0).bindForOldMembers(type);
        try {
            JsonCodec.encodeWith(binding, value, json -> binding.read(json, null));
            return JsonCodec.encodeWith(binding, value, this::decode);
        } catch (LossyValueException refused) {
            codec.encode(value); // If the upgrade would not help, this names the lasting cause.
            throw new LossyValueException(
                    "until all members run library 0.7.0 or later, " + refused.getMessage(), refused);
        }
    }

    public Class<T> type() {
        return type;
    }

    /** Returns the stored names and types of the fields. */
    public TypeOutline outline() {
        TypeOutline known = outline;
        if (known == null) {
            known = new TypeOutliner(codec.jacksonAmong(present)).outlineOf(type);
            outline = known;
        }
        return known;
    }

    /** Returns the JSON that a value has as a field of a row in format 2. It is not read back. */
    public byte[] writePart(@Nullable Object value) {
        Jackson.Binding binding = parts;
        if (binding == null) {
            binding = codec.jacksonAmong(present).bind(Object.class);
            parts = binding;
        }
        return value == null ? "null".getBytes(UTF_8) : binding.write(value);
    }

    /** Reads each known field exactly, and skips the others. */
    public T decode(byte[] json) {
        if (isMarked(json)) {
            return codec.decode(json);
        }
        if (!codec.isPlain()) {
            return decodeEitherFormat(json).value();
        }
        try {
            return codec.decode(json);
        } catch (IllegalArgumentException refused) {
            return decodeForeignFormat(json, refused).value();
        }
    }

    /**
     * Like {@link #decode}, for a value that will be written again.
     *
     * @param dropped the fields that may be lost
     * @param lost receives the path of each other field that has a value, and that the type lacks
     */
    public T decodeWhole(byte[] json, Set<String> dropped, Set<String> lost) {
        Decoded<T> decoded;
        if (!isMarked(json) && !codec.isPlain()) {
            decoded = decodeEitherFormat(json);
        } else {
            try {
                decoded = codec.decodeWithLosses(json);
            } catch (IllegalArgumentException refused) {
                decoded = decodeForeignFormat(json, refused);
            }
        }
        if (!decoded.lost().isEmpty()) {
            lost.addAll(decoded.lostPaths(dropped));
        }
        return decoded.value();
    }

    /** Like {@link #decode}, but refuses an object that has an unknown field while it lacks a declared one. */
    public T decodeUnlessRenamed(byte[] json) {
        Set<String> lost = new TreeSet<>();
        T value = decodeWhole(json, Set.of(), lost);
        if (!lost.isEmpty()) {
            RenamedFields.requireNone(outline(), JsonSlice.of(json), lost);
        }
        return value;
    }

    private static boolean isMarked(byte[] json) {
        return json.length > 0 && json[json.length - 1] == FORMAT_2;
    }

    /** Returns the reading that loses the fewest fields. Format 1 wins a tie, because it has probably written them. */
    private Decoded<T> decodeEitherFormat(byte[] json) {
        Decoded<T> first = decodeFirstFormat(json);
        if (first != null && first.lost().isEmpty()) {
            return first;
        }
        try {
            Decoded<T> second = codec.decodeWithLosses(json);
            return first == null || second.lost().size() < first.lost().size() ? second : first;
        } catch (IllegalArgumentException refused) {
            if (first == null || first.hasLostKind()) {
                throw refused;
            }
            return first;
        }
    }

    /** Format 1 obeys any module on the class path, so even a plain type can have another spelling. */
    private Decoded<T> decodeForeignFormat(byte[] json, IllegalArgumentException refusal) {
        Decoded<T> first = isMarked(json) ? null : decodeFirstFormat(json);
        if (first == null || !first.lost().isEmpty()) {
            throw refusal;
        }
        return first;
    }

    private @Nullable Decoded<T> decodeFirstFormat(byte[] json) {
        Decoded<T> best = null;
        for (Jackson.Binding binding : firstFormats()) {
            Decoded<T> decoded = decodeAndProve(binding, json);
            if (decoded != null
                    && (best == null || decoded.lost().size() < best.lost().size())) {
                best = decoded;
            }
            if (best != null && best.lost().isEmpty()) {
                break;
            }
        }
        return best;
    }

    /** These bindings convert values. So a reading counts only if writing it again changes no stored value. */
    private @Nullable Decoded<T> decodeAndProve(Jackson.Binding binding, byte[] json) {
        try {
            T value = codec.require(binding.read(json, null));
            JsonSurplus surplus = JsonSurplus.of(json, binding.write(value)).orElse(null);
            if (surplus == null || surplus.hasChangedValue()) {
                return null;
            }
            var search = new IgnoredFields(json, value, probe -> codec.require(binding.read(probe, null)));
            List<JsonOutline.Field> lost = search.possiblyIgnored(surplus.fields());
            // A field that is read, but not written under its name, has no proof. It may be a converted alias or key.
            return lost.size() == surplus.fields().size() ? new Decoded<>(value, lost) : null;
        } catch (IllegalArgumentException otherFormat) {
            return null;
        }
    }

    /** Most types never need these, and creating them takes long. */
    private List<Jackson.Binding> firstFormats() {
        List<Jackson.Binding> bindings = firstFormats;
        if (bindings == null) {
            bindings = present.stream()
                    .flatMap(jackson -> jackson.bindFirstFormats(type).stream())
                    .toList();
            firstFormats = bindings;
        }
        return bindings;
    }
}
