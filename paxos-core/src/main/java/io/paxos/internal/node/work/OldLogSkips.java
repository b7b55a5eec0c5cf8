// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.StateRebuild;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.node.failure.SkipNote;
import io.paxos.internal.node.failure.SkipPermit;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;

/**
 * The way past a failed command in the old log of a restored cluster.
 *
 * <p>At its first start, the restored node is the only member, and has served no request. So it decides a skip alone.
 * It writes the skip into its snapshot, from which later starts, new members and backups learn it. Any later start must
 * not do that, because the cluster has used the state with that command.
 */
record OldLogSkips(
        StateKeeper keeper, LogApplier log, DurableState recovered, FailurePolicy policy, SnapshotTasks.Owner owner) {
    /** Skips the call that has failed the restore, and prepares the next attempt. Throws if that is not permitted. */
    void skipOrThrow(SnapshotId snapshot, IOException failure) throws IOException {
        if (!(failure.getCause() instanceof ApplyFailedException thrown)
                || thrown.getCause() instanceof OutOfMemoryError) {
            throw failure;
        }
        FailedCall call = thrown.call();
        if (call == null || !isFirstStart()) {
            throw failure;
        }
        Skip skip = call.skip();
        long slot = skip.position().slot();
        Storage directory = keeper.files().directory();
        if (!SkipPermit.covers(slot, policy.isAutomatic(thrown.failureCause()), directory)) {
            throw new IOException(
                    failure.getMessage() + ". Start a corrected build, or skip each old command that throws, although"
                            + " it may have been acknowledged. For that, restore again with --skip-failed-commands, or"
                            + " create the empty file " + SkipPermit.FORCE_FILE + " in " + directory
                            + " and start again",
                    failure.getCause());
        }
        if (!log.skips().add(skip)) { // Another attempt would fail alike.
            throw failure;
        }
        owner.onOldCommandSkipped(skip);
        SnapshotStore snapshots = keeper.files().snapshots().store();
        var note = new SkipNote(SkipNote.Kind.SKIPPED, skip);
        snapshots.replaceLogEntry(snapshot.slot(), slot, batch -> SkipNote.addTo(batch, List.of(note)));
        new StateRebuild(log).abandonState(null);
        if (!keeper.resetAfterFailedRestore(snapshot)) {
            throw new IOException("the old command at position " + skip.position() + " is skipped now. Start the node"
                    + " again, because its state machine has no snapshots, and cannot return to its first state");
        }
    }

    /** Follows the successful restore. */
    void finish() throws IOException {
        if (recovered.floor() > 0) {
            SkipPermit.delete(keeper.files().directory());
        }
    }

    private boolean isFirstStart() {
        Founding founding = recovered.founding();
        return founding != null
                && founding.membership().voters().equals(List.of(recovered.self()))
                && recovered.promised().isNone();
    }
}
