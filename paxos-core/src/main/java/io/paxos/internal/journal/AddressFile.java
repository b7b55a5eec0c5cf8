// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The file with the last known addresses of the members. The node works without it, and older releases ignore it. */
final class AddressFile {

    private static final String FILE = "addresses";

    /** Exceeds the size of the addresses of the largest membership. */
    private static final int BYTES_MAX = 64 << 10;

    private AddressFile() {}

    /** Returns the content, or no bytes if there is no file. An oversized file is cut off. */
    static ByteBuffer read(Storage storage) throws IOException {
        return storage.status(FILE) == null ? ByteBuffer.allocate(0) : SmallFiles.read(storage, FILE, BYTES_MAX);
    }

    /**
     * Replaces the content atomically. Does not force the directory, because a failure here could hide one from the
     * journal's next force.
     */
    static void write(Storage storage, ByteBuffer content) throws IOException {
        SmallFiles.replace(storage, FILE, content);
    }
}
