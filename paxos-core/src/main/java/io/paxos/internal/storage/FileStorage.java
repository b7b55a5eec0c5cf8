// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory of a file system, accessed through {@link FileChannel}. It avoids memory mapping, which reports I/O
 * errors as signals. {@code WindowsFiles} describes the differences on Windows.
 */
public class FileStorage implements Storage {

    /** File systems that need free space even to overwrite existing bytes. */
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs", "apfs", "nilfs2");

    private final Path configuredPath;
    private final Path directory;
    private final boolean directWrites;
    private final boolean isWindows;
    private final DeferredDeletions deferred;
    private volatile @Nullable DirectoryLock lock;
    private volatile @Nullable FileStore fileStore;

    /** Creates a storage whose {@linkplain #openInBlocks block writes} bypass the page cache where possible. */
    public FileStorage(Path directory) {
        this(directory, true);
    }

    /**
     * Creates a storage without opening any file.
     *
     * @param directory created by {@link #lock} if it is missing
     * @param directWrites whether block writes bypass the page cache on ext4 and xfs
     */
    public FileStorage(Path directory, boolean directWrites) {
        this(directory, directWrites, null);
    }

    /**
     * Creates a storage for other threads of the node that locks {@code owner}. It shares no descriptor with the owner.
     * The owner repeats its {@linkplain #discard deferred deletions}.
     */
    public FileStorage(FileStorage owner) {
        this(owner.configuredPath, owner.directWrites, owner.deferred);
    }

    private FileStorage(Path directory, boolean directWrites, @Nullable DeferredDeletions shared) {
        this.configuredPath = directory;
        this.directory = PathCheck.locate(directory);
        this.directWrites = directWrites;
        this.isWindows = WindowsFiles.isWindows(directory);
        this.deferred = shared != null ? shared : new DeferredDeletions(this.directory);
    }

