// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.Internal;
import io.paxos.model.Value;
import io.paxos.storage.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A snapshot or a backup file, open for verifying or copying. It stays readable if a node deletes it. Not thread-safe.
 * Internal: applications must not depend on this class.
 */
@Internal
public final class SnapshotSource implements Closeable {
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
        read(chunk -> {}, progress);
    }

    /** Like {@link #verify}, and appends the content of each verified chunk to the copy. */
    public void copyTo(SnapshotCopy copy, LongConsumer progress) throws SnapshotException {
        read(copy::appendChunk, progress);
    }

    /**
     * Like {@link #verify}, and passes on what the library has written besides the state.
     *
     * @param tables receives the first chunk of the tables, if there are any
     * @param log receives the value of each log entry
     */
    public void scan(Consumer<byte[]> tables, Consumer<Value> log, LongConsumer progress) throws SnapshotException {
        read(new ContentScan(tables, log)::accept, progress);
    }

    private interface ChunkVisitor {
        void visit(ChunkReader chunk) throws SnapshotException;
    }

    private void read(ChunkVisitor visitor, LongConsumer progress) throws SnapshotException {
        ChunkReader chunks = new ChunkReader(file);
        chunks.readHeader();
        while (!chunks.isAtEnd()) {
            chunks.requireNext(bytes);
            if (!chunks.isAtEnd()) {
                visitor.visit(chunks);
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
