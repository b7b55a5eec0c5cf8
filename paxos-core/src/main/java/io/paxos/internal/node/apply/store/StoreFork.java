// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The files of a forked store, on their way from the parent's directory into the child's.
 *
 * <pre>
 *   parent:  forking ── complete ──▶ fork-VERSION ── released, or a restart ──▶ unforked ──▶ deleted
 *   child:                               └──▶ arriving ── forced ──▶ forked ── the first start ──▶ next
 * </pre>
 *
 * <p>The store still has the parent's metadata. So the child's base arrives first, in the file {@code birth/base}:
 *
 * <pre>
 *   slot u64 | agreedTimeMillis u64 | tables | crc32c u32
 * </pre>
 */
public record StoreFork(DirectoryTree tree, String name, StoreBase base) implements Fork.Content {

    static final String FORKED = "forked";

    private static final String FORKING = "forking";
    private static final String PREFIX = "fork-";
    private static final String UNFORKED = "unforked";
    private static final String ARRIVING = "arriving";
    private static final String BIRTH = "birth";
    private static final String BASE_FILE = BIRTH + "/base";
    private static final int HEADER_BYTES = 2 * Long.BYTES;

    /** Forks the parent's last commit. Runs on the applying thread. */
    public static StoreFork create(DiskApplication application, long version, StoreBase base) throws IOException {
        DirectoryTree tree = application.tree();
        tree.delete(FORKING);
        tree.createDirectory(FORKING);
        try {
            application.fork(FORKING);
            tree.rename(FORKING, PREFIX + version);
        } finally {
            tree.delete(FORKING);
        }
        return new StoreFork(tree, PREFIX + version, base);
    }

    @Override
    public void writeTo(Founding founding, Storage directory, DirectoryTree stores) throws IOException {
        try {
            stores.createDirectory(BIRTH);
            writeBase(stores);
            stores.delete(ARRIVING);
            tree.moveTo(name, stores, ARRIVING);
            forceAll(stores);
            stores.rename(ARRIVING, FORKED);
            stores.force(DirectoryTree.ROOT);
        } finally {
            release();
        }
    }

    private void writeBase(DirectoryTree stores) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(HEADER_BYTES + base.tables().length + Integer.BYTES);
        content.putLong(base.slot()).putLong(base.agreedTimeMillis()).put(base.tables());
        content.putInt(Crc32c.of(content, 0, content.position()));
        try (StorageFile file = stores.openToWrite(BASE_FILE)) {
            StorageIo.writeFully(file, content.flip(), 0);
            file.force();
        }
        stores.force(BIRTH);
        stores.force(DirectoryTree.ROOT);
    }

    private static void forceAll(DirectoryTree stores) throws IOException {
        for (String entry : stores.list(ARRIVING)) {
            if (entry.endsWith("/")) {
                stores.force(ARRIVING + "/" + entry);
            } else {
                try (StorageFile file = stores.openToWrite(ARRIVING + "/" + entry)) {
                    file.force();
                }
            }
        }
        stores.force(ARRIVING);
    }

    @Override
    public void release() {
        try {
            discard(tree, name);
        } catch (IOException ignored) {
            // The parent's next start deletes the files.
        }
    }

    /** Renames the fork first. Otherwise the host could move a partly deleted one into the child. */
    private static void discard(DirectoryTree tree, String fork) throws IOException {
        if (tree.exists(fork)) {
            tree.delete(UNFORKED);
            tree.rename(fork, UNFORKED);
            tree.delete(UNFORKED);
        }
    }

    /** Deletes what an interrupted fork has left. Call it at a start, before the store opens. */
    static void deleteLeftovers(DirectoryTree tree) throws IOException {
        for (String directory : tree.directories()) {
            if (directory.startsWith(PREFIX)) {
                discard(tree, directory);
            } else if (List.of(FORKING, UNFORKED, ARRIVING).contains(directory)
                    || (directory.equals(BIRTH) && !tree.exists(FORKED))) {
                tree.delete(directory);
            }
        }
    }

    /** Returns the slot of the durable fork in a child's directory, or 0. */
    public static long slotIn(DirectoryTree stores) throws IOException {
        if (!stores.exists(FORKED)) {
            return 0;
        }
        stores.force(DirectoryTree.ROOT); // The last process may have died between the rename and its force.
        return readBase(stores, 1).slot();
    }

    /** Returns the base with which the child begins. */
    static StoreBase readBase(DirectoryTree stores, long nextBatch) throws IOException {
        try (StorageFile file = stores.open(BASE_FILE)) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            StorageIo.readFully(file, BASE_FILE, content, 0);
            int end = content.capacity() - Integer.BYTES;
            if (end < HEADER_BYTES || content.getInt(end) != Crc32c.of(content, 0, end)) {
                throw new IOException(stores.describe(BASE_FILE) + " is damaged");
            }
            byte[] tables = new byte[end - HEADER_BYTES];
            content.get(HEADER_BYTES, tables);
            return new StoreBase(content.getLong(0), content.getLong(Long.BYTES), tables, nextBatch);
        }
    }
}