    @Override
    public List<String> list() throws IOException {
        if (Files.notExists(directory)) {
            PathCheck.resolve(configuredPath); // throws if the path is a mistake
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !WindowsFiles.isLeftover(file))
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !deferred.contains(name))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public StorageFile create(String name) throws IOException {
        deferred.complete(name);
        return new ChannelFile(PortableFiles.open(
                directory.resolve(name),
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.READ),
                FileModes.ofNewFileIn(directory)));
    }

    @Override
    public StorageFile open(String name) throws IOException {
        Path file = directory.resolve(name);
        try {
            return new ChannelFile(PortableFiles.open(file, Set.of(StandardOpenOption.READ)));
        } catch (FileSystemException failed) {
            // Java does not expose errno, so recognize a lack of descriptors or memory by ruling out other causes. A
            // missing or forbidden file throws a subclass, and isRegularFile returns false for a damaged inode.
            boolean isShortage = failed.getClass() == FileSystemException.class && Files.isRegularFile(file);
            throw isShortage ? new ResourceShortageException(failed) : failed;
        }
    }

    @Override
    public StorageFile openToWrite(String name) throws IOException {
        deferred.complete(name);
        return new ChannelFile(
                PortableFiles.open(directory.resolve(name), Set.of(StandardOpenOption.WRITE, StandardOpenOption.READ)));
    }

    @Override
    public StorageFile openInBlocks(String name) throws IOException {
        // Open the file normally first, so that a general failure is not mistaken for a lack of direct writes.
        StorageFile buffered = openToWrite(name);
        DirectFile direct = directWrites ? DirectFile.openIfPossible(directory.resolve(name)) : null;
        if (direct == null) {
            return buffered;
        }
        buffered.close();
        return direct;
    }

    @Override
    public @Nullable FileStatus status(String name) throws IOException {
        return deferred.contains(name) ? null : FileStatus.of(directory.resolve(name));
    }

    @Override
    public Storage sibling(String name) throws IOException {
        Path named = directory.normalize().resolveSibling(name);
        return new FileStorage(
                Files.exists(named) ? named : directory.toRealPath().resolveSibling(name), directWrites);
    }

    @Override
    public boolean isCopyOnWrite() {
        FileStore store = fileStore();
        return store != null && COPY_ON_WRITE.contains(store.type());
    }

    /** The file's key makes a copy of the directory differ, because a copy of a running node mixes several moments. */
    @Override
    public long cacheId(String name) throws IOException {
        FileStatus status = status(name);
        Object key = status == null ? null : status.key();
        return key == null || SystemBoot.ID == 0 ? 0 : SystemBoot.ID ^ key.hashCode();
    }

    @Override
    public long usableBytes() throws IOException {
        FileStore store = fileStore();
        long bytes = store == null ? UNKNOWN_BYTES : store.getUsableSpace();
        return store != null && bytes == 0 && store.getTotalSpace() == 0 ? UNKNOWN_BYTES : bytes;
    }

    @Override
    public long totalBytes() {
        try {
            FileStore store = fileStore();
            return store == null ? 0 : store.getTotalSpace();
        } catch (IOException unknown) {
            return 0;
        }
    }

    /**
     * Returns the directory's file system, or null if the mount table cannot be read. Caches the result, because the
     * lookup needs a file descriptor.
     */
    @Nullable
    FileStore fileStore() {
        if (fileStore == null) {
            try {
                fileStore = Files.getFileStore(directory);
            } catch (IOException unknown) {
                return null;
            }
        }
        return fileStore;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        deferred.complete(to);
        PortableFiles.rename(directory.resolve(from), directory.resolve(to));
    }

    @Override
    public boolean tryRename(String from, String to) throws IOException {
        if (!isWindows) {
            return Storage.super.tryRename(from, to);
        }
        if (deferred.contains(to)) {
            return false;
        }
        try {
            PortableFiles.rename(directory.resolve(from), directory.resolve(to), BusyFileWait.SHORT);
            return true;
        } catch (IOException refused) {
            if (!BusyFileWait.mayBeBusy(directory, refused)) {
                throw refused;
            }
            return false;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        if (deferred.contains(name)) {
            deferred.complete(name);
        } else if (isWindows) {
            BusyFileWait.LONG.change(directory, () -> WindowsFiles.delete(directory.resolve(name)));
        } else {
            Files.delete(directory.resolve(name));
        }
    }

    @Override
    public void discard(String name) throws IOException {
        if (isWindows) {
            deferred.deleteOrDefer(name);
        } else {
            delete(name);
        }
    }

    @Override
    public void force() throws IOException {
        DirectoryLock held = lock;
        if (held != null && held.isOpen()) {
            held.forceDirectory();
        } else {
            force(directory);
        }
    }

    /** Makes the directory's entries durable. Linux allows this through a read-only channel. */
    static void force(Path directory) throws IOException {
        if (WindowsFiles.isWindows(directory)) {
            WindowsFiles.skipForce(directory);
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            DirectoryForce.force(directory, channel);
        }
    }

    @Override
    public Closeable lock(String name) throws IOException {
        PathCheck.resolve(configuredPath); // throws if the path is a mistake
        makeDirectories(directory, FileModes.ofNewDirectory(directory));
        DirectoryLock acquired = DirectoryLock.acquire(directory, name);
        lock = acquired;
        if (isWindows) {
            deferred.forget(); // another process may have used the names since the last lock
            WindowsFiles.deleteLeftovers(directory);
        }
        return acquired;
    }

    @Override
    public void renewLock() throws IOException {
        DirectoryLock held = lock;
        if (held == null || !held.isOpen()) {
            throw new IOException("it is not locked");
        }
        held.renew();
        deferred.retry();
    }

    /**
     * Returns whether any process holds the lock, without changing a file.
     *
     * <p>Briefly takes a shared lock, which also works on a read-only mount. A node that starts at that moment is
     * refused.
     */
    @Override
    public boolean isLocked(String name) throws IOException {
        return DirectoryLock.isHeld(directory, name);
    }

    /** Creates the directory and its missing parents, and makes each new entry durable. */
    static void makeDirectories(Path path, FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        Path parent = path.getParent();
        if (parent != null) {
            makeDirectories(parent);
        }
        Files.createDirectories(path, attributes); // tolerates another node that creates a shared parent meanwhile
        if (parent != null) {
            force(parent);
        }
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
