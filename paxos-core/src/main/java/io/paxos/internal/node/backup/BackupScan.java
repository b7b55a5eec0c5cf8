// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.GroupSections;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.LogGap;
import io.paxos.internal.snapshot.RestoreMark;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.Storage;
import io.paxos.model.HashSlotRange;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds a group's hash slots, and its use of transactions or messages, in its tables and its log. */
public final class BackupScan {
    private @Nullable GroupRange range;
    private boolean usesExchange;

    /** Verifies and scans the backup. */
    static BackupScan verify(SnapshotSource backup, LongConsumer progress, Consumer<Proposal> onEntry)
            throws IOException {
        BackupScan found = new BackupScan();
        try {
            SnapshotReader reader = backup.reader(progress);
            byte[] tables = reader.sessions();
            found.range = GroupRange.ofTables(tables);
            found.usesExchange = GroupSections.hasExchange(tables);
            reader.readToEnd();
            reader.readLog(onEntry.andThen(entry -> found.onLogEntry(entry.value())));
        } catch (CorruptValueException unknown) {
            throw new IOException("the backup is malformed, or a later release wrote it: " + unknown.getMessage());
        }
        return found;
    }

    /** Scans a stopped replica's newest intact snapshot, and its log. Only a state machine can read a store. */
    public static boolean usesExchange(Storage replica) throws IOException {
        BackupScan found = new BackupScan();
        for (long slot : SnapshotSource.slotsIn(replica)) {
            try (SnapshotSource snapshot = SnapshotSource.open(replica, SnapshotSource.fileOf(slot))) {
                found = verify(snapshot, bytes -> {}, entry -> {});
                break;
            } catch (SnapshotException ignored) {
                // The restore reports the damage.
            }
        }
        SurvivingLog log = new SurvivingLog(replica, bytes -> {});
        long next = log.nextReadableAfter(log.floor());
        while (next > 0 && !found.usesExchange) {
            List<Proposal> page = log.chosenFrom(next);
            for (Proposal each :
                    page.isEmpty() ? Stream.ofNullable(log.voteIn(next)).toList() : page) {
                found.onLogEntry(each.value());
                next = each.slot();
            }
            next = log.nextReadableAfter(next);
        }
        return found.usesExchange;
    }

    /** Returns null if the group has never taken part in a split. */
    @Nullable
    HashSlotRange hashSlots() {
        return range == null ? null : range.owned();
    }

    boolean usesExchange() {
        return usesExchange;
    }

    /** The log may have skipped a step. It still counts, because the placement has decided it. */
    private void onLogEntry(Value value) {
        if (LogGap.decode(value) != null || RestoreMark.decode(value) != null) {
            return;
        }
        for (Command command : Batch.decode(value).commands()) {
            usesExchange |= command.kind() == Command.Kind.TRANSACTION || command.kind() == Command.Kind.EXCHANGE;
            if (command.kind() == Command.Kind.RANGE_STEP) {
                GroupRange step = GroupRange.decode(command.payload());
                range = range == null || range.owned().encloses(step.owned()) ? step : range;
            }
        }
    }
}
