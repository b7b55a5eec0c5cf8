// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Writes a large file from its start. {@link #flush} makes the bytes durable. The stream also flushes at intervals.
 * Otherwise a node's fsync on the same disk could have to wait for the whole file. Not thread-safe.
 */
public final class StorageOutputStream extends OutputStream {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final long FORCE_EVERY_BYTES = 64 << 20;

    private final StorageFile file;
    private final ByteBuffer buffer = StorageIo.allocateAligned(BUFFER_BYTES);
    private long position;
    private long forcedPosition;

    /** Takes ownership of an empty file. */
    public StorageOutputStream(StorageFile file) {
        this.file = file;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int copiedBytes = 0;
        while (copiedBytes < length) {
            int count = Math.min(length - copiedBytes, buffer.remaining());
            buffer.put(bytes, from + copiedBytes, count);
            copiedBytes += count;
            if (!buffer.hasRemaining()) {
                writeBuffer();
            }
            if (position - forcedPosition >= FORCE_EVERY_BYTES) {
                flush();
            }
        }
    }

    private void writeBuffer() throws IOException {
        int length = buffer.flip().remaining();
        StorageIo.writeFully(file, buffer, position);
        position += length;
        buffer.clear();
    }

    @Override
    public void flush() throws IOException {
        writeBuffer();
        file.force();
        forcedPosition = position;
    }

    /** Closes the file without a flush. */
    @Override
    public void close() throws IOException {
        file.close();
    }
}
