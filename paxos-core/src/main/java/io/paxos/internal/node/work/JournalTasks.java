// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalDamage;
import io.paxos.internal.journal.JournalSpace;
import io.paxos.internal.journal.UnknownSlotsException;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.event.EventLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends the driver's writes to the journal in order, and reads chosen values from it.
 * <pre>
 * write ──▶ appended and forced ──▶ reported ── no further append ──▶ idle mark
 *   └── a resource is missing ──▶ deferred ── shortage ends ──▶ appended and forced
 * </pre>
 *
 * <p>An <i>idle mark</i> is a record that proves that the last batch was forced. See {@link Journal#markIdle}.
 *
 * <p>Any thread may call {@link #read} and {@link #markAsCopy}. The other methods allow one thread at a time. If one of
 * them throws, the node must stop before the next call.
 */
public final class JournalTasks {

    /** Measures or traces appends, on the appending thread. */
    public interface Observer {
        Observer NONE = new Observer() {};

        default void beforeAppend(List<DurableRecord> records) {}

        /** Receives the leading records, which were forced. The others are deferred. */
        default void afterAppend(List<DurableRecord> forced) {}

        /** Reports on the host log's thread that the writes up to this one are durable, before the driver learns it. */
        default void onSharedWriteForced(long sequence) {}

        /** See {@link HostLog.Waiter#onMeasured}. */
        default void onSharedForce(long nanos, long bytes) {}

        /** Asks for a call of {@link JournalTasks#append}, on the host log's thread. */
        default void onSharedForceFailed() {}
    }

    /** The wait of a journal that has no periodic work. */
    public static final long NO_WORK_MILLIS = Long.MAX_VALUE;

    private final Journal journal;
    private final EventLog events;
    private final ReportInbox inbox;
    private final LongSupplier clockMillis;

    private boolean idleMarkWritten = true;
    private volatile boolean isMarkedAsCopy;
    private long lastAppendEndMillis;
    private long ownershipCheckedMillis;

    /**
     * The records that wait for disk space, with the sequence of their last write. No other write may overtake them.
     */
    private @Nullable JournalWrite deferred;

    /** Whether the last report to the driver was a shortage. */
    private boolean reportedShortage;

    /** The last write that went to the host log. */
    private long sharedSequence;

    private volatile boolean hasSharedForceFailed;

    /** The last write that the driver knows as forced. Only the thread that runs the core uses this field. */
    private long reportedSequence;

    /**
     * @param events is trimmed after the journal
     * @param clockMillis a monotonic clock
     */
    public JournalTasks(Journal journal, EventLog events, ReportInbox inbox, LongSupplier clockMillis) {
        this.journal = journal;
        this.events = events;
        this.inbox = inbox;
        this.clockMillis = clockMillis;
        this.ownershipCheckedMillis = clockMillis.getAsLong();
    }

    /**
     * Appends the deferred records and these writes with one force. The owner passes the report to the inbox itself, so
     * that it can first release a lock.
     *
     * @param writes may be empty
     * @return the report that all of them are forced, or null if records are deferred or there were none
     */
    public @Nullable DriverInput append(List<JournalWrite> writes, Observer observer) throws IOException {
        JournalWrite batch = merge(deferred, writes);
        if (hasSharedForceFailed) {
            hasSharedForceFailed = false;
            idleMarkWritten = false;
            batch = batch == null ? new JournalWrite(sharedSequence, List.of()) : batch;
        }
        if (deferred != null && journal.space().isShort()) {
            deferred = batch;
            return null;
        }
        if (batch == null) {
            return null;
        }
        List<DurableRecord> records = batch.records();
        checkOwnershipIfDue(clockMillis.getAsLong());
        observer.beforeAppend(records);
        int forcedCount = journal.tryAppend(records);
        lastAppendEndMillis = clockMillis.getAsLong();
        idleMarkWritten &= forcedCount == 0;
        boolean isComplete = forcedCount == records.size();
        long sequence = batch.sequence();
        deferred = isComplete
                ? null
                : new JournalWrite(sequence, new ArrayList<>(records.subList(forcedCount, records.size())));
        List<DurableRecord> forced = isComplete ? records : records.subList(0, forcedCount);
        observer.afterAppend(forced);
        long floor = floorOfEvents(forced);
        if (floor > 0) {
            events.trim(floor);
        }
        return deferred == null ? driver -> reportForced(driver, sequence) : null;
    }

    /** Returns the floor that the records set, or 0 if they set none or there are no events. */
    private long floorOfEvents(List<DurableRecord> records) {
        for (int i = events.isEmpty() ? -1 : records.size() - 1; i >= 0; i--) {
            if (records.get(i) instanceof DurableRecord.Trimmed trimmed) {
                return trimmed.floor();
            }
        }
        return 0;
    }

    /** An append also forces the earlier shared writes, so its report can overtake theirs. */
    private void reportForced(Driver driver, long sequence) {
        if (sequence > reportedSequence) {
            reportedSequence = sequence;
            driver.onForced(sequence);
        }
    }

    /** See {@link Journal#hasHostLog}. Any thread may call this method. */
    public boolean hasHostLog() {
        return journal.hasHostLog();
    }

    /**
     * Passes the writes to the host log, without I/O and without waiting. The report goes to the inbox.
     *
     * @return false if the caller must {@link #append} them instead
     */
    public boolean tryShare(List<JournalWrite> writes, Observer observer) throws IOException {
        JournalWrite batch = hasHostLog() && !hasDeferred() ? merge(null, writes) : null;
        if (batch == null
                || floorOfEvents(batch.records()) > 0
                || !journal.tryShare(batch.records(), new SharedWrite(batch.sequence(), observer))) {
            return false;
        }
        sharedSequence = batch.sequence();
        idleMarkWritten = true; // The host log proves the earlier records too.
        return true;
    }

    private final class SharedWrite implements HostLog.Waiter {
        private final long sequence;
        private final Observer observer;

        SharedWrite(long sequence, Observer observer) {
            this.sequence = sequence;
            this.observer = observer;
        }

        @Override
        public void onForced() {
            observer.onSharedWriteForced(sequence);
            inbox.put(driver -> reportForced(driver, sequence));
        }

        @Override
        public void onFailed() {
            hasSharedForceFailed = true;
            observer.onSharedForceFailed();
        }

        @Override
        public void onMeasured(long nanos, long bytes) {
            observer.onSharedForce(nanos, bytes);
        }
    }

    /**
     * Combines writes into one with the last sequence number. Reporting that number as forced also confirms all earlier
     * writes. Adds to the records of {@code earlier} in place.
     */
    private static @Nullable JournalWrite merge(@Nullable JournalWrite earlier, List<JournalWrite> writes) {
        if (writes.isEmpty()) {
            return earlier;
        }
        if (earlier == null && writes.size() == 1) {
            return writes.get(0);
        }
        List<DurableRecord> records = earlier == null ? new ArrayList<>() : earlier.records();
        for (JournalWrite write : writes) {
            records.addAll(write.records());
        }
        return new JournalWrite(writes.get(writes.size() - 1).sequence(), records);
    }

    /** Whether records wait for a resource. The owner must then call {@link #append} even without new writes. */
    public boolean hasDeferred() {
        return deferred != null || hasSharedForceFailed;
    }

    /** Returns whether the last append still lacks its idle mark. */
    public boolean needsIdleMark() {
        return !idleMarkWritten;
    }

    /**
     * Writes the idle mark, reserves resources and checks the directory lock, as far as these are due. The owner calls
     * this method after its appends, and when the returned time has passed.
     *
     * @return the milliseconds until more work is due, or {@link #NO_WORK_MILLIS}
     */
    public long runPeriodicWork() throws IOException {
        return runPeriodicWork(Journal.OWNERSHIP_CHECK_MILLIS);
    }

    /** Like {@link #runPeriodicWork()}, with this interval between the checks of a journal that appends nothing. */
    public long runPeriodicWork(long idleCheckMillis) throws IOException {
        long nowMillis = clockMillis.getAsLong();
        checkOwnershipIfDue(nowMillis);
        long untilMarkMillis = lastAppendEndMillis + Journal.IDLE_MARK_MILLIS - nowMillis;
        if (untilMarkMillis <= 0) {
            markIdle();
        }
        if (deferred != null && journal.space().isShort()) {
            reportSpace(); // the driver must see a shortage until the deferred records are written
        }
        journal.prepare(); // also when idle, because another process can fill the disk
        if (deferred == null) {
            reportSpace();
        }
        long untilCheckMillis = ownershipCheckedMillis + idleCheckMillis - nowMillis;
        if (!idleMarkWritten) {
            return Math.min(untilCheckMillis, untilMarkMillis);
        }
        if (!reportedShortage && deferred == null && !journal.needsIdleChecks()) {
            return NO_WORK_MILLIS;
        }
        return reportedShortage ? Math.min(untilCheckMillis, Journal.SPACE_RETRY_MILLIS) : untilCheckMillis;
    }

    /**
     * Writes the idle mark if the last append lacks it. The owner calls this at an orderly stop, so that recovery
     * can distinguish damage to the last batch from an interrupted write.
     *
     * <p>The owner drops the writes that are still queued then, which is safe because the node has not acknowledged
     * them. Appending them could leave a gap, because the stop may already have dropped an earlier write.
     */
    public void markIdle() throws IOException {
        if (!idleMarkWritten) {
            journal.markIdle();
            idleMarkWritten = true;
        }
    }

    /**
     * Checks at intervals that no other process has taken over the directory. Each append calls this method too.
     * Otherwise a process that resumes after a long suspension could write before its next periodic check.
     */
    private void checkOwnershipIfDue(long nowMillis) throws IOException {
        if (nowMillis - ownershipCheckedMillis >= Journal.OWNERSHIP_CHECK_MILLIS) {
            journal.checkOwnership();
            ownershipCheckedMillis = nowMillis;
        }
    }

    private void reportSpace() {
        JournalSpace space = journal.space();
        if (space.isShort() != reportedShortage) {
            reportedShortage = space.isShort();
            inbox.put(driver -> driver.onJournalSpace(!space.isShort(), space.detail()));
        }
    }

    /**
     * Reads chosen values and reports them. After an exception nothing is reported, so the owner may repeat the call.
     *
     * @param lossObserver sees that the first requested values are lost; the driver then fetches them from a peer
     */
    public void read(JournalRead read, Consumer<UnknownSlotsException> lossObserver) throws IOException {
        try {
            List<Proposal> page = journal.readChosen(read.slots(), read.bytesMax());
            inbox.put(driver -> driver.onChosenRead(read, page));
        } catch (UnknownSlotsException unknown) {
            lossObserver.accept(unknown);
            inbox.put(driver -> driver.onChosenLost(read, unknown.slots(), unknown.isCertain()));
        }
    }

    /** See {@link Journal#isVerified}. */
    public boolean isVerified() {
        return journal.isVerified();
    }

    /**
     * Verifies one of the old segments that the start has skipped. After the last one, the driver repairs the damaged
     * slots. One thread at a time may call this, concurrently with the other methods.
     */
    public void verifyNextSegment(Consumer<JournalDamage> damageObserver) throws IOException {
        int knownDamage = journal.damage().size();
        journal.verifyNextSegment();
        if (journal.isVerified()) {
            journal.damage().stream().skip(knownDamage).forEach(damageObserver);
            for (SlotRange lost : journal.unknown()) {
                inbox.put(driver -> driver.onValuesLost(lost));
            }
        }
    }

    void markAsCopy() {
        isMarkedAsCopy = true;
        journal.markAsCopy();
    }

    /** Any thread may call this method. */
    public boolean isMarkedAsCopy() {
        return isMarkedAsCopy;
    }
}
