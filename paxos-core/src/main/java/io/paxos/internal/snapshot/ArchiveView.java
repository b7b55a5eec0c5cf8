// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.StorageFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a directory as the bytes of a {@link StoreArchive}, without packing them. The files must not
 * change. Thread-safe. Only a {@link Cursor} keeps a file open.
 */
final class ArchiveView {

    /** Receives consecutive parts of the archive. The next part overwrites the array. */
    @FunctionalInterface
    interface Sink {
        void accept(byte[] bytes, int from, int length) throws IOException;
    }

    private static final int BUFFER_BYTES = 256 << 10;

    private final DirectoryTree tree;
    private final String directory;
    private final List<ArchiveEntry> entries;
    /** The offset of each entry's header, followed by the length of the archive. */
    private final long[] offsets;

    ArchiveView(DirectoryTree tree, String directory, List<ArchiveEntry> entries) {
        this.tree = tree;
        this.directory = directory;
        this.entries = List.copyOf(entries);
        this.offsets = new long[entries.size() + 1];
        for (int i = 0; i < entries.size(); i++) {
            offsets[i + 1] =
                    offsets[i] + entries.get(i).header().length + entries.get(i).length();
        }
    }

    /** Returns a view of everything below the directory. */
    static ArchiveView of(DirectoryTree tree, String directory) throws IOException {
        List<ArchiveEntry> entries = new ArrayList<>();
        for (String name : tree.list(directory)) {
            entries.add(ArchiveEntry.of(name, name.endsWith("/") ? 0 : sizeOf(tree, directory + "/" + name)));
        }
        return new ArchiveView(tree, directory, entries);
    }

    private static long sizeOf(DirectoryTree tree, String path) throws IOException {
        try (StorageFile file = tree.open(path)) {
            return file.size();
        }
    }

    List<ArchiveEntry> entries() {
        return entries;
    }

    /** Returns the length of the archive. */
    long bytes() {
        return offsets[entries.size()];
    }

    /** Passes the archive's first bytes to the sink. */
    void copyTo(Sink sink, long length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, length));
        try (Cursor cursor = newCursor()) {
            for (long position = 0; position < length; position += buffer.limit()) {
                cursor.read(buffer.clear().limit((int) Math.min(buffer.capacity(), length - position)), position);
                sink.accept(buffer.array(), buffer.arrayOffset(), buffer.limit());
            }
        }
    }

    Cursor newCursor() {
        return new Cursor();
    }

    /** Reads the archive, and keeps the last file open for the next read. Not thread-safe. */
    final class Cursor implements Closeable {
        private @Nullable StorageFile file;
        private String openPath = "";

        /** Fills the buffer. The archive must have enough bytes after the position. */
        void read(ByteBuffer target, long position) throws IOException {
            long at = position;
            while (target.hasRemaining()) {
                int found = Arrays.binarySearch(offsets, at);
                int index = found >= 0 ? found : -found - 2;
                int start = target.position();
                readEntry(entries.get(index), target, at - offsets[index]);
                at += target.position() - start;
            }
        }

        /** Reads at least one byte of the entry's header or content. */
        private void readEntry(ArchiveEntry entry, ByteBuffer target, long offset) throws IOException {
            byte[] header = entry.header();
            if (offset < header.length) {
                target.put(header, (int) offset, (int) Math.min(target.remaining(), header.length - offset));
                return;
            }
            long position = offset - header.length;
            ByteBuffer part =
                    target.slice(target.position(), (int) Math.min(target.remaining(), entry.length() - position));
            String path = directory + "/" + entry.name();
            if (file == null || !path.equals(openPath)) {
                close();
                file = tree.open(path);
                openPath = path;
            }
            if (file.read(part, position) <= 0) {
                throw new IOException(tree.describe(path) + " has shrunk while it was copied");
            }
            target.position(target.position() + part.position());
        }

        @Override
        public void close() throws IOException {
            StorageFile open = file;
            file = null;
            if (open != null) {
                open.close();
            }
        }
    }
}
