// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot or a backup file, open for verifying or copying. It stays readable if a node deletes it. Not thread-safe.
 * Internal: applications must not depend on this class.
 */
public final class SnapshotSource implements Closeable {
    /** Receives the slots of a log in ascending order. */
    public interface LogTarget {
        void append(long slot, Value value) throws IOException;
    }

    private final SnapshotFile file;
    private final SnapshotMeta meta;
    private final long bytes;

    private SnapshotSource(SnapshotFile file) throws SnapshotException {
        this.file = file;
        this.bytes = file.size();
        this.meta = new ChunkReader(file).readHeader();
    }

    /** Returns the slots of the complete snapshots in a node's directory, newest first. */
    public static List<Long> slotsIn(Storage directory) throws IOException {
        return directory.list().stream()
                .map(SnapshotFileNames::slotOf)
                .filter(slot -> slot > 0)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Returns the name that the snapshot of a slot has in a node's directory. */
    public static String fileOf(long slot) {
        return SnapshotFileNames.complete(slot);
    }

    /** Opens a file and verifies its header. */
    public static SnapshotSource open(Storage directory, String name) throws SnapshotException {
        SnapshotFile file = SnapshotFile.open(directory, name);
        try {
            return new SnapshotSource(file);
        } catch (SnapshotException unusable) {
            file.close();
            throw unusable;
        }
    }

    public SnapshotMeta meta() {
        return meta;
    }

    /** Returns the length of the file. */
    public long bytes() {
        return bytes;
    }

    /**
     * Verifies the whole file.
     *
     * @param progress receives the number of bytes read so far
     */
    public void verify(LongConsumer progress) throws SnapshotException {
        read(null, true, progress);
    }

    /** Like {@link #verify}, and appends the content of each verified chunk to the copy. */
    public void copyTo(SnapshotCopy copy, LongConsumer progress) throws SnapshotException {
        read(copy, true, progress);
    }

    /** Like {@link #copyTo}, without the log entries. */
    public void copyStateTo(SnapshotCopy copy) throws SnapshotException {
        read(copy, false, bytes -> {});
    }

    /** Passes on the log entries of a backup or a restored snapshot. */
    public void readLog(Consumer<Proposal> consumer) throws IOException {
        if (meta.isRestored()) {
            SnapshotReader reader = reader(bytes -> {});
            var unusedBytes = reader.readToEnd();
            reader.readLog(consumer);
        }
    }

    /**
     * Like {@link #readLog}, for the slots in a range.
     *
     * @param progress receives the number of bytes read so far
     */
    public void copyLog(long firstSlot, long lastSlot, LogTarget target, LongConsumer progress) throws IOException {
        SnapshotReader reader = reader(progress);
        var unusedBytes = reader.readToEnd();
        try {
            reader.readLog(entry -> {
                try {
                    if (entry.slot() >= firstSlot && entry.slot() <= lastSlot) {
                        target.append(entry.slot(), entry.value());
                    }
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /** Returns a reader, which verifies what it reads. Closing this source closes it too. */
    public SnapshotReader reader(LongConsumer progress) throws SnapshotException {
        ByteBuffer checksum = ByteBuffer.allocate(SnapshotLayout.CRC_BYTES);
        file.read(checksum, bytes - SnapshotLayout.CRC_BYTES);
        return new SnapshotReader(file, () -> {}, new SnapshotId(meta.slot(), bytes, checksum.getInt(0)), progress);
    }

    private void read(@Nullable SnapshotCopy copy, boolean withLog, LongConsumer progress) throws SnapshotException {
        ChunkReader chunks = new ChunkReader(file);
        chunks.readHeader();
        while (!chunks.isAtEnd()) {
            chunks.requireNext(bytes);
            if (copy != null && !chunks.isAtEnd() && (withLog || chunks.kind() != SnapshotLayout.KIND_LOG)) {
                copy.appendChunk(chunks);
            }
            progress.accept(chunks.position());
        }
        SnapshotReader.requireLength(file, chunks.position());
    }

    @Override
    public void close() {
        file.close();
    }
}
