// SPDX-License-Identifier: Apache-2.0
package io.paxos.storage.windows;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystem;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A volume in memory with the rules of older Windows versions. Jimfs provides the rules for names. This class adds:
 *
 * <ul>
 *   <li>A directory cannot be opened. It cannot be renamed while it contains an open file.
 *   <li>A deleted file keeps its name until its last handle is closed. All access to that name is denied.
 *   <li>A rename cannot replace an open file.
 *   <li>Locks are mandatory, and belong to one handle. Files have no keys.
 * </ul>
 *
 * <p>The methods take paths of Jimfs. The volume's monitor guards all handles and locks.
 */
public final class WindowsVolume implements Closeable {

    /** The state that all handles of one file share. */
    static final class OpenFile {
        final List<WindowsChannel.RangeLock> locks = new ArrayList<>();
        private int handles;
        private @Nullable Path deletedPath;
    }

    private final FileSystem memory = Jimfs.newFileSystem(Configuration.windows());
    private final Map<Object, OpenFile> openFilesByKey = new HashMap<>();
    private int refusedRenames;

    /** Returns the view of a new process. */
    FileSystem newProcess() {
        return newProcess(path -> {});
    }

    /** Like {@link #newProcess()}. The observer gets the path of each call of the file system. */
    public FileSystem newProcess(Consumer<String> observer) {
        return new WindowsProcess(this, memory, observer).fileSystem();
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
        OpenFile file = openFileAt(path);
        if (file == null) {
            Files.delete(path);
        } else {
            file.deletedPath = path;
        }
    }

    synchronized void move(Path from, Path to, CopyOption... options) throws IOException {
        requireNotDeleted(from);
        if (openFileAt(to) != null || (Files.isDirectory(from) && containsOpenFile(from))) {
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

    private boolean containsOpenFile(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.toList()) {
                if (openFileAt(path) != null) {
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
