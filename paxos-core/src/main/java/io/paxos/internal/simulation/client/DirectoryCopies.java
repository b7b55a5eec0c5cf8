// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.base.ThrowingSupplier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Copies, compares and deletes the directories of stores. Failures are {@link UncheckedIOException}s. */
public final class DirectoryCopies {

    private DirectoryCopies() {}

    /** Copies the content of a directory into an empty one. */
    static void copy(Path source, Path target) {
        for (Path entry : entriesBelow(source)) {
            unchecked(() -> Files.copy(source.resolve(entry), target.resolve(entry)));
        }
    }

    /**
     * Copies a directory that another thread may change, and then compares all files again. If none has changed, the
     * copy shows one instant, as a kill would.
     *
     * @return false if a file has changed; the target is then empty again
     */
    public static boolean copyAtOneInstant(Path source, Path target) {
        try {
            copy(source, target);
            if (areEqual(source, target)) {
                return true;
            }
        } catch (UncheckedIOException failed) {
            if (!(failed.getCause() instanceof NoSuchFileException)) {
                throw failed;
            }
        }
        deleteContent(target);
        return false;
    }

    public static boolean areEqual(Path first, Path second) {
        List<Path> entries = entriesBelow(second);
        for (Path entry : entries) {
            Path file = second.resolve(entry);
            if (!Files.isDirectory(file)
                    && (!Files.exists(first.resolve(entry))
                            || unchecked(() -> Files.mismatch(first.resolve(entry), file)) >= 0)) {
                return false;
            }
        }
        return entriesBelow(first).equals(entries);
    }

    /** Returns an entry that is neither a regular file nor a directory. */
    public static Optional<Path> findIrregular(Path directory) {
        return entriesBelow(directory).stream()
                .filter(entry -> !Files.isRegularFile(directory.resolve(entry), LinkOption.NOFOLLOW_LINKS)
                        && !Files.isDirectory(directory.resolve(entry), LinkOption.NOFOLLOW_LINKS))
                .findFirst();
    }

    public static void rename(Path source, Path emptyTarget) {
        delete(emptyTarget);
        unchecked(() -> Files.move(source, emptyTarget));
    }

    public static void delete(Path directory) {
        deleteContent(directory);
        unchecked(() -> Files.deleteIfExists(directory));
    }

    private static void deleteContent(Path directory) {
        List<Path> entries = entriesBelow(directory);
        for (int i = entries.size() - 1; i >= 0; i--) {
            Path entry = directory.resolve(entries.get(i));
            unchecked(() -> Files.deleteIfExists(entry));
        }
    }

    /** Returns relative paths. A directory precedes its content. */
    private static List<Path> entriesBelow(Path directory) {
        return unchecked(() -> {
            try (Stream<Path> tree = Files.walk(directory)) {
                return tree.skip(1).map(directory::relativize).sorted().toList();
            }
        });
    }

    private static <T> T unchecked(ThrowingSupplier<T, IOException> operation) {
        try {
            return operation.get();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
