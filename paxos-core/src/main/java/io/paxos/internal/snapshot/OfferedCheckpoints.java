// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.IoFailures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The checkpoints of a store that other members can fetch. They are sent as they are, so the node writes no copy.
 * Internal: applications must not depend on this class.
 *
 * <p>A checkpoint is not durable, and startup deletes it. Any thread may call {@link #tryRead}. The other methods
 * allow one thread at a time.
 */
public final class OfferedCheckpoints {

    private static final Logger LOG = Loggers.of(OfferedCheckpoints.class);
    private static final String PREFIX = "checkpoint-";

    private final DirectoryTree tree;
    private final ConcurrentSkipListMap<Long, CheckpointSnapshot> offered = new ConcurrentSkipListMap<>();

    /** The slots of withdrawn checkpoints whose files another program had open. */
    private final Set<Long> undeleted = new TreeSet<>();

    private SnapshotId held = SnapshotId.NONE;

    /** @param tree the directory of the node's stores */
    public OfferedCheckpoints(DirectoryTree tree) {
        this.tree = tree;
    }

    /** Returns whether a directory next to the store holds an offered checkpoint. */
    public static boolean isCheckpoint(String directory) {
        return directory.startsWith(PREFIX);
    }

    /**
     * Renames a checkpoint, computes its checksums and offers it. No checkpoint of that slot may be on offer.
     *
     * @param meta the header of the snapshot that members receive
     */
    public SnapshotId offer(String checkpoint, SnapshotMeta meta, WriteThrottle throttle) throws IOException {
        String directory = PREFIX + meta.slot();
        tree.delete(directory); // an earlier deletion may have failed
        undeleted.remove(meta.slot());
        tree.rename(checkpoint, directory);
        try {
            CheckpointSnapshot snapshot = new CheckpointSnapshot(tree, directory, meta, throttle);
            offered.put(meta.slot(), snapshot);
            return snapshot.id();
        } finally {
            if (!offered.containsKey(meta.slot())) {
                delete(meta.slot());
            }
        }
    }

    /**
     * Returns the newest checkpoint if it reaches the slot and is intact, or else {@link SnapshotId#NONE}. Deletes a
     * damaged one.
     */
    public SnapshotId findIntact(long slotMin, WriteThrottle throttle) {
        Map.Entry<Long, CheckpointSnapshot> newest = offered.lastEntry();
        if (newest == null || newest.getKey() < slotMin) {
            return SnapshotId.NONE;
        }
        if (newest.getValue().isIntact(throttle)) {
            return newest.getValue().id();
        }
        LOG.warn("{} has changed or is unreadable, and is deleted", tree.describe(PREFIX + newest.getKey()));
        delete(newest.getKey());
        return SnapshotId.NONE;
    }

    /**
     * Fills the buffer like {@link SnapshotStore#readBytes}, but keeps its position. Returns false if the snapshot is
     * not on offer.
     */
    public boolean tryRead(SnapshotId id, long offset, ByteBuffer target) throws IOException {
        CheckpointSnapshot snapshot = find(id);
        try {
            if (snapshot != null) {
                snapshot.readBytes(offset, target.slice());
            }
            return snapshot != null;
        } catch (IOException failed) {
            if (find(id) == null) {
                return false; // another thread has deleted it meanwhile
            }
            throw failed;
        }
    }

    private @Nullable CheckpointSnapshot find(SnapshotId id) {
        CheckpointSnapshot snapshot = offered.get(id.slot());
        return snapshot != null && snapshot.id().equals(id) ? snapshot : null;
    }

    /** Protects a checkpoint that a member fetches, and all later ones, in place of those of the previous call. */
    public void hold(SnapshotId id) {
        held = id;
    }

    /** Deletes the checkpoints that are not protected. */
    public void deleteUnheld() {
        List.copyOf(undeleted).forEach(this::delete);
        long firstHeldSlot = held.isNone() ? Long.MAX_VALUE : held.slot();
        List.copyOf(offered.headMap(firstHeldSlot).keySet()).forEach(this::delete);
    }

    /** After a failure, the next start deletes the directory. */
    private void delete(long slot) {
        offered.remove(slot);
        undeleted.remove(slot);
        try {
            if (!tree.tryDelete(PREFIX + slot)) {
                undeleted.add(slot);
            }
        } catch (IOException failed) {
            LOG.warn("{} cannot be deleted: {}", tree.describe(PREFIX + slot), IoFailures.describe(failed));
        }
    }
}
