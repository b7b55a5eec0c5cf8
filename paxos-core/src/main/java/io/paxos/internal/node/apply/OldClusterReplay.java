// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.apply.store.StoreBase;
import io.paxos.internal.node.failure.MissedSkipException;
import io.paxos.internal.snapshot.OldLogFilter;
import io.paxos.internal.snapshot.RestoreMark;
import io.paxos.internal.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Loads the first snapshot of a cluster that was restored from another cluster's data. That snapshot holds the old
 * cluster's state and log. The log is applied at its old positions, without its members. Used only by the applying
 * thread.
 */
public record OldClusterReplay(LogApplier log, SnapshotReader reader) {

    /** The {@link LogRules} refuse the old state, because it lacks keys that the new log must serve. */
    public static final class MissingKeysException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        public MissingKeysException(String message) {
            super(message);
        }
    }

    /** Replaces a state in memory, and continues after the snapshot's slot. */
    InstallResult restore() throws IOException {
        log.snapshots().beginOldCluster(reader.sessions(), reader.meta().agreedTimeMillis());
        if (reader.meta().stateSlot() > 0) {
            log.application().restore(reader.state());
        }
        SnapshotFiles.requireFullyRead(reader.id(), reader.readToEnd());
        applyLog(0, old -> {});
        log.snapshots().continueAfter(reader.id().slot(), reader.meta().chain());
        log.sessions().reportAll();
        return log.snapshots().installResult(reader.id(), false);
    }

    /** Loads the base of the old cluster's store, and replays all its results. */
    public void replayStore(StoreBase base, ResultBatches results) throws IOException {
        log.snapshots().beginOldCluster(base.tables(), base.agreedTimeMillis());
        results.passSkipsTo(log.skips());
        for (long slot = base.slot() + 1; slot <= results.storeSlot(); slot++) {
            log.replayUnreported(withoutMembers(results.read(slot).results()), slot, results.lastTape());
        }
    }

    /** Applies the old log after a slot. Its slot numbers have gaps if the old cluster was itself restored. */
    public void applyLog(long afterSlot, Consumer<Proposal> onApplied) throws IOException {
        ReplicatedTables tables = log.state().tables();
        try {
            reader.readLog(new OldLogFilter(afterSlot, old -> {
                RestoreMark mark = RestoreMark.decode(old.value());
                if (mark == null) {
                    log.replayUnreported(withoutMembers(old.value()), old.slot(), null);
                } else if (mark.kind() == RestoreMark.Kind.EXTEND_SESSIONS) {
                    tables.sessions.postponeExpiry(mark.time());
                } else {
                    tables.commitMicros = Math.min(tables.commitMicros, mark.time());
                }
                onApplied.accept(old);
            }));
        } catch (ApplyFailedException | MissingKeysException | MissedSkipException failed) {
            throw new IOException("the log of the old cluster cannot be applied: " + failed.getMessage(), failed);
        }
        tables.unconfirmedSkips.clear(); // The backup can end before the decision.
        if (log.applied() != reader.id().slot() - 1) { // That slot is for the restore's own command to the rules.
            log.rules().leaveOldCluster();
        }
    }

    private static Value withoutMembers(Value old) {
        return MembershipCommands.find(old) == null
                ? old
                : Batch.noOp(Batch.agreedTimeMillisOf(old)).encode();
    }
}
