// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Which packages of the library name which others, according to their source. */
final class PackageDependencies {
    private static final Pattern COMMENT_LINE = Pattern.compile("\\s*(/?\\*|//).*");
    private static final Pattern PACKAGE_OF_TYPE = Pattern.compile("\\b(io\\.paxos(?:\\.[a-z]+)*)\\.[A-Z]");

    private final Map<String, Set<String>> usedByPackage = new TreeMap<>();

    PackageDependencies(Path sources) {
        try (Stream<Path> files = Files.walk(sources.resolve("io"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Set<String> used = usedByPackage.computeIfAbsent(
                        packageOf(sources.relativize(file).toString()), name -> new TreeSet<>());
                Files.readAllLines(file).stream()
                        .filter(line -> line.contains("io.paxos.")
                                && !COMMENT_LINE.matcher(line).matches())
                        .flatMap(line -> PACKAGE_OF_TYPE.matcher(line).results())
                        .forEach(match -> used.add(match.group(1)));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static String packageOf(String file) {
        String dotted = file.replaceAll("[/\\\\]", ".").replaceFirst("\\.java$", "");
        return dotted.substring(0, dotted.lastIndexOf('.'));
    }

    /** Returns the packages that contain none of the files, and do not use one of them through any other package. */
    Set<String> unaffectedBy(Set<String> files) {
        Set<String> affected = new TreeSet<>();
        files.forEach(file -> affected.add(packageOf(file)));
        for (int known = 0; known < affected.size(); ) {
            known = affected.size();
            usedByPackage.forEach((name, used) -> {
                if (!Collections.disjoint(used, affected)) {
                    affected.add(name);
                }
            });
        }
        Set<String> unaffected = new TreeSet<>(usedByPackage.keySet());
        unaffected.removeAll(affected);
        return unaffected;
    }
}
