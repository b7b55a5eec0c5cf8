// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.driver.JournalRead;
import io.paxos.journal.Journal;
import io.paxos.journal.JournalSpace;
import io.paxos.journal.UnknownSlotsException;
import io.paxos.model.DurableRecord;
import io.paxos.model.Proposal;
import io.paxos.simulation.trace.TraceEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the thread that writes the journal (write-ahead log) of one process. Each append takes all queued records,
 * and writes and forces (fsyncs) them after a delay. If the process crashes during the delay, only a random part of the
 * append is executed.
 */
final class SimulatedJournalWriter {

    private static final int APPEND_DISK_CALLS_MAX = 6;

    private record Write(long sequence, List<DurableRecord> records) {}

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final Journal journal;
    private final List<Write> writes = new ArrayList<>();
    private @Nullable List<Write> batchInProgress;
    private long finishedAppends;
    private boolean reportedLowSpace;
    private boolean spaceCheckScheduled;

    /** Whether the first queued write is waiting for disk space. */
    private boolean isDeferred;

    SimulatedJournalWriter(SimulatedProcess process, SimulatedNode node, SimulatedCluster cluster, Journal journal) {
        this.process = process;
        this.node = node;
        this.cluster = cluster;
        this.journal = journal;
    }

    void add(long sequence, List<DurableRecord> records) {
        writes.add(new Write(sequence, records));
    }

    /** Begins the next append, if records are waiting and none is in progress. */
    void beginAppend() {
        if (batchInProgress == null
                && !writes.isEmpty()
                && !(isDeferred && journal.space().isShort())) {
            List<Write> batch = List.copyOf(writes);
            writes.clear();
            batchInProgress = batch;
            cluster.scheduler().after(node.forceMicros(), () -> finishAppend(batch));
        }
    }

    private void finishAppend(List<Write> batch) {
        if (process.isDead()) {
            return;
        }
        List<DurableRecord> records = recordsOf(batch);
        if (records.stream().anyMatch(DurableRecord.Trimmed.class::isInstance)) {
            node.beginStep(CrashPoint.Step.TRIM);
        }
        int count;
        try {
            count = journal.tryAppend(records);
        } catch (IOException | RuntimeException failed) {
            batchInProgress = null;
            if (!node.endStepAndMaybeCrash()) {
                process.fail(
                        "the journal failed: " + failed.getMessage(),
                        node.disk().hasFailed());
            }
            return;
        }
        batchInProgress = null;
        if (node.endStepAndMaybeCrash()) {
            return;
        }
        isDeferred = count < records.size();
        List<DurableRecord> forced = isDeferred ? List.copyOf(records.subList(0, count)) : records;
        recordDurableProgress(forced);
        if (count > 0) {
            cluster.recorder().record(new TraceEvent.Forced(cluster.nowMicros(), node.member(), forced));
        }
        long sequence = batch.get(batch.size() - 1).sequence;
        if (isDeferred) {
            writes.add(0, new Write(sequence, List.copyOf(records.subList(count, records.size()))));
            reportSpace();
        } else {
            process.enqueue(driver -> driver.onForced(sequence));
            prepare();
        }

        finishedAppends++;
        long appendNumber = finishedAppends;
        cluster.scheduler().after(1_000 * Journal.IDLE_MARK_MILLIS, () -> markIdle(appendNumber));
        beginAppend();
    }

    private void prepare() {
        journal.prepare();
        if (isDeferred && !journal.space().isShort()) {
            beginAppend();
        } else {
            reportSpace();
        }
    }

    private void reportSpace() {
        JournalSpace space = journal.space();
        if (space.isShort() != reportedLowSpace) {
            reportedLowSpace = space.isShort();
            process.enqueue(driver -> driver.onJournalSpace(!space.isShort(), space.detail()));
        }
        if (space.isShort() && !spaceCheckScheduled) {
            spaceCheckScheduled = true;
            cluster.scheduler().after(1_000 * Journal.SPACE_RETRY_MILLIS, this::checkSpace);
        }
    }

    private void checkSpace() {
        spaceCheckScheduled = false;
        if (process.isDead()) {
            return;
        }
        try {
            journal.checkOwnership(); // also throws if a postponed trim of the log failed
            prepare();
        } catch (IOException failed) {
            process.fail(
                    "the journal failed: " + failed.getMessage(), node.disk().hasFailed());
        }
    }

    private void markIdle(long appendNumber) {
        if (process.isDead() || batchInProgress != null || finishedAppends != appendNumber) {
            return;
        }
        try {
            journal.markIdle();
        } catch (IOException | RuntimeException failed) {
            process.fail(
                    "the journal failed: " + failed.getMessage(), node.disk().hasFailed());
        }
    }

    private void recordDurableProgress(List<DurableRecord> records) {
        for (DurableRecord record : records) {
            if (record instanceof DurableRecord.KnownChosen mark) {
                node.recordKnownChosen(mark.slot());
            } else if (record instanceof DurableRecord.Trimmed trim) {
                node.recordKnownChosen(trim.floor());
            } else if (record instanceof DurableRecord.FoundingActivated) {
                node.recordJoin();
            }
        }
        if (!node.hasVoted() && records.stream().anyMatch(DurableRecord.Accepted.class::isInstance)) {
            node.recordVote();
        }
    }

    private static List<DurableRecord> recordsOf(List<Write> batch) {
        if (batch.size() == 1) {
            return batch.get(0).records;
        }
        List<DurableRecord> records = new ArrayList<>();
        for (Write write : batch) {
            records.addAll(write.records);
        }
        return records;
    }

    /** Reads a range of chosen (committed) values at once, and passes them to the driver. */
    void read(JournalRead read) {
        if (process.isDead()) {
            return;
        }
        try {
            List<Proposal> page = journal.readChosen(read.slots(), read.bytesMax());
            process.enqueue(driver -> driver.onChosenRead(read, page));
        } catch (UnknownSlotsException unknown) {
            process.enqueue(driver -> driver.onChosenLost(read, unknown.slots()));
        } catch (IOException failed) {
            process.fail(
                    "the journal cannot be read: " + failed.getMessage(),
                    node.isDamaged() || node.disk().hasFailed());
        }
    }

    /** Performs a random part of the current append, as a killed process would. */
    void die() {
        List<Write> batch = batchInProgress;
        if (batch == null) {
            return;
        }
        node.disk().losePowerAtCall(1 + node.random().nextInt(APPEND_DISK_CALLS_MAX));
        try {
            journal.append(recordsOf(batch));
        } catch (IOException powerCut) {
            // The power cut scheduled above interrupted the append, as intended.
        }
    }
}
