// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.health.CallTimer;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.journal.UnknownSlotsException;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.SnapshotTasks;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.slf4j.Logger;

/**
 * Runs the read thread, which reads the log and snapshots so that the {@link CoreLoop} never waits for a read. Reads of
 * the log overtake the waiting pieces of snapshots, also while a {@link DutyCycleThrottle} delays those.
 */
final class DiskReader implements SerialTask {

    private static final Logger LOG = Loggers.of(DiskReader.class);

    private final BatchQueue<ThrowingRunnable<IOException>> reads = new BatchQueue<>();
    private final JournalTasks journal;
    private final SnapshotTasks snapshots;
    private final StopSignal stop;
    private final TaskHealth health;

    // Only the read thread uses these fields.
    private final DutyCycleThrottle throttle;

    /** The driver bounds the number of pieces. */
    private final Queue<SnapshotReadRequest> pieces = new ArrayDeque<>();

    private long pauseEndNanos = System.nanoTime();

    /** The first unreadable slot that the last warning was about. */
    private long lastWarnedSlot;

    DiskReader(JournalTasks journal, SnapshotTasks snapshots, StopSignal stop, NodeInstruments instruments) {
        this.health = instruments.tasks();
        this.throttle = DutyCycleThrottle.forTransfers(instruments.volume(), System::nanoTime, stop);
        this.journal = journal;
        this.snapshots = snapshots;
        this.stop = stop;
    }

    void read(JournalRead read) {
        reads.put(() -> ShortageRetry.run(stop, () -> journal.read(read, this::warnAboutLoss)));
    }

    void serve(SnapshotReadRequest read) {
        reads.put(read.isUrgent() ? () -> snapshots.serve(read) : () -> pieces.add(read));
    }

    /** Wakes the read thread so that it can end. */
    void close() {
        reads.close();
    }

    @Override
    public BatchQueue<?> queue() {
        return reads;
    }

    @Override
    public long runOnce() throws IOException {
        for (ThrowingRunnable<IOException> read : reads.poll()) {
            run(read);
        }
        if (!pieces.isEmpty() && System.nanoTime() - pauseEndNanos >= 0) {
            throttle.beginStep();
            run(() -> snapshots.serve(pieces.remove()));
            pauseEndNanos = System.nanoTime() + throttle.endStep();
        }
        return pieces.isEmpty() ? UNTIL_WOKEN : Math.max(0, pauseEndNanos - System.nanoTime());
    }

    private void run(ThrowingRunnable<IOException> read) throws IOException {
        CallTimer.Calls calls = health.begin(MonitoredTask.FILE_READ);
        try {
            read.run();
        } finally {
            calls.end();
        }
    }

    private void warnAboutLoss(UnknownSlotsException unknown) {
        if (unknown.slots().first() != lastWarnedSlot) {
            lastWarnedSlot = unknown.slots().first(); // warn once, although the driver repeats the read
            LOG.warn("{}; they are fetched from another member", unknown.getMessage());
        }
    }

    /** Runs another short file operation on this thread. */
    void enqueue(ThrowingRunnable<IOException> task) {
        reads.put(task);
    }
}
