// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.base.GroupSections;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.CommitTimeSection;
import io.paxos.internal.snapshot.LogGap;
import io.paxos.internal.snapshot.RestoreMark;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotSource;
import java.io.IOException;
import java.util.function.Consumer;

/** Finds the agreed time and the commit time at the end of the data that a restore copies. Either is 0 if unknown. */
final class OldTimes {
    private final Consumer<byte[]> tableCheck;
    private long agreedMillis;
    private long commitMicros;

    /** @param tableCheck see {@link RestoreWriter#checkTablesWith} */
    OldTimes(Consumer<byte[]> tableCheck) {
        this.tableCheck = tableCheck;
    }

    /** Reads the tables, and the log of a backup, which it also passes on. Call it before {@link #onLogEntry}. */
    void read(SnapshotSource snapshot, Consumer<Proposal> onEntry) throws IOException {
        read(snapshot, snapshot.meta().isRestored(), onEntry);
    }

    /** Like {@link #read(SnapshotSource, Consumer)}, without the log. */
    void readTables(SnapshotSource snapshot) throws IOException {
        read(snapshot, false, entry -> {});
    }

    private void read(SnapshotSource snapshot, boolean readsLog, Consumer<Proposal> onEntry) throws IOException {
        agreedMillis = snapshot.meta().agreedTimeMillis();
        SnapshotReader reader = snapshot.reader(bytes -> {});
        try {
            byte[] tables = reader.sessions();
            tableCheck.accept(tables);
            commitMicros = CommitTimeSection.read(GroupSections.skip(tables));
            if (readsLog) {
                var unusedBytes = reader.readToEnd();
                reader.readLog(onEntry.andThen(entry -> onLogEntry(entry.value())));
            }
        } catch (RuntimeException unknown) { // each codec has its own exception
            throw new IOException(
                    "the source is malformed, or a later release wrote it: " + unknown.getMessage(), unknown);
        }
    }

    void onLogEntry(Value value) {
        RestoreMark mark = RestoreMark.decode(value);
        if (mark != null && mark.kind() == RestoreMark.Kind.RESET_COMMIT_TIME) {
            commitMicros = Math.min(commitMicros, mark.time());
        } else if (mark == null && LogGap.decode(value) == null) {
            agreedMillis = Math.max(agreedMillis, Batch.agreedTimeMillisOf(value));
            commitMicros = CommitTimes.after(commitMicros, value);
        }
    }

    long agreedMillis() {
        return agreedMillis;
    }

    long commitMicros() {
        return commitMicros;
    }
}
