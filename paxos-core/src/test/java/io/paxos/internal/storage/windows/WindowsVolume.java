// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage.windows;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A volume in memory with the rules of older Windows versions. Jimfs provides the rules for names. This class adds:
 *
 * <ul>
 *   <li>A directory cannot be opened. It cannot be renamed while it contains an open file.
 *   <li>A deleted file keeps its name until its last handle is closed. All access to that name is denied.
 *   <li>A rename cannot replace an open file.
 *   <li>A handle of {@link #hold} forbids others to rename or delete its file, and possibly to open it.
 *   <li>Locks are mandatory, and belong to one handle. Files have no keys.
 * </ul>
 *
 * <p>The methods take paths of Jimfs. The volume's monitor guards all handles and locks.
 */
public final class WindowsVolume implements Closeable {

    /** What a handle that forbids deletion still allows to other handles. */
    public enum Sharing {
        /** As {@code FileInputStream} does. */
        READ_AND_WRITE,
        /** As most copy tools do. */
        READ,
        /** As RocksDB does with its lock file. */
        NOTHING
    }

    /** The state that all handles of one file share. */
    static final class OpenFile {
        final List<WindowsChannel.RangeLock> locks = new ArrayList<>();
        private final List<Holder> holders = new ArrayList<>();
        private int handles;
        private @Nullable Path deletedPath;
    }

    private final FileSystem memory = Jimfs.newFileSystem(Configuration.windows());
    private final Map<Object, OpenFile> openFilesByKey = new HashMap<>();
    private int refusedRenames;
    private int refusals;

    /** Returns the view of a new process. */
    FileSystem newProcess() {
        return newProcess(path -> {});
    }

    /** Like {@link #newProcess()}. The observer gets the path of each call of the file system. */
    public FileSystem newProcess(Consumer<String> observer) {
        return new WindowsProcess(this, memory, observer).fileSystem();
    }

    /** Opens a file of any process's view, as a reader or a virus scanner does. */
    public Closeable hold(Path viewed, Sharing sharing) throws IOException {
        return holdFor(Integer.MAX_VALUE, viewed, sharing);
    }

    /** Like {@link #hold}. The handle closes by itself after it has caused this number of refusals. */
    public synchronized Closeable holdFor(int refusalsMax, Path viewed, Sharing sharing) throws IOException {
        Path path = memory.getPath(viewed.toString());
        requireNotDeleted(path);
        OpenFile file = openFilesByKey.computeIfAbsent(keyOf(path), key -> new OpenFile());
        Holder holder = new Holder(file, sharing, refusalsMax);
        file.handles++;
        file.holders.add(holder);
        return holder;
    }

    private final class Holder implements Closeable {
        private final OpenFile file;
        private final Sharing sharing;
        private int refusalsLeft;

        Holder(OpenFile file, Sharing sharing, int refusalsMax) {
            this.file = file;
            this.sharing = sharing;
            this.refusalsLeft = refusalsMax;
        }

        @Override
        public void close() throws IOException {
            synchronized (WindowsVolume.this) {
                if (file.holders.remove(this)) {
                    release(file);
                }
            }
        }
    }

    /** Returns whether a holder of the file forbids an operation, and counts that as a refusal. */
    private boolean isRefused(Path path, Predicate<Sharing> forbids) throws IOException {
        OpenFile file = openFileAt(path);
        for (Holder holder : file == null ? List.<Holder>of() : file.holders) {
            if (forbids.test(holder.sharing)) {
                refusals++;
                if (--holder.refusalsLeft == 0) {
                    holder.close();
                }
                return true;
            }
        }
        return false;
    }

    /** The JDK has no exception type for a sharing violation. */
    private void refuseIfHeld(Path path, Predicate<Sharing> forbids) throws IOException {
        if (isRefused(path, forbids)) {
            throw new FileSystemException(path.toString(), null, "it is being used by another process");
        }
    }

    /** Returns the number of operations that the handles of {@link #hold} have prevented. */
    synchronized int refusals() {
        return refusals;
    }

    synchronized int openFileCount() {
        return openFilesByKey.size();
    }

    synchronized int refusedRenames() {
        return refusedRenames;
    }

    synchronized FileChannel open(
            WindowsProcess process, Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        requireNotDeleted(path);
        if (Files.isDirectory(path)) {
            throw new AccessDeniedException(path.toString());
        }
        boolean writes = options.contains(StandardOpenOption.WRITE);
        refuseIfHeld(path, sharing -> sharing == Sharing.NOTHING || (writes && sharing == Sharing.READ));
        FileChannel channel = FileChannel.open(path, options, attributes);
        OpenFile file = openFilesByKey.computeIfAbsent(keyOf(path), key -> new OpenFile());
        file.handles++;
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            file.deletedPath = path;
        }
        return new WindowsChannel(this, process, file, channel);
    }

    synchronized void release(OpenFile file) throws IOException {
        file.handles--;
        if (file.handles == 0) {
            openFilesByKey.values().remove(file);
            if (file.deletedPath != null) {
                Files.deleteIfExists(file.deletedPath);
            }
        }
    }

    synchronized void delete(Path path) throws IOException {
        requireNotDeleted(path);
        refuseIfHeld(path, sharing -> true);
        OpenFile file = openFileAt(path);
        if (file == null) {
            Files.delete(path);
        } else {
            file.deletedPath = path;
        }
    }

    synchronized void move(Path from, Path to, CopyOption... options) throws IOException {
        requireNotDeleted(from);
        refuseIfHeld(from, sharing -> true);
        if (isInUse(to) || (Files.isDirectory(from) && containsOpenFile(from))) {
            refusedRenames++;
            throw new AccessDeniedException(from.toString(), to.toString(), null);
        }
        // On Windows, an atomic move replaces its target. Jimfs needs the option.
        boolean replaces = List.of(options).contains(StandardCopyOption.ATOMIC_MOVE);
        Files.move(from, to, replaces ? new CopyOption[] {StandardCopyOption.REPLACE_EXISTING} : options);
    }

    synchronized void requireNotDeleted(Path path) throws IOException {
        OpenFile file = openFileAt(path);
        if (file != null && file.deletedPath != null) {
            throw new AccessDeniedException(path.toString());
        }
    }

    private boolean isInUse(Path path) throws IOException {
        return isRefused(path, sharing -> true) || openFileAt(path) != null;
    }

    private boolean containsOpenFile(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.toList()) {
                if (isInUse(path)) {
                    return true;
                }
            }
            return false;
        }
    }

    private @Nullable OpenFile openFileAt(Path path) throws IOException {
        try {
            return openFilesByKey.get(keyOf(path));
        } catch (NoSuchFileException missing) {
            return null;
        }
    }

    private static Object keyOf(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    @Override
    public void close() throws IOException {
        memory.close();
    }
}
