// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** A view of a storage that rejects all changes and measures read progress. */
public class ReadOnlyStorage extends StorageView {

    private final LongConsumer onProgress;
    private final TreeMap<String, Long> highestOffsets = new TreeMap<>();
    private long highestOffsetsSum;

    /**
     * Wraps a storage.
     *
     * @param onProgress receives the progress in bytes: the highest offset read in each file, summed over all files
     */
    public ReadOnlyStorage(Storage storage, LongConsumer onProgress) {
        super(storage);
        this.onProgress = onProgress;
    }

    @Override
    public StorageFile open(String name) throws IOException {
        return new ReadOnlyFile(storage.open(name), name);
    }

    @Override
    public StorageFile create(String name) {
        throw readOnlyViolation("create " + name);
    }

    @Override
    public StorageFile openToWrite(String name) {
        throw readOnlyViolation("write to " + name);
    }

    @Override
    public StorageFile openInBlocks(String name) {
        throw readOnlyViolation("write to " + name);
    }

    @Override
    public void rename(String from, String to) {
        throw readOnlyViolation("rename " + from);
    }

    @Override
    public void delete(String name) {
        throw readOnlyViolation("delete " + name);
    }

    @Override
    public void force() {
        throw readOnlyViolation("force");
    }

    @Override
    public Closeable lock(String name) {
        throw readOnlyViolation("lock " + name);
    }

    private UnsupportedOperationException readOnlyViolation(String operation) {
        return new UnsupportedOperationException(
                "journal directory " + storage + " is open for reading only; refused: " + operation);
    }

    private void recordProgress(String name, long offset) {
        long before = highestOffsets.getOrDefault(name, 0L);
        if (offset > before) {
            highestOffsets.put(name, offset);
            highestOffsetsSum += offset - before;
            onProgress.accept(highestOffsetsSum);
        }
    }

    private final class ReadOnlyFile implements StorageFile {

        private final StorageFile file;
        private final String name;

        ReadOnlyFile(StorageFile file, String name) {
            this.file = file;
            this.name = name;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int read = file.read(target, position);
            if (read > 0) {
                recordProgress(name, position + read);
            }
            return read;
        }

        @Override
        public int write(ByteBuffer source, long position) {
            throw readOnlyViolation("write " + name);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void force() {
            throw readOnlyViolation("force " + name);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
