// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Creates the entries of a {@link StoreArchive} in a directory, while its bytes arrive. Not thread-safe. */
final class ArchiveUnpacker implements Closeable {

    private final DirectoryTree tree;
    private final String directory;
    private final List<ArchiveEntry> entries = new ArrayList<>();
    private final SortedSet<String> unforcedDirectories = new TreeSet<>();
    /** The part of the next entry's header that has arrived. */
    private final ByteBuffer header = ByteBuffer.allocate(Short.BYTES + 0xffff + Long.BYTES);

    /** Whether an earlier attempt may have created further entries. */
    private boolean overwrites;
    /** The last entry's file, while bytes are missing. */
    private @Nullable StorageFile file;

    private long filePosition;
    private long missingBytes;

    /** @param directory exists and is empty, unless {@link #resume} follows */
    ArchiveUnpacker(DirectoryTree tree, String directory) {
        this.tree = tree;
        this.directory = directory;
        unforcedDirectories.add(directory);
    }

    /**
     * Continues after an earlier attempt's {@link #force}.
     *
     * @param forced the {@link #entries} at that time; at least one
     * @param missing the number of bytes that the last of them lacked
     */
    void resume(List<ArchiveEntry> forced, long missing) throws IOException {
        overwrites = true;
        entries.addAll(forced);
        ArchiveEntry last = forced.get(forced.size() - 1);
        filePosition = last.length() - missing;
        missingBytes = missing;
        file = missing == 0 ? null : tree.openToWrite(pathOf(last));
    }

    /**
     * Stores the buffer's remaining bytes.
     *
     * @throws IOException if they are malformed, or name a path outside the directory
     */
    void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (file == null) {
                readHeader(bytes);
            } else {
                ByteBuffer content = take(bytes, missingBytes);
                StorageIo.writeFully(file, content, filePosition);
                filePosition += content.limit();
                missingBytes -= content.limit();
            }
            if (file != null && missingBytes == 0) {
                file.force();
                close();
            }
        }
    }

    private static ByteBuffer take(ByteBuffer bytes, long countMax) {
        ByteBuffer part = bytes.slice(bytes.position(), (int) Math.min(bytes.remaining(), countMax));
        bytes.position(bytes.position() + part.limit());
        return part;
    }

    private void readHeader(ByteBuffer bytes) throws IOException {
        int headerBytes = header.position() < Short.BYTES ? Short.BYTES : ArchiveEntry.headerBytesAt(header, 0);
        header.put(take(bytes, (long) headerBytes - header.position()));
        if (header.position() == headerBytes && headerBytes > Short.BYTES) {
            create(ArchiveEntry.decode(header.flip()));
            header.clear();
        }
    }

    private void create(ArchiveEntry entry) throws IOException {
        String path = pathOf(entry);
        entries.add(entry);
        unforcedDirectories.add(path.substring(0, path.lastIndexOf('/')));
        if (entry.isDirectory()) {
            tree.createDirectory(path);
            unforcedDirectories.add(path);
        } else {
            file = overwrites ? tree.openToWrite(path) : tree.create(path);
            filePosition = 0;
            missingBytes = entry.length();
        }
    }

    private String pathOf(ArchiveEntry entry) {
        return directory + "/" + entry.path();
    }

    /** Returns the entries whose headers have arrived. */
    List<ArchiveEntry> entries() {
        return Collections.unmodifiableList(entries);
    }

    boolean isInsideHeader() {
        return header.position() > 0;
    }

    /** Makes the stored entries and bytes durable. */
    void force() throws IOException {
        if (file != null) {
            file.force();
        }
        for (String each : unforcedDirectories) {
            tree.force(each);
        }
        unforcedDirectories.clear();
    }

    /** Checks that the last entry is complete, and makes all entries durable. */
    void finish() throws IOException {
        if (file != null || isInsideHeader()) {
            throw new EOFException("store archive: the last entry is cut short");
        }
        force();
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
