// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.model.FoundingId;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One reading of a node's directory: an open snapshot, if there is one, and the consecutive chosen values after it. The
 * content stays available, whatever a running node does to its files.
 */
final class BackupContent implements Closeable {
    private final Storage storage;
    private final @Nullable SnapshotSource snapshot;
    private final @Nullable SurvivingLog plainLog;
    private final LogSpool spool;
    private final long lastSlotMax;
    private final SourceFailures failures;
    private final FailureScan failureScan = new FailureScan();
    private final List<String> damage = new ArrayList<>();
    private @Nullable SurvivingLog log;
    private long newestSnapshotSlot;

    /**
     * Takes ownership of the snapshot and the spool. Reads no slot after the given one.
     *
     * @param plainLog for a {@link PlainLog}, the reading for which the snapshot was selected; otherwise null
     */
    BackupContent(
            Storage storage,
            @Nullable SnapshotSource snapshot,
            @Nullable SurvivingLog plainLog,
            LogSpool spool,
            long lastSlotMax,
            SourceFailures failures) {
        this.failures = failures;
        this.lastSlotMax = lastSlotMax;
        this.storage = storage;
        this.snapshot = snapshot;
        this.plainLog = plainLog;
        this.spool = spool;
    }

    /** @param newestSnapshotSlot the slot of the newest snapshot file, even if that is damaged */
    void readLog(long newestSnapshotSlot) throws IOException {
        this.newestSnapshotSlot = newestSnapshotSlot;
        try {
            log = plainLog != null ? plainLog : new SurvivingLog(storage, bytes -> {});
        } catch (IOException unreadable) {
            damage.add(IoFailures.describe(unreadable));
            return;
        }
        addChosenValues(log);
        damage.addAll(log.damage());
        Optional.ofNullable(lostEntries()).ifPresent(damage::add);
    }

    /** Describes the retained entries of a plain log that precede the snapshot. Returns null if there are none. */
    @Nullable
    String lostEntries() {
        return plainLog != null && snapshotSlot() > plainLog.floor()
                ? PlainLog.describeLoss(plainLog, snapshotSlot())
                : null;
    }

    private void addChosenValues(SurvivingLog source) throws IOException {
        List<Proposal> page = source.chosenFrom(lastSlot() + 1);
        while (!page.isEmpty() && lastSlot() < lastSlotMax) {
            for (Proposal chosen : page.subList(0, (int) Math.min(page.size(), lastSlotMax - lastSlot()))) {
                add(chosen);
            }
            page = source.chosenFrom(lastSlot() + 1);
        }
    }

    private void add(Proposal entry) throws IOException {
        Proposal annotated = failures.annotate(entry);
        failureScan.onEntry(annotated);
        spool.add(annotated.value());
    }

    FailureScan failureScan() {
        return failureScan;
    }

    /** Adds the last votes of a stopped node that has always been the only voter. Its own vote is a quorum. */
    void addVotesOfOnlyVoter(InspectedJournal.Owner owner) throws IOException {
        if (log == null || !hasAlwaysVotedAlone(owner)) {
            return;
        }
        Proposal vote = log.voteIn(lastSlot() + 1);
        while (vote != null) {
            add(vote);
            addChosenValues(log);
            vote = log.voteIn(lastSlot() + 1);
        }
    }

    static boolean hasAlwaysVotedAlone(InspectedJournal.Owner owner) {
        Founding founding = owner.founding();
        return founding != null
                && owner.history() == null
                && founding.membership().voters().equals(List.of(owner.member()));
    }

    /** Returns the last slot of the content, or 0 if it is empty. */
    long lastSlot() {
        return spool.lastSlot();
    }

    /** Returns the highest slot that the node is known to have stored. */
    long highestSlot() {
        return Math.max(newestSnapshotSlot, log == null ? 0 : log.highestSlot());
    }

    /** Returns whether the next slot holds a vote that the node did not know as chosen. */
    boolean endsAtVote() {
        return newestSnapshotSlot <= lastSlot() && log != null && log.voteIn(lastSlot() + 1) != null;
    }

    /** Returns whether damage hides the end of the log. */
    boolean isEndUnknown() {
        return log != null && log.isEndUnknown();
    }

    boolean isLogReadable() {
        return log != null;
    }

    /** Describes the damage in the log. The writes of a running node can look like damage. */
    List<String> damage() {
        return List.copyOf(damage);
    }

    /** Returns the snapshot's slot, or 0 if there is no snapshot. */
    long snapshotSlot() {
        return snapshot == null ? 0 : snapshot.meta().slot();
    }

    long snapshotBytes() {
        return snapshot == null ? 0 : snapshot.bytes();
    }

    /** Returns the number of bytes that {@link #writeTo} reports as progress. */
    long bytes() {
        return snapshotBytes() + spool.bytes();
    }

    /** Returns a remark on the snapshot's age, or an empty string if that is unknown. */
    String describeAge(long epochMillis) throws IOException {
        FileStatus status = snapshot == null ? null : storage.status(SnapshotSource.fileOf(snapshotSlot()));
        if (status == null || status.modified() == null) {
            return "";
        }
        long seconds = Math.max(0, epochMillis - status.modified().toMillis()) / 1_000;
        return " (the snapshot of slot " + snapshotSlot() + " is " + seconds + " s old)";
    }

    /** Returns the header of the backup. With log entries, it has the form of a restored snapshot. */
    SnapshotMeta headerFor(InspectedJournal.Owner owner, long epochMillis) throws IOException {
        Founding founding = BackupWriter.requireFounding(owner, storage);
        SnapshotMeta state = snapshot == null
                ? new SnapshotMeta(
                        founding.id(), founding.membership(), lastSlot(), 0, 0, null, null, 0, 0, FoundingId.NONE)
                : snapshot.meta();
        BackupWriter.requireSameCluster(state, founding, storage);
        return new SnapshotMeta(
                state.founding(),
                state.membership(),
                lastSlot(),
                state.agreedTimeMillis(),
                plainLog == null ? state.chain() : SnapshotMeta.PLAIN_LOG_CHAIN,
                state.pending(),
                owner.cluster(),
                state.stateSlot(),
                epochMillis,
                state.storeFounding());
    }

    /** Verifies the snapshot. The log's values were verified when they were read. */
    void verify(LongConsumer progress) throws IOException {
        if (snapshot != null) {
            snapshot.verify(progress);
        }
    }

    /** Writes the backup, and flushes the stream. Call it at most once. */
    SnapshotId writeTo(OutputStream out, String name, SnapshotMeta header, LongConsumer progress) throws IOException {
        SnapshotCopy copy = new SnapshotCopy(header, out, name);
        if (snapshot != null) {
            snapshot.copyTo(copy, progress);
        }
        spool.copyTo(copy, bytes -> progress.accept(snapshotBytes() + bytes));
        SnapshotId id = copy.finish();
        out.flush();
        return id;
    }

    @Override
    public void close() throws IOException {
        if (snapshot != null) {
            snapshot.close();
        }
        spool.close();
    }

    /** Returns whether the newest snapshot is below the floor, which is normal on a node with a store. */
    boolean isLogTrimmedAfterSnapshot() {
        return log != null && snapshot != null && newestSnapshotSlot == snapshotSlot() && log.floor() > snapshotSlot();
    }
}
