// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Markdown file, parsed as far as the tests of the manual need it. */
public record MarkdownPage(Path file, String text) {
    static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

    public static MarkdownPage read(String pathInRepository) {
        return read(REPOSITORY.resolve(pathInRepository));
    }

    static MarkdownPage read(Path file) {
        return new MarkdownPage(file, contentOf(file));
    }

    /** Returns the README and the pages of the manual, except the reference. */
    public static List<MarkdownPage> guides() throws IOException {
        List<MarkdownPage> pages = new ArrayList<>(List.of(read("README.md")));
        for (String part : List.of("one-log", "groups", "server")) {
            filesBelow(REPOSITORY.resolve("docs").resolve(part), ".md").forEach(file -> pages.add(read(file)));
        }
        return pages;
    }

    /** Returns the code within the prose, without its backticks. */
    public List<String> codeSpans() {
        return findAll("`([^`]+)`", prose());
    }

    static String contentOf(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lists the files with a suffix. Skips build output, which other tests change, and hidden directories. */
    static List<Path> filesBelow(Path directory, String suffix) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (Files.isDirectory(entry) && !name.equals("target") && !name.startsWith(".")) {
                    files.addAll(filesBelow(entry, suffix));
                } else if (name.endsWith(suffix)) {
                    files.add(entry);
                }
            }
        }
        return files;
    }

    /** Returns the first group of every match. */
    public static List<String> findAll(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    List<String> codeBlocks(String language) {
        return findAll("(?ms)^```" + language + "\\n(.*?)^```$", text);
    }

    /** Returns the part from a second-level heading to the next one. */
    public MarkdownPage section(String title) {
        return new MarkdownPage(
                file, findAll("(?ms)^## " + title + "$(.*?)(?=^## |\\z)", text).get(0));
    }

    /** Returns the cells of each table row that begins with code. */
    List<List<String>> codeRows() {
        return findAll("(?m)^\\| (`.*)\\|$", text).stream()
                .map(row ->
                        Arrays.stream(row.split("\\|", -1)).map(String::strip).toList())
                .toList();
    }

    /** Returns the targets of inline links and of link definitions, outside code. */
    List<String> links() {
        return findAll("(?m)(?:]\\(|^\\[[^]]+]: +)([^)\\s]+)", prose().replaceAll("`[^`\\n]*`", "code"));
    }

    /** Returns the anchors that GitHub generates for the headings. */
    Set<String> anchors() {
        Set<String> anchors = new HashSet<>();
        for (String heading : findAll("(?m)^#+ (.*)$", prose())) {
            String base = heading.toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            String anchor = base;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = base + "-" + repeat;
            }
        }
        return anchors;
    }

    /** Returns the text without its blocks of code. */
    String prose() {
        return text.replaceAll("(?ms)^ *```.*?^ *```$", "");
    }
}
