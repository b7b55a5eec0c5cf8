// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import io.paxos.internal.base.log.Loggers;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The exclusive lock of a directory. Thread-safe.
 *
 * <p>A POSIX process loses its lock on a file when it closes any descriptor of that file, and receives no notice. Two
 * measures deal with this:
 *
 * <ul>
 *   <li>This class first takes a <i>guard</i>, a shared lock on the directory itself. The JVM refuses a second guard
 *       across all class loaders, so a second node in the process never opens the lock file.
 *   <li>{@link #renew} locks the file again, in case other code has opened and closed it. The lock consists of two
 *       regions that are renewed one after the other, so renewal never leaves the file unlocked.
 * </ul>
 *
 * <p>Windows has no guard and needs none. Its locks belong to one handle, so closing another handle releases nothing.
 */
final class DirectoryLock implements Closeable {

    private static final Logger LOG = Loggers.of(DirectoryLock.class);

    private static final String HELD_BY_THIS_PROCESS = "this process has it open already";
    static final String HELD_BY_OTHER_PROCESS = "another process has it open";

    /**
     * Maximum number of attempts to lock a region. An attempt can fail because {@link #isHeld} in another process locks
     * the file briefly.
     */
    private static final int ATTEMPTS_MAX = 10;

    private static final long ATTEMPT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * Channels of lock files that other code in this JVM has locked without taking the guard. They stay open, because
     * closing one would release that code's lock.
     */
    private static final Map<Path, FileChannel> KEPT_OPEN = new HashMap<>();

    private final Path directory;
    private final Path file;
    private final @Nullable FileStatus directoryStatus;

    /** Null on Windows, where a directory cannot be opened. */
    private final @Nullable FileChannel directoryChannel;

    private final @Nullable FileLock[] regions = new @Nullable FileLock[2];
    private @Nullable FileChannel channel;
    private @Nullable FileStatus fileStatus;
    private volatile boolean isClosed;

    private DirectoryLock(Path directory, String name) throws IOException {
        this.directory = directory;
        this.file = directory.resolve(name);
        this.directoryStatus = FileStatus.of(directory);
        this.directoryChannel =
                WindowsFiles.isWindows(directory) ? null : FileChannel.open(directory, StandardOpenOption.READ);
    }

    /**
     * Locks an existing directory, and creates the lock file if it is missing.
     *
     * @throws DirectoryLockedException if this process or another one holds the lock
     */
    static DirectoryLock acquire(Path directory, String name) throws IOException {
        if (SharedLock.behind(directory.resolve(name)) != null) {
            throw new DirectoryLockedException(HELD_BY_THIS_PROCESS);
        }
        DirectoryLock lock = new DirectoryLock(directory, name);
        try {
            lock.takeGuard();
            lock.lockFile();
            return lock;
        } catch (Throwable failed) {
            lock.close();
            throw failed;
        }
    }

    /** Returns whether any process holds the lock. Needs no write permission. */
    static boolean isHeld(Path directory, String name) throws IOException {
        if (Files.notExists(directory.resolve(name))) {
            return false;
        }
        SharedLock shared = SharedLock.behind(directory.resolve(name));
        if (shared != null) {
            return shared.covers(directory);
        }
        try (DirectoryLock probe = new DirectoryLock(directory, name)) {
            probe.takeGuard();
            openIfUnlocked(probe.file, true).close();
            return false;
        } catch (DirectoryLockedException held) {
            return true;
        }
    }

    /** Takes the shared lock on the directory itself. The lock lasts until {@link #directoryChannel} is closed. */
    private void takeGuard() throws DirectoryLockedException {
        if (directoryChannel == null) {
            return;
        }
        try {
            directoryChannel.tryLock(0, Long.MAX_VALUE, true);
        } catch (OverlappingFileLockException held) {
            throw new DirectoryLockedException(HELD_BY_THIS_PROCESS);
        } catch (IOException unsupported) {
            LOG.debug("the file system of {} cannot lock directories", directory, unsupported);
        }
    }

    private void lockFile() throws IOException {
        FileChannel opened = openIfUnlocked(file, false);
        channel = opened;
        fileStatus = FileStatus.of(file);
        lockRegions(opened);
    }

    /**
     * Opens the lock file, and throws if any part of it is locked. Testing the whole file keeps a second process from
     * taking the region that the holder has just released for renewal.
     */
    private static FileChannel openIfUnlocked(Path file, boolean readOnly) throws IOException {
        synchronized (KEPT_OPEN) {
            FileChannel kept = KEPT_OPEN.remove(file);
            if (kept != null) {
                requireUnlocked(file, kept, true);
                kept.close();
            }
            FileChannel opened = readOnly
                    ? PortableFiles.open(file, Set.of(StandardOpenOption.READ))
                    : PortableFiles.open(
                            file,
                            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                            FileModes.ofNewFileIn(file.resolveSibling("")));
            requireUnlocked(file, opened, readOnly);
            return opened;
        }
    }

    /** Throws if the file is locked. In that case, it closes the channel or moves it to {@link #KEPT_OPEN}. */
    private static void requireUnlocked(Path file, FileChannel opened, boolean shared) throws IOException {
        try (FileLock whole = opened.tryLock(0, Long.MAX_VALUE, shared)) {
            if (whole == null) {
                throw new DirectoryLockedException(HELD_BY_OTHER_PROCESS);
            }
        } catch (OverlappingFileLockException held) {
            if (WindowsFiles.isWindows(file)) {
                opened.close(); // an open file would prevent renaming or deleting the directory
            } else {
                KEPT_OPEN.put(file, opened);
            }
            throw new DirectoryLockedException(HELD_BY_THIS_PROCESS);
        } catch (IOException failed) {
            opened.close();
            throw failed;
        }
    }

    private void lockRegions(FileChannel opened) throws IOException {
        for (int i = 0; i < regions.length; i++) {
            FileLock previous = regions[i];
            if (previous != null && previous.isValid()) {
                previous.release();
            }
            regions[i] = lockByte(opened, i);
        }
    }

    private static FileLock lockByte(FileChannel opened, int position) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try {
                FileLock lock = opened.tryLock(position, 1, false);
                if (lock != null) {
                    return lock;
                }
            } catch (OverlappingFileLockException held) {
                throw new DirectoryLockedException(HELD_BY_THIS_PROCESS);
            }
            LockSupport.parkNanos(ATTEMPT_PAUSE_NANOS);
        }
        throw new DirectoryLockedException(HELD_BY_OTHER_PROCESS);
    }

    /**
     * Locks the file again. Needs no new descriptor unless the file was deleted or replaced.
     *
     * @throws IOException if another process has taken the lock, or the path leads to another directory
     */
    synchronized void renew() throws IOException {
        if (!FileStatus.isSameFile(directoryStatus, FileStatus.of(directory))) {
            throw new IOException("it was moved, deleted or replaced");
        }
        FileChannel current = Objects.requireNonNull(channel);
        if (isLockedFile(FileStatus.of(file))) {
            lockRegions(current);
            return;
        }
        LOG.warn("{} was deleted or replaced while the node was running. The node locks it again", file);
        current.close();
        lockFile();
    }

    /** Without file keys, the modification time identifies the lock file, because no node writes to it. */
    private boolean isLockedFile(@Nullable FileStatus current) {
        return (current != null && current.key() == null)
                ? current.equals(fileStatus)
                : FileStatus.isSameFile(fileStatus, current);
    }

    boolean isOpen() {
        return directoryChannel == null ? !isClosed : directoryChannel.isOpen();
    }

    /** Makes the directory's entries durable, without opening a new file descriptor. */
    void forceDirectory() throws IOException {
        if (directoryChannel == null) {
            WindowsFiles.skipForce(directory);
        } else {
            DirectoryForce.force(directory, directoryChannel);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        try (directoryChannel) {
            if (channel != null) {
                channel.close();
            }
        }
    }
}
