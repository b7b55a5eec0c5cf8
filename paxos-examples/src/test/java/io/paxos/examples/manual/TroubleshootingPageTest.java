// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.build.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the messages in {@code docs/reference/troubleshooting.md} with the string literals of the main code. */
@Tag("slow")
class TroubleshootingPageTest {
    private static final String LITERAL = "\"((?:[^\"\\\\\\n]++|\\\\.)*+)\"";

    /**
     * Captures the arguments of a warning or error: direct, with a variable level, or rate-limited. The placeholder
     * takes the names of all variables of the type {@code Logger}. Text that is built before the call stays unchecked.
     */
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String WARNING = "(?s)(?:\\b(?:%s|logger\\(\\)|class\\))\\s*\\.(?:warn|error)\\("
            + "|context\\.warn\\(|warnUnlessClosing\\(|warn\\(\\s*(?:RateLimitedLog\\.)?Kind\\.)(.*?\\);)\\s";

    @Test
    void everyListedMessageExists() throws IOException {
        String literals = String.join("\n", MarkdownPage.findAll(LITERAL, mainSource()));
        List<String> listed = messagesOf(MarkdownPage.read("docs/reference/troubleshooting.md"));
        assertFalse(listed.isEmpty());
        assertEquals(
                List.of(),
                listed.stream().filter(message -> !literals.contains(message)).toList(),
                "docs/reference/troubleshooting.md lists messages that the code does not have");
    }

    @Test
    void everyLoggedWarningAndErrorIsListed() throws IOException {
        List<String> listed = messagesOf(MarkdownPage.read("docs/reference/troubleshooting.md"));
        String source = mainSource();
        String loggers = String.join("|", new TreeSet<>(MarkdownPage.findAll("\\bLogger (\\w+)", source)));
        List<String> formats = MarkdownPage.findAll(WARNING.formatted(loggers), source).stream()
                .map(call -> String.join("{}", MarkdownPage.findAll(LITERAL, call)))
                .toList();
        assertFalse(formats.isEmpty());
        assertEquals(
                List.of(),
                formats.stream()
                        .filter(format -> format.chars().anyMatch(Character::isLetter))
                        .filter(format -> listed.stream().noneMatch(format::contains))
                        .toList(),
                "add a part of each message to docs/reference/troubleshooting.md");
    }

    private static List<String> messagesOf(MarkdownPage page) {
        return page.codeRows().stream()
                .flatMap(row -> MarkdownPage.findAll("`([^`]+)`", row.get(0)).stream())
                .toList();
    }

    /** Returns the main code of all modules, with concatenated literals joined. */
    private static String mainSource() throws IOException {
        StringBuilder source = new StringBuilder();
        for (String module : Repository.MODULES) {
            for (Path file : MarkdownPage.filesBelow(MarkdownPage.REPOSITORY.resolve(module + "/src/main"), ".java")) {
                source.append(Files.readString(file));
            }
        }
        return source.toString().replaceAll("\"\\s*\\+\\s*\"", "");
    }
}
