// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.build.Repository;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds a class by its name, so that a planted bug survives a move to another package. */
final class SourceTree {
    static final SourceTree MAIN = new SourceTree("src/main/java");
    static final SourceTree TESTS = new SourceTree("src/test/java");

    /** The files of the core and the simulator, by their path below the sources. */
    private final Map<String, Path> files = new TreeMap<>();

    private SourceTree(String sources) {
        for (Path root : List.of(Repository.CORE.resolve(sources), Repository.SIMULATION.resolve(sources))) {
            try (Stream<Path> paths = Files.walk(root)) {
                paths.forEach(
                        path -> files.put(root.relativize(path).toString().replace(File.separatorChar, '/'), path));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    /** @param file a result of {@link #fileOf} */
    String read(String file) {
        try {
            return Files.readString(files.get(file));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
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
                files.keySet().stream().filter(file -> file.endsWith(suffix)).toList();
        if (found.size() != 1) {
            throw new AssertionError("a planted bug needs one class " + name + ", but there are " + found);
        }
        return found.get(0);
    }

    String classOf(String name) {
        return fileOf(name).replace(".java", "").replace('/', '.');
    }
}
