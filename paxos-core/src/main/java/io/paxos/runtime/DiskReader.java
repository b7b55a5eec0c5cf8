// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.SnapshotReadRequest;
import io.paxos.driver.JournalRead;
import io.paxos.journal.Journal;
import io.paxos.journal.UnknownSlotsException;
import io.paxos.model.Proposal;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the read thread, which reads the log and snapshots so that the {@link CoreLoop} never waits for a read. */
final class DiskReader {

    private static final Logger LOG = LoggerFactory.getLogger(DiskReader.class);

    private final BatchQueue<SnapshotWorker.Task> reads = new BatchQueue<>();
    private final Journal journal;
    private final SnapshotWorker snapshotWorker;
    private final CoreInbox inbox;
    private final StopSignal stop;

    /** The first unreadable slot that the last warning was about. Only the read thread uses it. */
    private long lastWarnedSlot;

    DiskReader(Journal journal, SnapshotWorker snapshotWorker, CoreInbox inbox, StopSignal stop) {
        this.journal = journal;
        this.snapshotWorker = snapshotWorker;
        this.inbox = inbox;
        this.stop = stop;
    }

    void read(JournalRead read) {
        reads.put(() -> ShortageRetry.run(stop, () -> answer(read)));
    }

    void serve(SnapshotReadRequest read) {
        reads.put(() -> snapshotWorker.serve(read));
    }

    /** Wakes the read thread so that it can end. */
    void close() {
        reads.close();
    }

    void run() throws IOException {
        List<SnapshotWorker.Task> batch = reads.takeAll();
        while (!batch.isEmpty() && !stop.isRequested()) {
            for (SnapshotWorker.Task read : batch) {
                read.run();
            }
            batch = reads.takeAll();
        }
    }

    private void answer(JournalRead read) throws IOException {
        try {
            List<Proposal> page = journal.readChosen(read.slots(), read.bytesMax());
            inbox.put(driver -> driver.onChosenRead(read, page));
        } catch (UnknownSlotsException unknown) {
            if (unknown.slots().first() != lastWarnedSlot) {
                lastWarnedSlot = unknown.slots().first(); // warn once, although the driver repeats the read
                LOG.warn("{}; they are fetched from another member", unknown.getMessage());
            }
            inbox.put(driver -> driver.onChosenLost(read, unknown.slots()));
        }
    }

    /** Runs another short file operation on this thread. */
    void enqueue(SnapshotWorker.Task task) {
        reads.put(task);
    }
}
