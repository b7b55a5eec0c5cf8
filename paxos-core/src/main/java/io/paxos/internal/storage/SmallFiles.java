// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads and replaces files that fit in memory. */
public final class SmallFiles {
    private SmallFiles() {}

    /** Returns the content of an existing file. An oversized file is cut off. */
    public static ByteBuffer read(Storage storage, String name, int bytesMax) throws IOException {
        try (StorageFile file = storage.open(name)) {
            ByteBuffer content = ByteBuffer.allocate((int) Math.min(file.size(), bytesMax));
            StorageIo.readFully(file, name, content, 0);
            return content.flip();
        }
    }

    /** Replaces the content atomically. It is durable once the caller has forced the directory. */
    public static void replace(Storage storage, String name, ByteBuffer content) throws IOException {
        String temporaryName = name + ".tmp";
        if (storage.status(temporaryName) != null) {
            storage.delete(temporaryName);
        }
        try (StorageFile file = storage.create(temporaryName)) {
            StorageIo.writeFully(file, content, 0);
            file.force();
        }
        storage.rename(temporaryName, name);
    }
}
