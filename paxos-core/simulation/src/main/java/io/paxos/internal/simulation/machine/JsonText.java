// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Guesses at JSON within bytes of an unknown format. It treats them as text with one character per byte. */
final class JsonText {

    private static final String DEFAULT_PROPERTY = "\"\\w++\":(?:null|false|0\\.0|0|\"\"|\\[]|\\{})";

    /** Also matches the {@code int} before an object, because that is its length. */
    private static final Pattern DEFAULTS = Pattern.compile(
            "(?s)," + DEFAULT_PROPERTY + "(?=[,}])|" + DEFAULT_PROPERTY + "(?:,|(?=}))|\\x00.{3}(?=\\{\")");

    private JsonText() {}

    static String of(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    static byte[] bytesOf(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Removes the properties whose value is null, false, zero or empty, if the flag is set. */
    static byte[] withoutDefaults(byte[] bytes, boolean removes) {
        return removes ? bytesOf(DEFAULTS.matcher(of(bytes)).replaceAll("")) : bytes;
    }

    /** Compares bytes, but not their order, because a codec may reorder properties and map entries. */
    static boolean areEqualInAnyOrder(byte[] first, byte[] second, boolean ignoresDefaults) {
        return RecordedBytes.of(withoutDefaults(first, ignoresDefaults), 0)
                .hasSameBytesInAnyOrder(RecordedBytes.of(withoutDefaults(second, ignoresDefaults), 0));
    }
}
