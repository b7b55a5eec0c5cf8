// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.jvm.OldestVersions;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * JSON through Jackson 3, or else through Jackson 2. Both write ISO dates and private fields, but no computed getters.
 * They skip unknown fields, give missing fields their zero value, and never take a class name from their input.
 * Thread-safe.
 */
public abstract class JsonFormat {
    private static volatile @Nullable JsonFormat found;

    JsonFormat() {}

    /**
     * Returns the format of this process.
     *
     * @throws IllegalStateException if the application has no suitable Jackson
     */
    public static JsonFormat get() {
        JsonFormat format = found;
        if (format == null) {
            format = find();
            found = format;
        }
        return format;
    }

    private static JsonFormat find() {
        if (isPresent("tools.jackson.databind.ObjectMapper")) {
            return Jackson3Format.create();
        }
        checkState(
                isPresent("com.fasterxml.jackson.databind.ObjectMapper"),
                "JSON needs Jackson. Add tools.jackson.core:jackson-databind to the application's build, or pass a"
                        + " Codec");
        checkState(
                isPresent("com.fasterxml.jackson.core.StreamReadConstraints"),
                OldestVersions.refusal(
                        "com.fasterxml.jackson.core:jackson-databind", OldestVersions.JACKSON, "an older one"));
        return Jackson2Format.create();
    }

    private static boolean isPresent(String className) {
        try {
            Class<?> type = Class.forName(className, false, JsonFormat.class.getClassLoader());
            return JsonFormat.class.getModule().canRead(type.getModule());
        } catch (ClassNotFoundException absent) {
            return false;
        }
    }

    /** Returns the codec of a class. */
    public abstract <T> Codec<T> codecOf(Class<T> type);

    /** Parses any JSON into maps, lists and simple values. */
    abstract @Nullable Object parse(byte[] json) throws IOException;

    /**
     * Finds the fields that decoding and encoding a row would lose. This comparison also sees through annotations such
     * as {@code ignoreUnknown}. Null fields do not count.
     *
     * @return sorted paths such as {@code address.zip}. The elements of an array share its path, because a set can
     *     change its order. So the comparison counts how often each path occurs
     */
    public final SortedSet<String> lostFields(byte[] stored, byte[] encodedAgain, Set<String> dropped) {
        TreeMap<String, Integer> surplus = new TreeMap<>();
        if (!Arrays.equals(stored, encodedAgain)) {
            try {
                forEachPath("", parse(stored), dropped, path -> surplus.merge(path, 1, Integer::sum));
                forEachPath("", parse(encodedAgain), dropped, path -> surplus.merge(path, -1, Integer::sum));
            } catch (IOException malformed) {
                throw new IllegalArgumentException("the row is not JSON: " + malformed.getMessage(), malformed);
            }
            surplus.values().removeIf(count -> count <= 0);
        }
        return surplus.navigableKeySet();
    }

    private static void forEachPath(String path, @Nullable Object json, Set<String> dropped, Consumer<String> action) {
        if (json instanceof List<?> elements) {
            elements.forEach(element -> forEachPath(path, element, dropped, action));
        } else if (json instanceof Map<?, ?> fields) {
            fields.forEach((name, value) -> {
                String field = path.isEmpty() ? name.toString() : path + "." + name;
                if (value != null && !isDropped(field, dropped)) {
                    action.accept(field);
                    forEachPath(field, value, dropped, action);
                }
            });
        }
    }

    /** The keys of a map are part of a path, so a dropped name matches the end of a path. */
    private static boolean isDropped(String path, Set<String> dropped) {
        return dropped.stream().anyMatch(name -> path.equals(name) || path.endsWith("." + name));
    }
}
