// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.hostlog.LogShare;
import io.paxos.internal.hostlog.SegmentPiece;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The journal of a host's replica. While several replicas are busy, it <em>stages</em> its records: they become durable
 * in the {@link HostLog}, and reach the segment with its next force.
 * <pre>
 *   alone ── busy ──▶ joined ── the log has stored that ──▶ flagged in its identity: stages records
 *     ▲                                                        │
 *     └── leave the log ◀── clear the flag ◀── force ◀── idle, closed, or a new segment
 * </pre>
 * Staged records count as unforced in the segment. So the directory alone always holds a valid, but shorter, log.
 *
 * <p>The log and the flagged identity both store the last record before the join. Each join has a higher one than all
 * earlier entries, so {@link EntryChecks#isOutdated} recognizes an older copy of the log.
 */
final class SharingJournal implements Journal {
    private final SegmentedJournal own;
    private final JournalDirectory directory;
    private final HostLog log;
    private final IncarnationTable incarnations;
    private final long incarnation;
    private final BooleanSupplier startsAgain;

    /** Lets a reader write the staged records. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile boolean hasStaged;

    // Guarded by the lock.
    private @Nullable LogShare share;
    private long joinRecord;
    private boolean isCrowded;
    private long crowdedMillis;
    private int crowdedAppends;

    /** @param startsAgain whether the close must prepare a {@link CleanClose cheap start} */
    SharingJournal(
            SegmentedJournal own,
            JournalDirectory directory,
            HostLog log,
            IncarnationTable incarnations,
            BooleanSupplier startsAgain) {
        this.startsAgain = startsAgain;
        this.own = own;
        this.directory = directory;
        this.log = log;
        this.incarnations = incarnations;
        this.incarnation = directory.identity().self().incarnation().bits();
    }

    @Override
    public boolean hasHostLog() {
        return log.options().sharing() != HostLogOptions.Sharing.NEVER;
    }

    @Override
    public boolean tryShare(List<DurableRecord> records, HostLog.Waiter waiter) throws IOException {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            LogShare joined = share;
            if (joined == null || !isCrowded || !isFlagged()) {
                return false;
            }
            long before = own.appender().lastRecord();
            own.runOrFail(() -> stage(joined, records, waiter));
            return own.appender().lastRecord() > before;
        } finally {
            lock.unlock();
        }
    }

    private void stage(LogShare joined, List<DurableRecord> records, HostLog.Waiter waiter) throws IOException {
        SegmentPiece piece = records.isEmpty() ? null : own.appender().tryStage(records, log.capacityOf(joined));
        if (piece != null) {
            hasStaged = true;
            log.add(joined, piece, own.appender().lastRecord(), waiter);
            countAppend();
        }
    }

    private void countAppend() {
        isCrowded = log.countAppend(incarnation);
        if (isCrowded) {
            long nowMillis = log.nowMillis();
            int earlier = isIdleAt(nowMillis) ? 0 : crowdedAppends;
            crowdedAppends = Math.min(earlier + 1, log.options().joinAfterAppends());
            crowdedMillis = nowMillis;
        }
    }

    private boolean isIdleAt(long nowMillis) {
        return nowMillis - crowdedMillis >= log.options().leaveAfterMillis();
    }

    private boolean isFlagged() {
        return directory.identity().needsHostLog();
    }

    @Override
    public void append(List<DurableRecord> records) throws IOException {
        withLock(() -> {
            own.append(records);
            onSegmentForced();
        });
    }

    @Override
    public int tryAppend(List<DurableRecord> records) throws IOException {
        lock.lock();
        try {
            int count = own.tryAppend(records);
            onSegmentForced();
            countAppend();
            return count;
        } finally {
            lock.unlock();
        }
    }

    private void forceStaged() throws IOException {
        if (hasStaged) {
            own.runOrFail(own.appender()::flushAndForce);
            onSegmentForced();
        }
    }

    private void onSegmentForced() {
        if (hasStaged) {
            log.onSegmentForced(Objects.requireNonNull(share));
            hasStaged = false;
        }
    }

    @Override
    public void markIdle() throws IOException {
        withLock(() -> {
            forceStaged();
            own.markIdle();
        });
    }

    @Override
    public void checkOwnership() throws IOException {
        withLock(own::checkOwnership);
    }

    @Override
    public void prepare() {
        try {
            withLock(() -> {
                own.runOrFail(this::joinOrLeave);
                if (share != null || !own.isTiny()) { // Most replicas stay idle, and need no reserves.
                    own.prepare();
                }
            });
        } catch (IOException failed) {
            // The next append or ownership check reports it.
        }
    }

    private void joinOrLeave() throws IOException {
        if (isIdleAt(log.nowMillis())) {
            leave();
        } else if (share == null) {
            joinIfBusy();
        } else if (!isFlagged() && joinRecord <= directory.identity().forced().record()) {
            leave(); // A new segment has begun.
            joinIfBusy();
        } else if (!isFlagged() && log.capacityOf(share) > 0) {
            var _ = own.appender().trySetNeedsHostLog(true, joinRecord);
        }
    }

    private void joinIfBusy() {
        Identity identity = directory.identity();
        long lastRecord = own.appender().lastRecord();
        if (crowdedAppends == log.options().joinAfterAppends()
                && identity.activated()
                && lastRecord > identity.forced().record()
                && !incarnations.isAmbiguous(identity.self().incarnation())) {
            joinRecord = lastRecord;
            share = log.join(identity.self().incarnation(), lastRecord);
        }
    }

    private void leave() throws IOException {
        forceStaged();
        if (share != null
                && (!isFlagged()
                        || own.appender()
                                .trySetNeedsHostLog(false, own.appender().lastRecord()))) {
            log.leave(incarnation);
            share = null;
        }
    }

    @Override
    public boolean needsIdleChecks() {
        return share != null || own.hasDeferredWork() || !own.isUsable();
    }

    @Override
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) throws IOException {
        if (hasStaged) {
            withLock(this::forceStaged);
        }
        return own.readChosen(slots, bytesMax);
    }

    /** A failed journal leaves its pieces in the log, for its next start. */
    @Override
    public void close() throws IOException {
        withLock(() -> {
            try (own) {
                if (own.isUsable()) {
                    leave();
                    if (startsAgain.getAsBoolean() && directory.identity().activated() && !isFlagged()) {
                        prepareNextStart();
                    }
                }
            }
        });
    }

    private void prepareNextStart() {
        try {
            own.appender().recordCleanClose();
        } catch (IOException failed) {
            // The next start is an ordinary one, which finds any damage.
        }
    }

    private void withLock(SegmentedJournal.WriteOperation operation) throws IOException {
        lock.lock();
        try {
            operation.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public DurableState recovered() {
        return own.recovered();
    }

    @Override
    public List<JournalDamage> damage() {
        return own.damage();
    }

    @Override
    public List<SlotRange> unknown() {
        return own.unknown();
    }

    @Override
    public JournalSpace space() {
        return own.space();
    }

    @Override
    public void markAsCopy() {
        own.markAsCopy();
    }

    @Override
    public ByteBuffer readAddresses() throws IOException {
        return own.readAddresses();
    }

    @Override
    public void writeAddresses(ByteBuffer content) throws IOException {
        own.writeAddresses(content);
    }

    @Override
    public boolean isVerified() {
        return own.isVerified();
    }

    @Override
    public void verifyNextSegment() throws IOException {
        own.verifyNextSegment();
    }
}
