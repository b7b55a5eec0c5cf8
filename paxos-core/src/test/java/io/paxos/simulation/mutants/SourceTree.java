// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds a class by its name, so that a planted bug survives a move to another package. */
final class SourceTree {
    static final SourceTree MAIN = new SourceTree(Path.of("src", "main", "java"));
    static final SourceTree TESTS = new SourceTree(Path.of("src", "test", "java"));

    private final List<String> files;

    private SourceTree(Path root) {
        try (Stream<Path> paths = Files.walk(root)) {
            files = paths.map(path -> root.relativize(path).toString().replace(File.separatorChar, '/'))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /**
     * Returns a path such as {@code io/paxos/internal/model/Ballot.java}.
     *
     * @param name a simple name. If two classes have it, prefix the folder, as in {@code synod/Acceptor}
     */
    String fileOf(String name) {
        String suffix = "/" + name + ".java";
        List<String> found =
                files.stream().filter(file -> file.endsWith(suffix)).toList();
        if (found.size() != 1) {
            throw new AssertionError("a planted bug needs one class " + name + ", but there are " + found);
        }
        return found.get(0);
    }

    String classOf(String name) {
        return fileOf(name).replace(".java", "").replace('/', '.');
    }
}
