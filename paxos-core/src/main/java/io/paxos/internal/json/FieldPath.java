// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import io.paxos.internal.base.PlainText;
import org.jspecify.annotations.Nullable;

/** Builds the names of fields for messages, such as {@code lines[2].price}. */
final class FieldPath {
    private static final int SHOWN_CHARS_MAX = 300;

    private FieldPath() {}

    /** Returns the step into a field, or into an element if the name is null. */
    static String step(@Nullable String name, int index) {
        return name != null ? "." + name : "[" + Math.max(0, index) + "]";
    }

    /** Names the end of the steps, as the subject of a sentence. */
    static String subject(String steps) {
        return steps.isEmpty() ? "the value" : "the field " + printable(steps.substring(steps.startsWith(".") ? 1 : 0));
    }

    /** The keys of a map come from users, so they must not break a line of the log. */
    static String printable(String text) {
        String shown = text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
        return PlainText.oneLine(shown);
    }
}
