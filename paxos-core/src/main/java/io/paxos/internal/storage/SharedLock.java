// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Locks many subdirectories with one open file. The lock file of each is a hard link to that file, so the tools of all
 * releases find it locked. Thread-safe.
 *
 * <p>The shared file exists while any subdirectory is locked, and is always a new one. So the links that a crash has
 * left are unlocked, also in a directory that was moved away.
 */
final class SharedLock {
    /** This process must not open a link, because closing it would release the lock of all subdirectories. */
    private static final Set<SharedLock> HELD = ConcurrentHashMap.newKeySet();

    private final Path parent;
    private final Path file;

    /** The file keys of the locked subdirectories. */
    private final Set<Object> covered = ConcurrentHashMap.newKeySet();

    private @Nullable DirectoryLock lock;
    private volatile @Nullable FileStatus fileStatus;

    SharedLock(Path parent) {
        this.parent = parent;
        this.file = parent.resolve(Subdirectories.LOCK);
    }

    /** Returns the lock of this process to which the file is a link, or null. */
    static @Nullable SharedLock behind(Path lockFile) throws IOException {
        FileStatus status = HELD.isEmpty() ? null : FileStatus.of(lockFile);
        for (SharedLock held : HELD) {
            if (FileStatus.isSameFile(status, held.fileStatus) && !lockFile.endsWith(Subdirectories.LOCK)) {
                return held;
            }
        }
        return null;
    }

    boolean covers(Path directory) throws IOException {
        Object key = keyOf(directory);
        return key != null && covered.contains(key);
    }

    private static @Nullable Object keyOf(Path path) throws IOException {
        FileStatus status = FileStatus.of(path);
        return status == null ? null : status.key();
    }

    /** Locks an existing subdirectory. Returns null if it is in use or takes no link. It then needs its own lock. */
    @Nullable
    LockLink tryAcquire(Path directory, String name) throws IOException {
        Object key = WindowsFiles.isWindows(directory) ? null : keyOf(directory);
        if (key == null || DirectoryLock.isHeld(directory, name) || !covered.add(key)) {
            return null;
        }
        LockLink link = new LockLink(directory, name, key);
        try {
            lockFile();
            link.create();
            return link;
        } catch (IOException | UnsupportedOperationException noLink) {
            release(key);
            return null;
        }
    }

    private synchronized void lockFile() throws IOException {
        if (lock != null) {
            return;
        }
        if (!DirectoryLock.isHeld(parent, Subdirectories.LOCK)) {
            Files.deleteIfExists(file);
        }
        Files.createFile(file, FileModes.ofNewFileIn(parent.resolveSibling("")));
        lock = DirectoryLock.acquire(parent, Subdirectories.LOCK);
        fileStatus = FileStatus.of(file);
        HELD.add(this);
    }

    /** See {@link DirectoryLock#renew}. */
    synchronized void renew() throws IOException {
        if (lock != null) {
            lock.renew();
            fileStatus = FileStatus.of(file);
        }
    }

    private synchronized void release(Object key) throws IOException {
        covered.remove(key);
        DirectoryLock held = lock;
        if (held != null && covered.isEmpty()) {
            HELD.remove(this);
            lock = null;
            try (held) {
                deleteIfShared(file);
            }
        }
    }

    private boolean isShared(Path lockFile) throws IOException {
        return FileStatus.isSameFile(FileStatus.of(lockFile), fileStatus);
    }

    private void deleteIfShared(Path lockFile) throws IOException {
        if (isShared(lockFile)) {
            Files.delete(lockFile);
        }
    }

    /** The lock of one subdirectory. */
    final class LockLink implements Closeable {
        private final Path directory;
        private final String name;
        private final Object key;
        private boolean isClosed;

        private LockLink(Path directory, String name, Object key) {
            this.directory = directory;
            this.name = name;
            this.key = key;
        }

        private void create() throws IOException {
            Files.deleteIfExists(directory.resolve(name));
            Files.createLink(directory.resolve(name), file);
        }

        /** Checks the subdirectory, and links its lock file again if that was deleted or replaced. */
        synchronized void renew() throws IOException {
            if (isClosed || !key.equals(keyOf(directory))) {
                throw new IOException(isClosed ? "it is not locked" : "it was moved, deleted or replaced");
            }
            if (!isShared(directory.resolve(name))) {
                if (DirectoryLock.isHeld(directory, name)) {
                    throw new DirectoryLockedException(DirectoryLock.HELD_BY_OTHER_PROCESS);
                }
                SharedLock.this.renew();
                create();
            }
        }

        @Override
        public synchronized void close() throws IOException {
            if (isClosed) {
                return;
            }
            isClosed = true;
            try {
                deleteIfShared(directory.resolve(name));
            } finally {
                release(key);
            }
        }
    }
}
