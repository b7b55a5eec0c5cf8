// SPDX-License-Identifier: Apache-2.0
package io.paxos.backup;

import io.paxos.model.Batch;
import io.paxos.model.Command;
import io.paxos.model.CorruptValueException;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Value;
import io.paxos.snapshot.LogGap;
import io.paxos.snapshot.SnapshotSource;
import io.paxos.split.GroupRange;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the hash slots that a group's backup holds, from its tables and the range steps in its log. */
final class BackupRange {

    private @Nullable GroupRange range;

    /** Verifies the backup. Returns null if its group has never taken part in a split. */
    static @Nullable HashSlotRange verify(SnapshotSource backup, LongConsumer progress) throws IOException {
        BackupRange found = new BackupRange();
        try {
            backup.scan(tables -> found.range = GroupRange.ofTables(tables), found::onLogEntry, progress);
        } catch (CorruptValueException unknown) {
            throw new IOException("the backup is malformed, or a later release wrote it: " + unknown.getMessage());
        }
        return found.range == null ? null : found.range.owned();
    }

    /** The log may have skipped a step. It still counts, because the placement has decided it. */
    private void onLogEntry(Value value) {
        if (LogGap.decode(value) != null) {
            return;
        }
        for (Command command : Batch.decode(value).commands()) {
            if (command.kind() == Command.Kind.RANGE_STEP) {
                GroupRange step = GroupRange.decode(command.payload());
                range = range == null || range.owned().encloses(step.owned()) ? step : range;
            }
        }
    }
}
