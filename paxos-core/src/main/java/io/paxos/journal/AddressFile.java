// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.storage.Storage;
import io.paxos.storage.StorageFile;
import io.paxos.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The file with the last known addresses of the members. The node works without it, and older releases ignore it. */
final class AddressFile {

    private static final String FILE = "addresses";
    private static final String TEMPORARY_FILE = FILE + ".tmp";

    /** Exceeds the size of the addresses of the largest membership. */
    private static final int BYTES_MAX = 64 << 10;

    private AddressFile() {}

    /** Returns the content, or no bytes if there is no file. An oversized file is cut off. */
    static ByteBuffer read(Storage storage) throws IOException {
        if (storage.status(FILE) == null) {
            return ByteBuffer.allocate(0);
        }
        try (StorageFile file = storage.open(FILE)) {
            ByteBuffer content = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            StorageIo.readFully(file, FILE, content, 0);
            return content.flip();
        }
    }

    /**
     * Replaces the content atomically. Does not force the directory, because a failure here could hide one from the
     * journal's next force.
     */
    static void write(Storage storage, ByteBuffer content) throws IOException {
        if (storage.status(TEMPORARY_FILE) != null) {
            storage.delete(TEMPORARY_FILE);
        }
        try (StorageFile file = storage.create(TEMPORARY_FILE)) {
            StorageIo.writeFully(file, content, 0);
            file.force();
        }
        storage.rename(TEMPORARY_FILE, FILE);
    }
}
