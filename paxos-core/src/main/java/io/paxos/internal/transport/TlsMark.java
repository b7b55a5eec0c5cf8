// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;

/**
 * The empty file which records that a node's member port has demanded TLS. A node with that file never waits for a
 * member that uses plain TCP. One thread at a time may use it.
 *
 * @param isNewDirectory whether the directory has never met a member
 */
public record TlsMark(Storage directory, boolean isNewDirectory) {
    private static final String FILE = "tls-only";

    /** Returns whether the directory's cluster may still have members that use plain TCP. */
    public boolean mayHavePlainMembers() throws IOException {
        return !isNewDirectory && !exists();
    }

    /** Creates the file durably, unless it exists. */
    public void store() throws IOException {
        if (!exists()) {
            try (StorageFile file = directory.create(FILE)) {
                file.force();
            }
        }
        directory.force();
    }

    /** Deletes the file. A crash may undo this. */
    public void remove() throws IOException {
        if (exists()) {
            directory.delete(FILE);
        }
    }

    public boolean exists() throws IOException {
        return directory.status(FILE) != null;
    }
}
