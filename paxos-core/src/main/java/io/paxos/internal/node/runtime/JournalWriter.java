// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingSupplier;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.node.runtime.report.FlightEvents;
import io.paxos.internal.node.runtime.report.LatencyTracker;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.TimingObservers;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.JournalWrite;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the appends of {@link JournalTasks} on the journal thread or on a borrowed thread.
 *
 * <p>The journal thread commits all queued writes with one force. For small writes on a fast disk, the thread switches
 * cost more than the force. The thread that ran the core is then <i>borrowed</i>: it reserves the writes for itself,
 * and appends them after it has released the {@link CoreLock}.
 * <pre>
 * write ── caller may wait, small, disk fast, none earlier ──▶ reserved ──▶ appended by the caller
 *   └──── otherwise ──▶ queued ──▶ appended by the journal thread
 * </pre>
 *
 * <p>Every append needs the append lock. A borrowed thread takes it before it releases the core lock, so that no later
 * write can overtake the reserved ones. Once the stop is requested, no append begins.
 *
 * <p>A busy replica of a host passes its writes to the host log instead, on the thread that runs the core.
 */
public final class JournalWriter implements SerialTask, JournalTasks.Observer {

    /** Maximum size of the values that a borrowed thread appends at once. */
    private static final long RESERVED_BYTES_MAX = 128 << 10;

    /** Bytes that borrowed threads may append before the journal thread must run to preallocate disk space. */
    private static final long RESERVED_BYTES_IN_A_ROW_MAX = 256 << 10;

    /** Longest typical force of a small write for which a borrowed thread may block. */
    public static final long FAST_FORCE_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(500);

    /** Extends that limit for each written byte. Under such a load, the thread's other work waits in queues anyway. */
    private static final long FORCE_NANOS_PER_BYTE = 20;

    private final JournalTasks tasks;
    private final long idleCheckMillis;
    private final CoreInbox inbox;
    private final StopSignal stop;
    private final NodeInstruments instruments;
    private final BatchQueue<JournalWrite> queue = new BatchQueue<>();
    private final ReentrantLock appendLock = new ReentrantLock();

    // Guarded by the append lock.
    private @Nullable List<JournalWrite> reserved;
    private long reservedBytesInARow;
    private final LatencyTracker latency = LatencyTracker.assumedSlow(FAST_FORCE_NANOS_MAX);
    private boolean hasFailed;
    private long appendStartNanos;
    private FlightEvents.@Nullable ForceEvent forceEvent;

    JournalWriter(
            JournalTasks tasks, CoreInbox inbox, StopSignal stop, NodeInstruments instruments, long idleCheckMillis) {
        this.idleCheckMillis = idleCheckMillis;
        this.instruments = instruments;
        this.tasks = tasks;
        this.inbox = inbox;
        this.stop = stop;
    }

    // ---- the thread that runs the core ----

    /**
     * Accepts the writes of one iteration.
     *
     * @param mayWait whether the calling thread may append them afterwards, in {@link #appendReserved}
     */
    void append(List<JournalWrite> writes, boolean mayWait) {
        if (tasks.hasHostLog() && tryShare(writes)) {
            return;
        }
        if (!mayWait || bytesOfWrites(writes) > RESERVED_BYTES_MAX || !appendLock.tryLock()) {
            queue.putAll(writes);
            return;
        }
        if (!tasks.hasDeferred()
                && latency.isFast()
                && reservedBytesInARow <= RESERVED_BYTES_IN_A_ROW_MAX
                && queue.isEmpty()) {
            reserved = writes; // appendReserved releases the lock
            return;
        }
        appendLock.unlock();
        queue.putAll(writes);
    }

    private boolean tryShare(List<JournalWrite> writes) {
        if (!appendLock.tryLock()) {
            return false;
        }
        try {
            return reserved == null && queue.isEmpty() && !stop.isRequested() && tasks.tryShare(writes, this);
        } catch (Throwable thrown) {
            fail(thrown);
            return false;
        } finally {
            appendLock.unlock();
        }
    }

