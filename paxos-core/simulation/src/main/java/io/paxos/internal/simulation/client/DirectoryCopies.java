// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.ThrowingSupplier;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.PortableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Copies, compares and deletes the directories of stores. Failures are {@link UncheckedIOException}s. */
public final class DirectoryCopies {

    private DirectoryCopies() {}

    /** Copies the content of a directory into an empty one. */
    static void copy(Path source, Path target) {
        for (Path entry : contentOf(source)) {
            unchecked(() -> copyEntry(source.resolve(entry), target.resolve(entry)));
        }
    }

    private static Path copyEntry(Path source, Path target) throws IOException {
        if (!PortableFiles.isWindows(source)) {
            return Files.copy(source, target);
        }
        if (Files.isDirectory(source)) {
            return Files.createDirectory(target);
        }
        if (isEmptyOnWindows(source)) {
            return Files.createFile(target);
        }
        // Unlike the copy function of Windows, a stream lets the store write, rename and delete the file meanwhile.
        try (InputStream content = Files.newInputStream(source)) {
            Files.copy(content, target);
            return target;
        }
    }

    /** Such a file needs no opening. That matters for a lock file, which RocksDB shares with no other handle. */
    private static boolean isEmptyOnWindows(Path file) throws IOException {
        return PortableFiles.isWindows(file) && Files.size(file) == 0;
    }

    private static boolean haveEqualBytes(Path first, Path second) throws IOException {
        if (isEmptyOnWindows(first) || isEmptyOnWindows(second)) {
            return Files.size(first) == Files.size(second);
        }
        return Files.mismatch(first, second) < 0;
    }

    /** Omits SQLite's shared memory on Windows, which refuses to read its locked bytes. SQLite rebuilds the file. */
    private static List<Path> contentOf(Path directory) {
        return entriesBelow(directory).stream()
                .filter(entry -> !PortableFiles.isWindows(directory) || !isSharedMemory(directory.resolve(entry)))
                .toList();
    }

    private static boolean isSharedMemory(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.endsWith("-shm") && Files.exists(file.resolveSibling(name.replaceFirst("-shm$", "-wal")));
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
            // Windows denies access to a deleted file that is still open.
            boolean isDeleted = failed.getCause() instanceof NoSuchFileException
                    || (failed.getCause() instanceof AccessDeniedException && PortableFiles.isWindows(source));
            if (!isDeleted) {
                throw failed;
            }
        }
        deleteContent(target);
        return false;
    }

    public static boolean areEqual(Path first, Path second) {
        List<Path> entries = contentOf(second);
        for (Path entry : entries) {
            Path file = second.resolve(entry);
            if (!Files.isDirectory(file)
                    && (!Files.exists(first.resolve(entry))
                            || !unchecked(() -> haveEqualBytes(first.resolve(entry), file)))) {
                return false;
            }
        }
        return contentOf(first).equals(entries);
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
        change(() -> PortableFiles.rename(source, emptyTarget));
    }

    public static void delete(Path directory) {
        FileTree parent =
                new FileTree(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
        change(() -> parent.delete(String.valueOf(directory.getFileName())));
    }

    private static void deleteContent(Path directory) {
        FileTree tree = new FileTree(directory);
        for (String name : unchecked(tree::names)) {
            change(() -> tree.delete(name));
        }
    }

    private static void change(ThrowingRunnable<IOException> operation) {
        try {
            operation.run();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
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
