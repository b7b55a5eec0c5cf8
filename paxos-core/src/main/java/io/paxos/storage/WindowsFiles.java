// SPDX-License-Identifier: Apache-2.0
package io.paxos.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File operations for a file system with Windows' rules.
 *
 * <ul>
 *   <li>Java cannot open a directory, so it can neither force nor lock one.
 *   <li>An open file can be renamed, but no rename can replace it.
 *   <li>A deleted file may keep its name until its last handle is closed. It is listed, but all access is denied.
 * </ul>
 */
final class WindowsFiles {

    private static final Logger LOG = LoggerFactory.getLogger(WindowsFiles.class);

    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private static final Pattern DELETED_NAME = Pattern.compile("deleted-[0-9a-f-]{36}\\.tmp");

    /** Maximum number of attempts to rename a file. With the pauses, they take about two seconds. */
    private static final int RENAME_ATTEMPTS_MAX = 100;

    private static final long RENAME_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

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

    /** Renames a file atomically. Retries while access is denied, because a backup briefly opens the identity file. */
    static void rename(Path from, Path to) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (AccessDeniedException denied) {
                if (attempt == RENAME_ATTEMPTS_MAX) {
                    throw denied;
                }
                pause();
            }
        }
    }

    /** Pauses even if application code has left the thread interrupted. */
    private static void pause() {
        boolean interrupted = Thread.interrupted();
        LockSupport.parkNanos(RENAME_PAUSE_NANOS);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes a file under a unique name, so that its own name is free even while a reader has it open. */
    static void delete(Path file) throws IOException {
        Path renamed = file.resolveSibling("deleted-" + UUID.randomUUID() + ".tmp");
        Files.move(file, renamed, StandardCopyOption.ATOMIC_MOVE);
        Files.delete(renamed);
    }

    /** Returns whether {@link #delete} has given the file its name. */
    static boolean isLeftover(Path file) {
        return isWindows(file)
                && DELETED_NAME.matcher(String.valueOf(file.getFileName())).matches();
    }

    /** Deletes the files that a crash during {@link #delete} has left. After a failure, the next start tries again. */
    static void deleteLeftovers(Path directory) {
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory, WindowsFiles::isLeftover)) {
            for (Path leftover : leftovers) {
                try {
                    Files.delete(leftover);
                } catch (IOException failed) {
                    LOG.debug("{} is still open, or cannot be deleted", leftover, failed);
                }
            }
        } catch (IOException | DirectoryIteratorException failed) {
            LOG.debug("{} cannot be listed", directory, failed);
        }
    }
}
