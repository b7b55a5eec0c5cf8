// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The directories in which a node receives another member's store. Internal: applications must not depend on this
 * class.
 *
 * <pre>
 *   incoming ── complete and durable ──▶ received ── installed or skipped ──▶ renamed or deleted
 * </pre>
 *
 * <p>The snapshot thread owns {@code incoming}, and the applying thread owns {@code received}. The driver begins no
 * transfer during an installation.
 */
public final class ReceivedStores {

    /** The directory of a store that waits for its installation. */
    public static final String RECEIVED = "received";

    static final String INCOMING = "incoming";

    private record Received(SnapshotId id, SnapshotMeta meta) {}

    private final DirectoryTree tree;
    private volatile @Nullable Received received;

    /** @param tree the directory of the node's stores */
    public ReceivedStores(DirectoryTree tree) {
        this.tree = tree;
    }

    DirectoryTree tree() {
        return tree;
    }

    /** Returns whether a snapshot can arrive as files. A restored one also holds a log. */
    static boolean canUnpack(SnapshotMeta meta) {
        return meta.isArchive() && !meta.isRestored();
    }

    /**
     * Returns whether only the log's volume has space for the snapshot. It must then arrive packed, so that it can
     * replace the old store after that is deleted.
     */
    boolean needsSpaceOf(Storage logDirectory, SnapshotId id) {
        try {
            long usableBytes = tree.usableBytes();
            // If the files cannot fit at all, the log's volume must do without a reserve.
            long neededBytes = usableBytes < id.bytes() ? id.bytes() : StoreArchive.withReserve(id.bytes());
            return usableBytes != Storage.UNKNOWN_BYTES
                    && usableBytes < neededBytes
                    && logDirectory.usableBytes() >= neededBytes;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Forces the deletion of an earlier transfer, so that a power loss cannot mix its files with the new ones. */
    void beginTransfer() throws IOException {
        tree.delete(INCOMING);
        tree.createDirectory(INCOMING);
        tree.force(DirectoryTree.ROOT);
    }

    void completeTransfer(SnapshotId id, SnapshotMeta meta) throws IOException {
        tree.delete(RECEIVED);
        tree.rename(INCOMING, RECEIVED);
        received = new Received(id, meta);
    }

    void deleteTransfer() throws IOException {
        tree.delete(INCOMING);
    }

    /**
     * Returns the header of a snapshot that has arrived as files, or null if it has not. The caller must then rename or
     * delete {@link #RECEIVED}.
     */
    public @Nullable SnapshotMeta take(SnapshotId id) {
        Received last = received;
        received = null;
        return last != null && last.id().equals(id) ? last.meta() : null;
    }
}
