// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the tags of all modules, because Maven ignores a wrong tag without a word. */
class TestTagsTest {

    private static final Pattern TAG = Pattern.compile("(?m)^ *@(?:[\\w.]+\\.)?Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern CLASS_TAG = Pattern.compile("(?m)^@Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern JQWIK_CLASS_TAG = Pattern.compile("(?m)^@net\\.jqwik\\.api\\.Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern JQWIK_TEST = Pattern.compile("(?m)^ +@(Property|Example)\\b");
    private static final Pattern TAG_ROW = Pattern.compile("(?m)^\\| `@Tag\\(\"(\\w+)\"\\)` \\|");

    @Test
    void thePageForContributorsExplainsExactlyTheTagsInUse() throws IOException {
        Set<String> used = new TreeSet<>();
        for (Path file : testSources()) {
            used.addAll(findAll(TAG, Files.readString(file)));
        }
        assertEquals(findAll(TAG_ROW, Files.readString(Path.of("../docs/reference/contributing.md"))), used);
    }

    @Test
    void aClassWithPropertiesRepeatsItsTagsForJqwik() throws IOException {
        List<Path> untagged = new ArrayList<>();
        for (Path file : testSources()) {
            String source = Files.readString(file);
            if (JQWIK_TEST.matcher(source).find()
                    && source.contains("import org.junit.jupiter.api.Tag;")
                    && !findAll(JQWIK_CLASS_TAG, source).containsAll(findAll(CLASS_TAG, source))) {
                untagged.add(file);
            }
        }
        assertEquals(List.of(), untagged, "jqwik ignores Jupiter's tags; add @net.jqwik.api.Tag too");
    }

    private static Set<String> findAll(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : Repository.MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "test", "java"))) {
                files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
            }
        }
        return sources;
    }
}
