// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.snapshot.DamagedSnapshot;
import io.paxos.internal.snapshot.NewestSnapshot;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.util.List;

/**
 * Selects the state to restore at startup: the newest intact snapshot that covers all slots trimmed from the log. If a
 * snapshot is damaged, the node uses an older one and replays more log. If no snapshot qualifies, the node fetches the
 * state from another member. It never replaces a lost state with an empty one.
 *
 * @param snapshot the snapshot to restore, or {@link SnapshotId#NONE} for a fresh state machine
 * @param isLost whether no local snapshot covers all trimmed slots
 * @param damaged the snapshots that were skipped as damaged
 * @param partial a partly received snapshot, or {@link SnapshotId#NONE}
 */
public record StartupState(SnapshotId snapshot, boolean isLost, List<DamagedSnapshot> damaged, SnapshotId partial) {

    public StartupState {
        damaged = List.copyOf(damaged);
    }

    /**
     * Checks the directory's snapshots, newest first, until it finds an intact one.
     *
     * @throws SnapshotException if the directory cannot be read
     */
    public static StartupState find(SnapshotStore store, DurableState remembered) throws SnapshotException {
        NewestSnapshot newest = store.newest();
        SnapshotId good = newest.id() == null ? SnapshotId.NONE : newest.id();
        boolean isLost = good.slot() < remembered.floor();
        SnapshotId partial = store.partial();
        return new StartupState(
                isLost ? SnapshotId.NONE : good, isLost, newest.damaged(), partial == null ? SnapshotId.NONE : partial);
    }

    /**
     * Selects the snapshot that a node with a store installs. Reads no snapshot that is too old for that.
     *
     * @param slotMin the lowest slot that is worth an installation
     */
    public static StartupState findForStore(SnapshotStore store, long slotMin) throws SnapshotException {
        NewestSnapshot newest = store.kept().stream().anyMatch(id -> id.slot() >= slotMin)
                ? store.newest()
                : new NewestSnapshot(null, List.of());
        SnapshotId intact = newest.id();
        SnapshotId partial = store.partial();
        return new StartupState(
                intact != null && intact.slot() >= slotMin ? intact : SnapshotId.NONE,
                false,
                newest.damaged(),
                partial == null ? SnapshotId.NONE : partial);
    }

    /**
     * Restores the state machine from the selected snapshot.
     *
     * @throws IOException if the snapshot has become unreadable, or the state machine rejects it
     */
    public RestorePoint restore(LogApplier logApplier, SnapshotFiles files, DurableState remembered)
            throws IOException {
        if (snapshot.isNone()) {
            return RestorePoint.NOTHING;
        }
        Founding founding = remembered.founding();
        FoundingId id = founding == null ? FoundingId.NONE : founding.id();
        return files.restore(snapshot, id, logApplier).restored();
    }
}
