// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.storage.DirectoryTree;
import io.paxos.storage.StorageFile;
import io.paxos.storage.StorageIo;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Packs the files of a store into the state of a snapshot, and unpacks them. Internal: applications must not depend on
 * this class.
 *
 * <pre>
 *   (nameLength u16 | name in UTF-8 | length u64 | bytes) × entries
 * </pre>
 *
 * <p>The name of a directory ends with {@code /}, and precedes the names of its content.
 */
public final class StoreArchive {
    /** The subdirectory of a node's directory that holds its stores. */
    public static final String STORE_DIRECTORY = "store";

    /** The store that is in use, within {@link #STORE_DIRECTORY}. */
    public static final String CURRENT = "current";

    private static final int NAME_BYTES_MAX = 4_096;
    private static final int BUFFER_BYTES = 256 << 10;

    /** Bytes between two forces of an unpacked file. One force of much more would delay the journal. */
    private static final long FORCE_EVERY_BYTES = 16 << 20;

    private StoreArchive() {}

    /** Returns the total size of the files below the directory. */
    public static long bytesIn(DirectoryTree tree, String directory) throws IOException {
        long bytes = 0;
        for (String name : tree.list(directory)) {
            if (!name.endsWith("/")) {
                try (StorageFile file = tree.open(directory + "/" + name)) {
                    bytes += file.size();
                }
            }
        }
        return bytes;
    }

    /** Writes everything below the directory, which must not change meanwhile. */
    public static void pack(DirectoryTree tree, String directory, DataOutput out) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        for (String name : tree.list(directory)) {
            byte[] encoded = name.getBytes(UTF_8);
            requireValid(name, encoded.length);
            out.writeShort(encoded.length);
            out.write(encoded);
            if (name.endsWith("/")) {
                out.writeLong(0);
            } else {
                packFile(tree, directory + "/" + name, buffer, out);
            }
        }
    }

    private static void packFile(DirectoryTree tree, String path, ByteBuffer buffer, DataOutput out)
            throws IOException {
        try (StorageFile file = tree.open(path)) {
            long length = file.size();
            out.writeLong(length);
            long position = 0;
            while (position < length) {
                int count = file.read(buffer.clear().limit((int) Math.min(BUFFER_BYTES, length - position)), position);
                if (count <= 0) {
                    throw new IOException(tree.describe(path) + " has shrunk while it was copied");
                }
                out.write(buffer.array(), buffer.arrayOffset(), count);
                position += count;
            }
        }
    }

    /**
     * Reads the input to its end, and creates its entries in an empty directory. They are durable afterwards.
     *
     * @throws IOException if the input is malformed, or names a path outside the directory
     */
    public static void unpack(DataInputStream in, DirectoryTree tree, String directory) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        List<String> directories = new ArrayList<>(List.of(directory));
        for (int high = in.read(); high >= 0; high = in.read()) {
            byte[] encoded = new byte[high << 8 | in.readUnsignedByte()];
            in.readFully(encoded);
            String name = new String(encoded, UTF_8);
            requireValid(name, encoded.length);
            long length = in.readLong();
            boolean isDirectory = name.endsWith("/");
            if (length < 0 || (isDirectory && length > 0)) {
                throw new IOException("store archive: the length " + length + " of an entry is out of range");
            }
            String path = directory + "/" + name.substring(0, name.length() - (isDirectory ? 1 : 0));
            if (isDirectory) {
                tree.createDirectory(path);
                directories.add(path);
            } else {
                unpackFile(in, length, tree.create(path), buffer);
            }
        }
        for (String each : directories) {
            tree.force(each);
        }
    }

    private static void unpackFile(DataInput in, long length, StorageFile file, ByteBuffer buffer) throws IOException {
        try (file) {
            for (long position = 0; position < length; position += BUFFER_BYTES) {
                if (position > 0 && position % FORCE_EVERY_BYTES == 0) {
                    file.force();
                }
                buffer.clear().limit((int) Math.min(BUFFER_BYTES, length - position));
                in.readFully(buffer.array(), buffer.arrayOffset(), buffer.limit());
                StorageIo.writeFully(file, buffer, position);
            }
            file.force();
        }
    }

    /** Refuses names that leave the directory on any operating system, or that lose characters in UTF-8. */
    private static void requireValid(String name, int bytes) throws IOException {
        String path = name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
        boolean isValid = bytes <= NAME_BYTES_MAX
                && path.chars().noneMatch(c -> c < ' ' || c == '\\' || c == ':' || c == 0xFFFD)
                && Stream.of(path.split("/", -1)).noneMatch(part -> part.chars().allMatch(c -> c == '.' || c == ' '));
        if (!isValid) {
            throw new IOException("store archive: '" + name.replaceAll("\\p{Cntrl}", "?")
                    + "' is no portable relative name; use letters, digits, '-', '_' and '.'");
        }
    }
}
