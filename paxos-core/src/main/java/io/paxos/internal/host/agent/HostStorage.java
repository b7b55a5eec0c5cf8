// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;

/** The directories of a host's replicas, on a disk or simulated. Threads may work on different ones at once. */
public interface HostStorage {
    /** Returns the names of all directories except that of the host log. */
    List<String> list() throws IOException;

    /** Returns one directory. Its {@link Storage#lock} creates it. */
    Storage directory(String name);

    /** Returns the place of the store in one directory. */
    DirectoryTree storesIn(String name);

    /** Returns the directory of the host log. Its {@link Storage#lock} creates it durably. */
    Storage logDirectory();

    /** Returns how many files all replicas together may keep open for writing. Each takes up to two descriptors. */
    default int openFilesMax() {
        return 1_024;
    }

    /** Creates the directory of a {@link Reservation}. The next {@link #force} makes it durable, but not its file. */
    void createReserved(String name) throws IOException;

    /** Renames a directory atomically. The new name must be free. */
    void rename(String from, String to) throws IOException;

    /** Deletes a directory with its content, if it exists. */
    void delete(String name) throws IOException;

    /** Like {@link #delete}, for a directory that the next start deletes too. On Windows, open files may stay. */
    default void discard(String name) throws IOException {
        delete(name);
    }

    /** Returns whether {@link #mark} was ever called on this disk. An empty mount point has no mark. */
    boolean isMarked() throws IOException;

    /** Marks the disk as one that has held replicas. The next {@link #force} makes the mark durable. */
    void mark() throws IOException;

    /** Makes all earlier creates, renames and deletes of directories durable. */
    void force() throws IOException;
}
