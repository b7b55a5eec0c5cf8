// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.journal.SlotTimes.Mark;
import io.paxos.internal.model.Membership;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup or a snapshot file as the source of a past state.
 *
 * <p>A node copies its store while it applies further slots. Only the state machine can read the slot of that copy. The
 * backup's log reaches that slot, so the first exact state of a store is at the end of the backup.
 *
 * @param firstLogSlot the first slot of the file's own log. If its cluster was restored, the old cluster's log counts
 *     as a part of the state
 */
public record PastBackup(Path file, SnapshotMeta header, long firstLogSlot, long logBytes) implements PastSource {

    /** Reads the header, and the whole file if it holds log. */
    public static PastBackup read(Path file) throws IOException {
        try (SnapshotSource backup = BackupFile.open(file)) {
            PastSources.requireStateMachine(backup.meta().chain() == SnapshotMeta.PLAIN_LOG_CHAIN, file);
            long logBytes = backup.meta().isRestored() ? backup.bytes() : 0;
            return new PastBackup(file, backup.meta(), PlainLog.firstEntrySlotOf(backup), logBytes);
        } catch (SnapshotException unusable) {
            throw BackupFile.explain(file, unusable);
        }
    }

    @Override
    public @Nullable ClusterId cluster() {
        return header.cluster();
    }

    @Override
    public FoundingId founding() {
        return header.founding();
    }

    @Override
    public Membership membership() {
        return header.membership();
    }

    @Override
    public List<Long> stateSlots() {
        if (!header.isArchive()) {
            return List.of(firstLogSlot - 1);
        }
        return header.cluster() != null || header.isRestored() ? List.of(header.slot()) : List.of();
    }

    @Override
    public SnapshotSource openState(long slot) throws IOException {
        SnapshotSource backup = BackupFile.open(file);
        boolean isSame = backup.meta().equals(header);
        if (!isSame) {
            backup.close();
        }
        checkIo(isSame, file + " was replaced during the restore; run it again");
        return backup;
    }

    @Override
    public List<Span> log() {
        return firstLogSlot <= header.slot() ? List.of(new Span(firstLogSlot, header.slot())) : List.of();
    }

    @Override
    public void copyLog(Span slots, LogTarget target, BackupObserver observer) throws IOException {
        try (SnapshotSource backup = openState(header.slot())) {
            backup.copyLog(slots.first(), slots.last(), target, bytes -> {});
        } catch (SnapshotException unusable) {
            throw BackupFile.explain(file, unusable);
        }
    }

    @Override
    public long lastSlot() {
        return header.slot();
    }

    @Override
    public long highestSlot() {
        return header.slot();
    }

    @Override
    public List<Mark> times() {
        long dateMillis = header.backupEpochMillis();
        return dateMillis == 0 ? List.of() : List.of(new Mark(header.slot(), dateMillis));
    }

    @Override
    public boolean hasStore() {
        return false;
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
