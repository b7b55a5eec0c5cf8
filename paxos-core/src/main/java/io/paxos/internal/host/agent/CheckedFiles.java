// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.message.MalformedFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads and replaces the files about dormant replicas. Each ends with a CRC32C of its content. */
final class CheckedFiles {
    private static final int BYTES_MAX = 64 << 20;

    private CheckedFiles() {}

    /** Decodes the content of an existing file. */
    static <T> T read(Storage root, String name, Function<ByteBuffer, T> decoder) throws IOException {
        ByteBuffer bytes = SmallFiles.read(root, name, BYTES_MAX);
        int end = bytes.remaining() - Integer.BYTES;
        checkIo(end > 0 && bytes.getInt(end) == Crc32c.of(bytes, 0, end), "it does not match its checksum");
        try {
            return decoder.apply(bytes.limit(end));
        } catch (MalformedFrameException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** Replaces the file atomically, or deletes it if the content is null. The caller forces the directory. */
    static void replace(Storage root, String name, byte @Nullable [] content) throws IOException {
        if (content != null) {
            ByteBuffer bytes =
                    ByteBuffer.allocate(content.length + Integer.BYTES).put(content);
            SmallFiles.replace(
                    root,
                    name,
                    bytes.putInt(Crc32c.of(bytes, 0, content.length)).flip());
        } else if (root.status(name) != null) {
            root.delete(name);
        }
    }
}
