// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import io.paxos.internal.base.log.Loggers;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Repeats a file operation that Windows refuses, because a reader or a virus scanner may have the file open. On other
 * systems, the operation runs once.
 */
enum BusyFileWait {
    /** The caller has another way to continue. */
    SHORT(100),

    /** A failure affects only the request. */
    MEDIUM(5_000),

    /** A failure stops the node. Until then, the cluster sees a slow disk. */
    LONG(30_000);

    private static final Logger LOG = Loggers.of(BusyFileWait.class);

    private static final int PAUSE_MILLIS = 20;
    private static final int WARNING_AFTER_PAUSES = 2_000 / PAUSE_MILLIS;

    private final int pausesMax;

    BusyFileWait(int millis) {
        this.pausesMax = millis / PAUSE_MILLIS;
    }

    interface FileChange {
        void run() throws IOException;
    }

    interface FileOpener<T> {
        T open() throws IOException;
    }

    /**
     * Returns whether another handle can have caused the failure. Java reports a sharing violation as a plain
     * {@link FileSystemException}, with a text in the user's language.
     */
    static boolean mayBeBusy(Path path, IOException failure) {
        return WindowsFiles.isWindows(path)
                && (failure instanceof AccessDeniedException || failure.getClass() == FileSystemException.class);
    }

    /** Renames or deletes. A denial that outlasts the wait becomes a {@link FileInUseException}. */
    void change(Path path, FileChange change) throws IOException {
        for (int pauses = 0; ; pauses++) {
            try {
                change.run();
                return;
            } catch (FileSystemException refused) {
                if (!mayBeBusy(path, refused)) {
                    throw refused;
                }
                if (pauses == pausesMax) {
                    throw refused instanceof AccessDeniedException denied ? new FileInUseException(denied) : refused;
                }
                pause(pauses, refused);
            }
        }
    }

    /** Opens a file. A denial ends the wait, because here it shows missing rights. */
    <T> T open(Path path, FileOpener<T> opener) throws IOException {
        for (int pauses = 0; ; pauses++) {
            try {
                return opener.open();
            } catch (FileSystemException refused) {
                if (!mayBeBusy(path, refused) || refused instanceof AccessDeniedException || pauses == pausesMax) {
                    throw refused;
                }
                pause(pauses, refused);
            }
        }
    }

    /** Pauses even if application code has left the thread interrupted. */
    private void pause(int earlierPauses, IOException refused) {
        if (earlierPauses == WARNING_AFTER_PAUSES) {
            LOG.warn(
                    "waiting up to {} s for a file that another program may have open: {}. Close that program, and"
                            + " exclude the directory from virus scans",
                    pausesMax * PAUSE_MILLIS / 1_000,
                    IoFailures.describe(refused));
        }
        boolean interrupted = Thread.interrupted();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
