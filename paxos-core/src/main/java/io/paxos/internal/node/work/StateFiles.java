// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.snapshot.DivergenceMarker;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The files of a node besides its journal and its store.
 *
 * @param isWithheld whether the node must answer nothing from its state until a comparison agrees
 */
record StateFiles(Storage directory, SnapshotFiles snapshots, LogFiles log, boolean isWithheld) {

    /**
     * Opens the directory, after it has discarded the snapshots of a diverged state.
     *
     * @param stores must hold no diverged store; null if there are none
     * @param floor the last slot that is trimmed from the journal
     * @param release the release of the state machine
     */
    static StateFiles open(
            Storage directory, @Nullable DirectoryTree stores, LogRetention retention, long floor, int release)
            throws IOException {
        DivergenceMarker.discardMarkedState(directory, stores);
        SnapshotStore snapshots = SnapshotStore.open(directory);
        var files = new StateFiles(
                directory,
                new SnapshotFiles(snapshots),
                new LogFiles(directory, retention),
                DivergenceMarker.demandsWithholding(directory, release));
        if (retention.isLogTheState()) {
            snapshots.pin(slot -> slot >= floor);
        } else {
            files.snapshots.keepStartOf(files.log.peekInterval());
        }
        return files;
    }
}
