// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.internal.json.TableJson;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A way in which a constructor normalizes an indexed text. The catalog stores it, so that a build without that
 * constructor can refuse any other text. The names of the constants are stored.
 */
public enum TextRule {
    LOWER_CASE("in lower case"),
    UPPER_CASE("in upper case"),
    STRIPPED("without surrounding spaces");

    /** They break each rule, and look like an email address, a name, or a code. */
    private static final List<String> PROBES = List.of(" Ab@Cd.Example ", "Ab@Cd.Example", "Abcdefgh", "Ab");

    private final String description;

    TextRule(String description) {
        this.description = description;
    }

    /** Returns the rules that the record establishes in a field of text, when it decodes made-up rows. */
    public static List<TextRule> of(TableJson<?> json, String path) {
        return Stream.of(values())
                .filter(rule -> PROBES.stream().anyMatch(probe -> rule.isEstablished(json, path, probe)))
                .toList();
    }

    private boolean isEstablished(TableJson<?> json, String path, String probe) {
        return !holdsFor(probe)
                && FieldDefaults.probe(json, path, '"' + probe + '"').stream()
                        .map(read -> read.replace("\"", ""))
                        .anyMatch(read -> read.strip().equalsIgnoreCase(probe.strip()) && holdsFor(read));
    }

    boolean holdsFor(String text) {
        return text.equals(
                switch (this) {
                    case LOWER_CASE -> text.toLowerCase(Locale.ROOT);
                    case UPPER_CASE -> text.toUpperCase(Locale.ROOT);
                    case STRIPPED -> text.strip();
                });
    }

    /** Describes the texts that follow this rule, for a message. */
    public String description() {
        return description;
    }
}
