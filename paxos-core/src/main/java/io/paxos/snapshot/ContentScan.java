// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.Value;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/** Finds the start of the tables and the log entries in the chunks of a file. See {@link SnapshotSource#scan}. */
final class ContentScan {

    private static final int ENTRY_HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private final Consumer<byte[]> tables;
    private final Consumer<Value> log;

    /** The start of an entry that continues in the next chunk. */
    private final ByteArrayOutputStream unread = new ByteArrayOutputStream();

    private long neededBytes;
    private boolean hasSeenTables;

    ContentScan(Consumer<byte[]> tables, Consumer<Value> log) {
        this.tables = tables;
        this.log = log;
    }

    void accept(ChunkReader chunk) {
        int offset = chunk.payloadOffset();
        if (chunk.kind() == SnapshotLayout.KIND_SESSIONS && !hasSeenTables) {
            hasSeenTables = true;
            tables.accept(Arrays.copyOfRange(chunk.array(), offset, offset + chunk.payloadLength()));
        } else if (chunk.kind() == SnapshotLayout.KIND_LOG) {
            unread.write(chunk.array(), offset, chunk.payloadLength());
            if (unread.size() >= neededBytes) {
                passEntries();
            }
        }
    }

    private void passEntries() {
        byte[] bytes = unread.toByteArray();
        int start = 0;
        neededBytes = ENTRY_HEADER_BYTES;
        while (bytes.length - start >= neededBytes) {
            int length = ByteBuffer.wrap(bytes).getInt(start + Long.BYTES);
            neededBytes = ENTRY_HEADER_BYTES + Integer.toUnsignedLong(length);
            if (bytes.length - start >= neededBytes) {
                log.accept(Value.of(Arrays.copyOfRange(bytes, start + ENTRY_HEADER_BYTES, start + (int) neededBytes)));
                start += (int) neededBytes;
                neededBytes = ENTRY_HEADER_BYTES;
            }
        }
        unread.reset();
        unread.write(bytes, start, bytes.length - start);
    }
}
