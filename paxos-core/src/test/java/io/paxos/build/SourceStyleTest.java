// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the main sources of all modules for style rules that the formatter does not enforce. */
class SourceStyleTest {

    private static final int COLUMNS_MAX = 120;

    /** Includes comment markers, so that a phrase is also found across two lines. */
    private static final Pattern WORD_SEPARATOR = Pattern.compile("\\W+");

    private record DiscouragedPhrase(String text, String replacement, int countMax) {}

    /** Never raise a count. Use the replacement instead. */
    private static final List<DiscouragedPhrase> PHRASES = List.of(
            new DiscouragedPhrase("whoever", "the caller", 0),
            new DiscouragedPhrase("nobody", "no node", 0),
            new DiscouragedPhrase("under way", "in progress", 0),
            new DiscouragedPhrase("on its way", "in flight", 0),
            new DiscouragedPhrase("so many", "at most n", 0),
            new DiscouragedPhrase("told", "notified", 0),
            new DiscouragedPhrase("heard", "received", 0),
            new DiscouragedPhrase("goes on", "continues", 0),
            new DiscouragedPhrase("for good", "permanently", 0),
            new DiscouragedPhrase("anew", "again", 0));

    @Test
    void noLineExceedsTheColumnLimit() throws IOException {
        List<String> tooLong = new ArrayList<>();
        for (Path file : mainSources()) {
            List<String> lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (lines.get(i).length() > COLUMNS_MAX) {
                    tooLong.add(file + ":" + (i + 1));
                }
            }
        }
        assertEquals(List.of(), tooLong, "wrap these lines at column " + COLUMNS_MAX);
    }

    @Test
    void discouragedPhrasesDoNotBecomeMoreFrequent() throws IOException {
        Map<Path, String> texts = new TreeMap<>();
        for (Path file : mainSources()) {
            String source = Files.readString(file).toLowerCase(Locale.ROOT);
            texts.put(file, WORD_SEPARATOR.matcher(source).replaceAll(" "));
        }
        List<String> findings = new ArrayList<>();
        for (DiscouragedPhrase phrase : PHRASES) {
            Pattern pattern = Pattern.compile(" " + phrase.text() + "\\b");
            List<Path> uses = new ArrayList<>();
            texts.forEach((file, text) -> pattern.matcher(text).results().forEach(match -> uses.add(file)));
            if (uses.size() > phrase.countMax()) {
                findings.add("replace '" + phrase.text() + "', e.g. with '" + phrase.replacement() + "', in " + uses);
            }
        }
        assertEquals(List.of(), findings);
    }

    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : Repository.MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
                files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
            }
        }
        assertFalse(sources.isEmpty(), "no sources were found");
        return sources;
    }
}
