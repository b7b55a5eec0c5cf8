// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.util.List;

/**
 * A directory with subdirectories. A path is relative to it, and has {@code /} between its names. A created, renamed or
 * deleted entry is durable only after a {@link #force} of the directory that holds it.
 */
public interface DirectoryTree {
    /** The path of the tree's own directory. */
    String ROOT = "";

    /** Returns whether the path exists. Throws if that is unknown. */
    boolean exists(String path) throws IOException;

    /** Creates a directory and its missing parents. If the tree's own directory is missing, creates it durably. */
    void createDirectory(String path) throws IOException;

    /**
     * Returns everything below a directory, relative to it and sorted. The path of a subdirectory ends with {@code /}.
     *
     * @throws IOException if an entry is neither a regular file nor a directory
     */
    List<String> list(String directory) throws IOException;

    /** Returns the names of the directories directly below the tree's own directory, sorted. */
    List<String> directories() throws IOException;

    /** Returns the free space of the tree's file system, or {@link Storage#UNKNOWN_BYTES}. */
    default long usableBytes() throws IOException {
        return Storage.UNKNOWN_BYTES;
    }

    /** Returns the approximate size of the files below a directory, or 0 if unknown. They may change meanwhile. */
    default long estimateBytes(String directory) throws IOException {
        return 0;
    }

    /** Creates a file that does not exist yet, in a directory that does. */
    StorageFile create(String path) throws IOException;

    /** Opens a file for writing, and keeps its content. Creates it if it is missing. */
    StorageFile openToWrite(String path) throws IOException;

    /** Opens a file for reading. */
    StorageFile open(String path) throws IOException;

    /** Renames a directory atomically. The target must not exist. */
    void rename(String from, String to) throws IOException;

    /** Like {@link #rename}, into another tree of the same kind on the same file system. */
    void moveTo(String from, DirectoryTree target, String to) throws IOException;

    /** Deletes a directory with its content. Does nothing if it is missing. */
    void delete(String directory) throws IOException;

    /**
     * Like {@link #delete}, but does not wait for another program that has a file open on Windows.
     *
     * @return false if a part of the directory still exists
     */
    default boolean tryDelete(String directory) throws IOException {
        delete(directory);
        return true;
    }

    /** Makes the entries of a directory durable. */
    void force(String directory) throws IOException;

    /** Returns the path as an operator knows it. */
    String describe(String path);
}
