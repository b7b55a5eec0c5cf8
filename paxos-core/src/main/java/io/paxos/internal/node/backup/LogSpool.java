// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.storage.PortableFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the chosen values after a snapshot until that snapshot is copied. A running node may delete them from its log
 * meanwhile. A long log goes to a temporary file.
 */
final class LogSpool implements Closeable {
    private static final int MEMORY_BYTES_MAX = 4 << 20;

    private final long snapshotSlot;
    private final @Nullable Path directory;
    private final ByteArrayOutputStream memory = new ByteArrayOutputStream();
    private @Nullable FileChannel file;
    private long lastSlot;
    private long bytes;

    /** @param directory the place of the temporary file; null selects the system's default */
    LogSpool(long snapshotSlot, @Nullable Path directory) {
        this.snapshotSlot = snapshotSlot;
        this.directory = directory;
        this.lastSlot = snapshotSlot;
    }

    /** Adds the value of the next slot. */
    void add(Value value) throws IOException {
        memory.write(ByteBuffer.allocate(Integer.BYTES + value.length())
                .putInt(value.length())
                .put(value.buffer())
                .array());
        lastSlot++;
        bytes += value.length();
        if (memory.size() >= MEMORY_BYTES_MAX) {
            memory.writeTo(Channels.newOutputStream(file()));
            memory.reset();
        }
    }

    private FileChannel file() throws IOException {
        if (file == null) {
            Path path = directory == null
                    ? Files.createTempFile("backup-", ".log")
                    : Files.createTempFile(directory, "backup-", ".log");
            file = PortableFiles.open(
                    path,
                    Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE));
        }
        return file;
    }

    /** Returns the last added slot, or else the snapshot's. */
    long lastSlot() {
        return lastSlot;
    }

    /** Returns the total length of the values. */
    long bytes() {
        return bytes;
    }

    /** @param progress receives the length of the values copied so far */
    void copyTo(SnapshotCopy copy, LongConsumer progress) throws IOException {
        InputStream spilled = file == null ? InputStream.nullInputStream() : Channels.newInputStream(file.position(0));
        DataInputStream in = new DataInputStream(new BufferedInputStream(
                new SequenceInputStream(spilled, new ByteArrayInputStream(memory.toByteArray()))));
        long copied = 0;
        for (long slot = snapshotSlot + 1; slot <= lastSlot; slot++) {
            byte[] value = new byte[in.readInt()];
            in.readFully(value);
            copy.appendSlot(slot, Value.of(value));
            copied += value.length;
            progress.accept(copied);
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
