// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.journal.Journal;
import io.paxos.journal.JournalSpace;
import io.paxos.model.DurableRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Appends the writes of the {@linkplain CoreLoop core} to the journal in order, and reports them when they are
 * forced (fsync).
 *
 * <p>The journal thread commits all queued writes with one force. For small writes on a fast disk, the thread switches
 * cost more than the force. The thread that ran the core is then <i>borrowed</i>: it reserves the writes for itself,
 * and appends them after it has released the {@link CoreLock}.
 * <pre>
 * write ── caller may wait, small, disk fast, none earlier ──▶ reserved ──▶ appended by the caller
 *   └──── otherwise ──▶ queued ──▶ appended by the journal thread
 * append lacks a resource ──▶ deferred ── shortage ends ──▶ appended by the journal thread
 * </pre>
 *
 * <p>Every append needs the append lock. A borrowed thread takes it before it releases the core lock, so that no later
 * write can overtake the reserved ones.
 *
 * <p>When no further writes arrive, the journal thread adds an <i>idle mark</i>: a record that proves that the last
 * batch was forced. See {@link Journal#markIdle}.
 */
final class JournalWriter {

    /** Maximum size of the values that a borrowed thread appends at once. */
    private static final long RESERVED_BYTES_MAX = 16 << 10;

    /** Bytes that borrowed threads may append before the journal thread must run to preallocate disk space. */
    private static final long RESERVED_BYTES_IN_A_ROW_MAX = 256 << 10;

    /** Longest typical force for which a borrowed thread may block. */
    static final long FAST_FORCE_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(500);

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(Journal.IDLE_MARK_MILLIS);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(Journal.SPACE_RETRY_MILLIS);
    private static final long OWNERSHIP_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(Journal.OWNERSHIP_CHECK_MILLIS);

    /** The records that one protocol step produced. The driver numbers its writes with {@code sequence}. */
    record Write(long sequence, List<DurableRecord> records) {}

    private final Journal journal;
    private final CoreInbox inbox;
    private final StopSignal stop;
    private final NodeInstruments instruments;
    private final BatchQueue<Write> queue = new BatchQueue<>();
    private final ReentrantLock appendLock = new ReentrantLock();

    // Guarded by the append lock.
    private @Nullable List<Write> reserved;
    private long reservedBytesInARow;
    private final LatencyTracker latency = LatencyTracker.assumedSlow(FAST_FORCE_NANOS_MAX);
    private boolean idleMarkWritten = true;
    private long lastAppendEndNanos;
    private long ownershipCheckedNanos = System.nanoTime();

    /**
     * The records that wait for disk space, with the sequence of their last write. No other write may overtake them.
     */
    private @Nullable Write deferred;

    /** Whether the last report to the driver was a shortage. Journal thread only. */
    private boolean reportedShortage;

    JournalWriter(Journal journal, CoreInbox inbox, StopSignal stop, NodeInstruments instruments) {
        this.instruments = instruments;
        this.journal = journal;
        this.inbox = inbox;
        this.stop = stop;
    }

    // ---- the thread that runs the core ----

    /**
     * Accepts the writes of one iteration.
     *
     * @param mayWait whether the calling thread may append them afterwards, in {@link #appendReserved}
     */
    void append(List<Write> writes, boolean mayWait) {
        if (!mayWait || bytesOf(writes) > RESERVED_BYTES_MAX || !appendLock.tryLock()) {
            queue.putAll(writes);
            return;
        }
        if (deferred == null
                && latency.isFast()
                && reservedBytesInARow <= RESERVED_BYTES_IN_A_ROW_MAX
                && queue.isEmpty()) {
            reserved = writes; // appendReserved releases the lock
            return;
        }
        appendLock.unlock();
        queue.putAll(writes);
    }

    /** Appends any writes that the calling thread has reserved, and queues the report for the core. */
    void appendReserved() throws IOException {
        if (!appendLock.isHeldByCurrentThread()) {
            return;
        }
        try {
            List<Write> writes = reserved;
            reserved = null;
            if (writes == null || stop.isRequested()) {
                return;
            }
            reservedBytesInARow += bytesOf(writes);
            if (idleMarkWritten) {
                queue.wakeConsumer(); // the journal thread must schedule the idle mark
            }
            if (!inbox.isEmpty()) {
                inbox.wakeCore(); // new input must not wait for this force
            }
            if (appendNow(writes)) {
                inbox.putWithoutWakeup(forcedReport(writes));
            } else {
                queue.wakeConsumer();
            }
        } catch (Throwable thrown) {
            stop.fail("journal", thrown); // before unlocking, so that no write follows the failed one
            throw thrown;
        } finally {
            appendLock.unlock();
        }
    }

    private static long bytesOf(List<Write> writes) {
        long bytes = 0;
        for (Write write : writes) {
            for (DurableRecord record : write.records()) {
                bytes += record instanceof DurableRecord.Accepted accepted
                        ? accepted.proposal().value().length()
                        : record instanceof DurableRecord.Chosen chosen
                                ? chosen.proposal().value().length()
                                : 0;
            }
        }
        return bytes;
    }

    private static CoreInbox.Input forcedReport(List<Write> writes) {
        long lastSequence = writes.get(writes.size() - 1).sequence();
        return driver -> driver.onForced(lastSequence);
    }

    /** Returns whether all writes are forced. Otherwise the remaining records are deferred. */
    private boolean appendNow(List<Write> writes) throws IOException {
        List<DurableRecord> records = writes.get(0).records();
        if (writes.size() > 1) {
            records = new ArrayList<>();
            for (Write write : writes) {
                records.addAll(write.records());
            }
        }
        long startNanos = System.nanoTime();
        checkOwnershipIfDue(startNanos);
        FlightEvents.ForceEvent event = instruments.events().beginForce();
        int appendedCount = journal.tryAppend(records);
        lastAppendEndNanos = System.nanoTime();
        latency.record(lastAppendEndNanos - startNanos);
        if (appendedCount > 0 && instruments.observers().isActive()) {
            instruments
                    .observers()
                    .report(TimingObservers.Measurement.FORCED, lastAppendEndNanos - startNanos, bytesOf(writes));
        }
        if (appendedCount > 0 && event != null) {
            event.finish(bytesOf(writes));
        }
        idleMarkWritten &= appendedCount == 0;
        if (appendedCount < records.size()) {
            defer(writes, records.subList(appendedCount, records.size()));
        }
        return deferred == null;
    }

    /**
     * Adds records to the deferred write, and gives it the sequence number of the last of {@code writes}. Reporting
     * that number as forced later also confirms all earlier writes.
     */
    private void defer(List<Write> writes, List<DurableRecord> records) {
        List<DurableRecord> all = deferred == null ? new ArrayList<>() : deferred.records();
        all.addAll(records);
        deferred = new Write(writes.get(writes.size() - 1).sequence(), all);
    }

    /**
     * Checks at intervals that no other process has taken over the directory. Each append calls this method too.
     * Otherwise a process that resumes after a long suspension could write before its next periodic check.
     */
    private void checkOwnershipIfDue(long nowNanos) throws IOException {
        if (nowNanos - ownershipCheckedNanos >= OWNERSHIP_CHECK_NANOS) {
            journal.checkOwnership();
            ownershipCheckedNanos = nowNanos;
        }
    }

    // ---- the journal thread ----

    /**
     * Runs the journal thread. Between appends, it writes idle marks, reserves resources and checks the directory lock.
     */
    void run() throws IOException {
        try {
            long waitNanos = OWNERSHIP_CHECK_NANOS;
            while (!stop.isRequested()) {
                queue.await(waitNanos);
                List<Write> appended = withAppendLock(this::appendWaiting);
                if (!appended.isEmpty()) {
                    inbox.putAndRun(forcedReport(appended));
                }
                waitNanos = withAppendLock(this::runPeriodicWork);
            }
            withAppendLock(this::writeFinalIdleMark);
        } catch (Throwable thrown) {
            stop.fail("journal", thrown); // before locking, which a hanging disk can block
            throw thrown;
        } finally {
            appendLock.lock(); // never released: waits for a running append and prevents later ones
        }
    }

    private interface Work<T> {
        T run() throws IOException;
    }

    private <T> T withAppendLock(Work<T> work) throws IOException {
        appendLock.lock();
        try {
            return work.run();
        } catch (Throwable thrown) {
            stop.fail("journal", thrown); // before unlocking, so that no write follows the failed one
            throw thrown;
        } finally {
            appendLock.unlock();
        }
    }

    /** Appends all deferred and queued writes with one force. Returns them if they are all forced. */
    private List<Write> appendWaiting() throws IOException {
        List<Write> writes = queue.poll();
        if (deferred != null) {
            for (Write write : writes) {
                defer(writes, write.records());
            }
            if (journal.space().isShort()) {
                return List.of();
            }
            writes = List.of(deferred);
            deferred = null;
        }
        if (writes.isEmpty() || stop.isRequested()) {
            return List.of();
        }
        return appendNow(writes) ? writes : List.of();
    }

    /** Does the periodic work, and returns the nanoseconds until more is due. */
    private long runPeriodicWork() throws IOException {
        reservedBytesInARow = 0;
        if (stop.isRequested()) {
            return 0;
        }
        long now = System.nanoTime();
        checkOwnershipIfDue(now);
        if (!idleMarkWritten && now - lastAppendEndNanos >= IDLE_NANOS) {
            journal.markIdle();
            idleMarkWritten = true;
        }
        if (deferred != null && journal.space().isShort()) {
            reportSpace(); // the driver must see a shortage until the deferred records are written
        }
        journal.prepare(); // also when idle, because another process can fill the disk
        if (deferred == null) {
            reportSpace();
        }
        long untilCheckNanos = ownershipCheckedNanos + OWNERSHIP_CHECK_NANOS - now;
        return Math.min(
                untilCheckNanos,
                !idleMarkWritten ? IDLE_NANOS : reportedShortage ? RETRY_NANOS : OWNERSHIP_CHECK_NANOS);
    }

    /**
     * Writes the idle mark at an orderly stop, so that recovery can distinguish damage to the last batch from an
     * interrupted write.
     *
     * <p>Writes that are still queued are dropped, which is safe because the node has not acknowledged them. Appending
     * them could leave a gap, because the stop may already have dropped an earlier write.
     */
    private boolean writeFinalIdleMark() throws IOException {
        if (!idleMarkWritten && stop.isOrderly()) {
            journal.markIdle();
            idleMarkWritten = true;
        }
        return idleMarkWritten;
    }

    private void reportSpace() {
        JournalSpace space = journal.space();
        if (space.isShort() != reportedShortage) {
            reportedShortage = space.isShort();
            inbox.put(driver -> driver.onJournalSpace(!space.isShort(), space.detail()));
        }
    }

    /** Wakes the journal thread so that it can end. */
    void close() {
        queue.close();
    }

    /** Runs {@link Journal#markAsCopy} on the calling thread. */
    void markAsCopy() {
        journal.markAsCopy();
    }
}
