// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/** Creates codecs for each version of Jackson, and texts without escaped quotation marks. */
final class JsonSamples {
    static final Jackson JACKSON_2 = Jackson2Mappers.create();
    static final Jackson JACKSON_3 = Jackson3Mappers.create();
    static final List<Jackson> VERSIONS = List.of(JACKSON_2, JACKSON_3);

    private JsonSamples() {}

    static <T> List<JsonCodec<T>> codecsOf(Class<T> type) {
        return VERSIONS.stream()
                .map(jackson -> new JsonCodec<>(type, List.of(jackson)))
                .toList();
    }

    /** Returns the formats of an application with Jackson 2, with Jackson 3, and with both. */
    static <T> List<TableJson<T>> tableFormatsOf(Class<T> type) {
        return List.of(
                new TableJson<>(type, List.of(JACKSON_2)),
                new TableJson<>(type, List.of(JACKSON_3)),
                new TableJson<>(type, List.of(JACKSON_3, JACKSON_2)));
    }

    @SuppressWarnings("unchecked") // The value has its own class.
    static <T> Class<T> classOf(T value) {
        return (Class<T>) value.getClass();
    }

    static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    static String text(byte[] json) {
        return new String(json, UTF_8).replace('"', '\'');
    }
}
