// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One flat directory of files, on a disk or simulated. Any thread may call its methods.
 *
 * <p>A crash may undo the write of any sector since the file's last {@link StorageFile#force} (fsync). It may also undo
 * any create, rename or delete since the last {@link #force}. A rename is atomic.
 */
public interface Storage {

    /** The free space of a file system that does not report it. A full one reports 0. */
    long UNKNOWN_BYTES = -1;

    /** Returns all file names in ascending order, or none if the directory does not exist. */
    List<String> list() throws IOException;

    /** Creates an empty file for reading and writing. Fails if the file exists. */
    StorageFile create(String name) throws IOException;

    /**
     * Opens an existing file for reading.
     *
     * @throws ResourceShortageException if the file is intact and a later attempt may succeed
     */
    StorageFile open(String name) throws IOException;

    /** Opens an existing file for reading and writing. */
    StorageFile openToWrite(String name) throws IOException;

    /** Creates an empty file, and opens it like {@link #openInBlocks}. */
    default StorageFile createInBlocks(String name) throws IOException {
        create(name).close();
        return openInBlocks(name);
    }

    /**
     * Like {@link #openToWrite}, but the file may require {@linkplain StorageFile#blockBytes block writes}, which can
     * be faster.
     */
    StorageFile openInBlocks(String name) throws IOException;

    /** Renames a file atomically, and replaces any file with the new name. */
    void rename(String from, String to) throws IOException;

    /**
     * Like {@link #rename}, for a caller that can do without it. Returns false if Windows refuses, because another
     * program may have a file open. {@code rename} would wait for that program.
     */
    default boolean tryRename(String from, String to) throws IOException {
        rename(from, to);
        return true;
    }

    /** Deletes an existing file. */
    void delete(String name) throws IOException;

    /**
     * Like {@link #delete}, for an obsolete file that does no harm if the next start finds it, even after a
     * {@link #force}. If Windows refuses, the file only leaves the {@link #list}, and {@link #renewLock} tries again.
     */
    default void discard(String name) throws IOException {
        delete(name);
    }

    /** Makes all earlier creates, renames and deletes durable. Has no effect on Windows. */
    void force() throws IOException;

    /**
     * Locks the directory exclusively, and creates it if it is missing. The lock lasts until the result is closed or
     * the process ends.
     *
     * @param name the name of the lock file
     * @throws DirectoryLockedException if this process or another one holds the lock
     */
    Closeable lock(String name) throws IOException;

    /**
     * Returns whether any process holds the lock. The default implementation briefly takes the lock. An implementation
     * on a disk must not change any file.
     */
    default boolean isLocked(String name) throws IOException {
        try {
            lock(name).close();
            return false;
        } catch (DirectoryLockedException held) {
            return true;
        }
    }

    /**
     * Confirms the lock that {@link #lock} took, and takes it again if the operating system has dropped it.
     *
     * @throws IOException if the lock is lost
     */
    default void renewLock() throws IOException {}

    /** Returns the attributes of a file, or null if it does not exist. On a disk this needs no file descriptor. */
    default @Nullable FileStatus status(String name) throws IOException {
        if (!list().contains(name)) {
            return null;
        }
        try (StorageFile file = open(name)) {
            return new FileStatus(null, null, file.size());
        }
    }

    /**
     * Returns whether overwriting needs free space, as on btrfs and ZFS. On such a file system, filling a file with
     * zeros reserves no space for later writes.
     */
    default boolean isCopyOnWrite() {
        return false;
    }

    /**
     * Identifies the operating system's copy of an existing file. While the id stays equal, all writes to the file are
     * visible, also those that a killed process has not forced. Returns 0 if that is unknown.
     */
    default long cacheId(String name) throws IOException {
        return 0;
    }

    /** Returns the free space of the file system in bytes, or {@link #UNKNOWN_BYTES}. */
    default long usableBytes() throws IOException {
        return UNKNOWN_BYTES;
    }

    /** Returns the size of the file system in bytes, or 0 if it is unknown. */
    default long totalBytes() {
        return 0;
    }

    /** Returns another directory with the same parent, which need not exist. Returns null if there is no parent. */
    default @Nullable Storage sibling(String name) throws IOException {
        return null;
    }

    /** Returns the location, for messages. */
    @Override
    String toString();
}
