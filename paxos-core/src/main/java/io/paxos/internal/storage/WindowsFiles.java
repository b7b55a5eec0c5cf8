// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import io.paxos.internal.base.log.Loggers;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * File operations for a file system with Windows' rules. None of them waits; see {@link BusyFileWait}.
 *
 * <ul>
 *   <li>Java cannot open a directory, so it can neither force nor lock one.
 *   <li>No rename can replace an open file, or move a directory that contains one.
 *   <li>A deleted file may keep its name until its last handle is closed. It is listed, but all access is denied.
 *   <li>A handle can forbid others to rename, delete, write or read its file. Most readers forbid the first two.
 * </ul>
 *
 * <p>A <em>leftover</em> is a deleted file or directory under a unique name. Listings omit it.
 */
final class WindowsFiles {

    private static final Logger LOG = Loggers.of(WindowsFiles.class);

    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private static final Pattern DELETED_NAME = Pattern.compile("deleted-[0-9a-f-]{36}\\.tmp");

    private WindowsFiles() {}

    /** Returns whether the path's file system has Windows' rules. The separator identifies such a file system. */
    static boolean isWindows(Path path) {
        return path.getFileSystem().getSeparator().equals("\\");
    }

    /** Replaces the force of a directory. Logs a warning at the first call in this process. */
    static void skipForce(Path directory) {
        if (!HAS_WARNED.getAndSet(true)) {
            LOG.warn(
                    "Windows cannot force a directory such as {}, so a power loss can lose acknowledged commands."
                            + " Use Linux in production",
                    directory);
        }
    }

    /** Deletes a file under a unique name, so that its own name is free even while a reader has it open. */
    static void delete(Path file) throws IOException {
        deleteIfPossible(makeLeftover(file, file));
    }

    /**
     * Frees the name of a directory, and deletes all leftovers next to it. Does nothing if the directory is missing.
     * If a handle forbids the deletion of a file, deletes all others, and throws.
     */
    static void deleteTree(Path directory) throws IOException {
        if (makeLeftovers(directory, directory)) {
            deleteLeftovers(parentOf(directory));
        }
    }

    /** Returns false if the path is missing. */
    private static boolean makeLeftovers(Path path, Path sibling) throws IOException {
        try {
            makeLeftover(path, sibling);
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        } catch (IOException refused) {
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                throw refused;
            }
        }
        // The directory contains an open file, so its entries leave one by one.
        IOException failure = null;
        for (Path entry : FileTree.entriesOf(path)) {
            try {
                makeLeftovers(entry, sibling);
            } catch (IOException refused) {
                failure = refused;
            }
        }
        if (failure != null) {
            deleteLeftovers(parentOf(sibling));
            throw failure;
        }
        makeLeftover(path, sibling);
        return true;
    }

    private static Path makeLeftover(Path path, Path sibling) throws IOException {
        Path leftover = sibling.resolveSibling("deleted-" + UUID.randomUUID() + ".tmp");
        return Files.move(path, leftover, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path parentOf(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }

    static boolean isLeftover(Path file) {
        return isWindows(file)
                && DELETED_NAME.matcher(String.valueOf(file.getFileName())).matches();
    }

    /** Deletes what a crash or a reader has left in the directory. After a failure, the next call tries again. */
    static void deleteLeftovers(Path directory) {
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory, WindowsFiles::isLeftover)) {
            leftovers.forEach(WindowsFiles::deleteIfPossible);
        } catch (IOException | DirectoryIteratorException failed) {
            LOG.debug("{} cannot be listed", directory, failed);
        }
    }

    private static void deleteIfPossible(Path leftover) {
        try {
            if (Files.isDirectory(leftover, LinkOption.NOFOLLOW_LINKS)) {
                FileTree.entriesOf(leftover).forEach(WindowsFiles::deleteIfPossible);
            }
            Files.delete(leftover);
        } catch (IOException failed) {
            LOG.debug("{} is still open, or cannot be deleted", leftover, failed);
        }
    }
}
