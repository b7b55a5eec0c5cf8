// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.storage.DirectoryTree;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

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

    /** A complete store that replaces {@link #CURRENT}, at the next start at the latest. */
    public static final String NEXT = "next";

    private static final int BUFFER_BYTES = 256 << 10;

    /** Bytes between two forces of an unpacked file. One force of much more would delay the journal. */
    private static final long FORCE_EVERY_BYTES = 16 << 20;

    /** A copy leaves this much of the disk free, or the size of the store if that is less. */
    private static final long FREE_BYTES_MIN = 1L << 30;

    private StoreArchive() {}

    /** Returns the directory of the store that a stopped node would use at its next start. It need not exist. */
    public static String newestIn(DirectoryTree stores) throws IOException {
        return stores.exists(NEXT) ? NEXT : CURRENT;
    }

    /** Returns the free space that a copy of this size needs. */
    public static long withReserve(long bytes) {
        return bytes + Math.min(bytes, FREE_BYTES_MIN);
    }

    /** Returns the total size of the files below the directory. */
    public static long bytesIn(DirectoryTree tree, String directory) throws IOException {
        return ArchiveView.of(tree, directory).entries().stream()
                .mapToLong(ArchiveEntry::length)
                .sum();
    }

    /** Writes everything below the directory, which must not change meanwhile. */
    public static void pack(DirectoryTree tree, String directory, DataOutput out) throws IOException {
        ArchiveView archive = ArchiveView.of(tree, directory);
        archive.copyTo(out::write, archive.bytes());
    }

    /**
     * Reads the input to its end, and creates its entries in an empty directory. They are durable afterwards.
     *
     * @throws IOException if the input is malformed, or names a path outside the directory
     */
    public static void unpack(DataInputStream in, DirectoryTree tree, String directory) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long unforcedBytes = 0;
        try (ArchiveUnpacker unpacker = new ArchiveUnpacker(tree, directory)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                unpacker.write(ByteBuffer.wrap(buffer, 0, count));
                unforcedBytes += count;
                if (unforcedBytes >= FORCE_EVERY_BYTES) {
                    unforcedBytes = 0;
                    unpacker.force();
                }
            }
            unpacker.finish();
        }
    }
}
