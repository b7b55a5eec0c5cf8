// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the methods of the main code that contain a pattern. It relies on the indentation of the formatter. */
final class SourceSites {
    /** The library and the key-value server. The simulator and the test clusters serve no users. */
    private static final List<String> ROOTS = List.of(
            "src/main/java/io",
            "../paxos-transport-netty/src/main/java/io",
            "../paxos-examples/src/main/java/io/paxos/examples/kv",
            "../paxos-examples/src/main/java/io/paxos/examples/login",
            "../paxos-examples/src/main/java/io/paxos/examples/consumer",
            "../paxos-examples/src/main/java/io/paxos/examples/demo");

    private static final Pattern SKIPPED_FILE = Pattern.compile("io.paxos.(internal.)?(simulation|testing).");
    private static final Pattern NO_CODE = Pattern.compile("^\\s*($|/?\\*|//|import )");
    private static final Pattern TYPE = Pattern.compile("\\b(class|record|enum|interface) [A-Z]");
    private static final Pattern NAME = Pattern.compile("(\\w+)(\\(| =)");

    /** @param method {@code Class.method}, or {@code Class.field} for an initializer */
    record Site(String method, String precedingCode) {}

    private SourceSites() {}

    static List<Site> find(Pattern pattern) throws IOException {
        List<Site> sites = new ArrayList<>();
        for (String root : ROOTS) {
            try (Stream<Path> files = Files.walk(Path.of(root))) {
                for (Path file : files.filter(SourceSites::isChecked).toList()) {
                    String type = file.getFileName().toString().replace(".java", "");
                    sites.addAll(findIn(type, Files.readString(file), pattern));
                }
            }
        }
        return sites;
    }

    private static boolean isChecked(Path file) {
        return file.toString().endsWith(".java")
                && !SKIPPED_FILE.matcher(file.toString()).find();
    }

    static List<Site> findIn(String type, String source, Pattern pattern) {
        if (!pattern.matcher(source).find()) {
            return List.of();
        }
        List<String> lines =
                source.lines().filter(line -> !NO_CODE.matcher(line).find()).toList();
        List<Site> sites = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (pattern.matcher(lines.get(i)).find()) {
                int first = declarationOf(lines, i);
                Matcher name = NAME.matcher(lines.get(first));
                sites.add(new Site(
                        name.find() ? type + "." + name.group(1) : type,
                        String.join("\n", lines.subList(Math.max(first, i - 4), i))));
            }
        }
        return Collections.unmodifiableList(sites);
    }

    /** Returns the outermost line that encloses the given one, and declares no type. */
    private static int declarationOf(List<String> lines, int index) {
        int outermost = index;
        for (int i = index - 1; i >= 0; i--) {
            if (indentOf(lines.get(i)) < indentOf(lines.get(outermost))) {
                if (TYPE.matcher(lines.get(i)).find()) {
                    break;
                }
                outermost = i;
            }
        }
        return outermost;
    }

    private static int indentOf(String line) {
        return line.length() - line.stripLeading().length();
    }
}