    /** Appends any writes that the calling thread has reserved, and queues the report for the core. */
    void appendReserved() throws IOException {
        if (!appendLock.isHeldByCurrentThread()) {
            return;
        }
        try {
            List<JournalWrite> writes = reserved;
            reserved = null;
            if (writes == null || stop.isRequested()) {
                return;
            }
            reservedBytesInARow += bytesOfWrites(writes);
            if (!tasks.needsIdleMark()) {
                queue.wakeConsumer(); // the journal thread must schedule the idle mark
            }
            if (!inbox.isEmpty()) {
                inbox.wakeCore(); // new input must not wait for this force
            }
            DriverInput report = tasks.append(writes, this);
            if (report != null) {
                inbox.putWithoutWakeup(report);
            } else {
                queue.wakeConsumer();
            }
        } catch (Throwable thrown) {
            fail(thrown);
            throw thrown;
        } finally {
            appendLock.unlock();
        }
    }

    private static long bytesOfWrites(List<JournalWrite> writes) {
        long bytes = 0;
        for (JournalWrite write : writes) {
            bytes += bytesOf(write.records());
        }
        return bytes;
    }

    private static long bytesOf(List<DurableRecord> records) {
        long bytes = 0;
        for (DurableRecord record : records) {
            bytes += record instanceof DurableRecord.Accepted accepted
                    ? accepted.proposal().value().length()
                    : record instanceof DurableRecord.Chosen chosen
                            ? chosen.proposal().value().length()
                            : 0;
        }
        return bytes;
    }

    // ---- the appending thread ----

    @Override
    public void beforeAppend(List<DurableRecord> records) {
        appendStartNanos = System.nanoTime();
        forceEvent = instruments.events().beginForce();
    }

    @Override
    public void afterAppend(List<DurableRecord> forced) {
        long nanos = System.nanoTime() - appendStartNanos;
        long bytes = bytesOf(forced);
        latency.record(nanos - FORCE_NANOS_PER_BYTE * Math.min(bytes, RESERVED_BYTES_MAX));
        instruments.volume().onForce(nanos, appendStartNanos + nanos);
        if (!forced.isEmpty() && instruments.observers().isActive()) {
            instruments.observers().report(TimingObservers.Measurement.FORCED, nanos, bytes);
        }
        if (!forced.isEmpty() && forceEvent != null) {
            forceEvent.finish(bytes);
        }
    }

    // ---- the host log's thread ----

    @Override
    public void onSharedForce(long nanos, long bytes) {
        instruments.volume().onForce(nanos, System.nanoTime());
        if (instruments.observers().isActive()) {
            // An observer that hangs on this thread would stall all groups.
            inbox.put(driver -> instruments.observers().report(TimingObservers.Measurement.FORCED, nanos, bytes));
        }
    }

    @Override
    public void onSharedForceFailed() {
        queue.wakeConsumer();
    }

    // ---- the journal thread ----

    @Override
    public BatchQueue<?> queue() {
        return queue;
    }

    @Override
    public long begin() {
        return TimeUnit.MILLISECONDS.toNanos(Journal.OWNERSHIP_CHECK_MILLIS);
    }

    @Override
    public long runOnce() throws IOException {
        return TimeUnit.MILLISECONDS.toNanos(Math.max(0, runBatch()));
    }

    /** Appends the waiting writes, and does the periodic work. Returns the milliseconds until more is due. */
    private long runBatch() throws IOException {
        withAppendLock(this::appendWaiting).ifPresent(inbox::putAndRun);
        return withAppendLock(() -> {
            reservedBytesInARow = 0;
            return stop.isRequested() ? 0L : tasks.runPeriodicWork(idleCheckMillis);
        });
    }

    private Optional<DriverInput> appendWaiting() throws IOException {
        List<JournalWrite> writes = queue.poll();
        return stop.isRequested() || tasks.tryShare(writes, this)
                ? Optional.empty()
                : Optional.ofNullable(tasks.append(writes, this));
    }

    /** Waits for an append on a borrowed thread. After an orderly stop, writes the last idle mark. */
    @Override
    public void finish() throws IOException {
        appendLock.lock();
        try {
            if (stop.isOrderly() && !hasFailed) {
                tasks.markIdle();
            }
        } finally {
            appendLock.unlock();
        }
    }

    private <T> T withAppendLock(ThrowingSupplier<T, IOException> work) throws IOException {
        appendLock.lock();
        try {
            return work.get();
        } catch (Throwable thrown) {
            fail(thrown);
            throw thrown;
        } finally {
            appendLock.unlock();
        }
    }

    /** Stops the node. The caller still holds the append lock, so that no write follows the failed one. */
    private void fail(Throwable thrown) {
        hasFailed = true;
        stop.fail("journal", thrown);
    }

    /** Wakes the journal thread so that it can end. */
    void close() {
        queue.close();
    }
}
