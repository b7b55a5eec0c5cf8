// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.json.TableJson;
import io.paxos.typed.Codec;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps one codec of {@link Tables#json} for each class, because each request may ask for it again. Thread-safe. */
final class JsonCodecs {
    private static final Map<Codec<?>, TableJson<?>> FORMATS = Collections.synchronizedMap(new WeakHashMap<>());

    private static final ClassValue<Codec<?>> CODECS = new ClassValue<>() {
        @Override
        protected Codec<?> computeValue(Class<?> type) {
            return create(type);
        }
    };

    private JsonCodecs() {}

    @SuppressWarnings("unchecked") // The codec was created for this class.
    static <T> Codec<T> of(Class<T> type) {
        return (Codec<T>) CODECS.get(type);
    }

    /** Returns null for a codec of the application. */
    @SuppressWarnings("unchecked") // Both were created for one class.
    static <T> @Nullable TableJson<T> formatOf(Codec<T> codec) {
        return (TableJson<T>) FORMATS.get(codec);
    }

    /** Returns the bytes of an event or a result. A codec of the application must at least decode them again. */
    static <T> byte[] encodeReadable(Codec<T> codec, T value) {
        byte[] bytes = codec.encode(value);
        if (formatOf(codec) == null) {
            var _ = codec.decode(bytes.clone());
        }
        return bytes;
    }

    private static <T> Codec<T> create(Class<T> type) {
        var format = new TableJson<>(type);
        Codec<T> codec = Codec.of(value -> format.encode(value, FunctionScope::usesNewFormats), format::decode);
        FORMATS.put(codec, format);
        return codec;
    }
}
