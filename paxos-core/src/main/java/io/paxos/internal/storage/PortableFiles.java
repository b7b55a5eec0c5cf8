// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/**
 * Operations on single files that also work on Windows. There, each waits for a while if another program has the file
 * open. Internal: applications must not depend on this class.
 */
public final class PortableFiles {
    private PortableFiles() {}

    /** Returns whether the path's file system has Windows' rules. */
    public static boolean isWindows(Path path) {
        return WindowsFiles.isWindows(path);
    }

    /** Opens a regular file. To force a directory, use {@link FileStorage#force()}. */
    public static FileChannel open(Path file, Set<StandardOpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        BusyFileWait wait = options.contains(StandardOpenOption.WRITE) ? BusyFileWait.LONG : BusyFileWait.MEDIUM;
        return wait.open(file, () -> FileChannel.open(file, options, attributes));
    }

    /** Renames a file or a directory of a node atomically, and replaces any file with the new name. */
    public static void rename(Path from, Path to) throws IOException {
        rename(from, to, BusyFileWait.LONG);
    }

    /** Like {@link #rename(Path, Path)}, for a result such as a backup. It gives up sooner, because a user waits. */
    public static void renameOutput(Path from, Path to) throws IOException {
        rename(from, to, BusyFileWait.MEDIUM);
    }

    static void rename(Path from, Path to, BusyFileWait wait) throws IOException {
        wait.change(from, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Deletes a file or an empty directory. */
    public static void deleteIfExists(Path path) throws IOException {
        BusyFileWait.LONG.change(path, () -> Files.deleteIfExists(path));
    }
}
