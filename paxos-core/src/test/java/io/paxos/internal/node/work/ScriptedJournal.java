// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalDamage;
import io.paxos.internal.journal.JournalSpace;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.driver.RecordLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link RecordLog} as one process has opened it. It records its calls and their threads. A test can fill its disk,
 * block it or make it fail. Unlike a real journal, it accepts appends after a failure. Thread-safe.
 */
public final class ScriptedJournal implements Journal {

    /**
     * One journal operation. Each appended record is a separate step.
     *
     * @param slot the slot of the appended record, or 0 for other operations
     * @param bytes the size of the record's value
     */
    public record Step(String what, long slot, long bytes, Thread by) {}

    public volatile ThrowingRunnable<IOException> beforeAppend = () -> {};
    public volatile ThrowingRunnable<IOException> beforeRead = () -> {};
    public volatile CompletableFuture<Void> verification = CompletableFuture.completedFuture(null);
    volatile ThrowingRunnable<IOException> onOwnershipCheck = () -> {};

    /** The number of further records that fit on the disk. */
    int freeRecords = Integer.MAX_VALUE;

    /** Votes for higher slots find no space. */
    public volatile long slotMax = Long.MAX_VALUE;

    /** The reported space while all records fit. */
    public volatile JournalSpace reserve = JournalSpace.ENOUGH;

    public volatile boolean hasHostLog;

    /** The appends that went to the host log, for tests on one thread. */
    public final List<HostLog.Waiter> shared = new ArrayList<>();

    public volatile boolean markedAsCopy;
    public volatile boolean closed;

    /** The calls that write to the disk, for tests on one thread. */
    public final List<String> calls = new ArrayList<>();

    final List<DurableRecord> forced = new ArrayList<>();

    private final RecordLog log;
    private final DurableState recovered;
    private final List<Step> steps = new ArrayList<>();
    private final Map<Long, Thread> appendedBy = new HashMap<>();
    private boolean inUse;
    private boolean met;
    private volatile boolean isFull;

    public ScriptedJournal() {
        this(new RecordLog(), new RecordLog().recover(SoleVoter.SELF, SoleVoter.BOOT));
    }

    public ScriptedJournal(RecordLog log, DurableState recovered) {
        this.log = log;
        this.recovered = recovered;
    }

    @Override
    public void append(List<DurableRecord> records) throws IOException {
        use();
        try {
            beforeAppend.run();
            calls.add("append");
            forced.addAll(records);
            synchronized (log) {
                log.append(records);
            }
            for (DurableRecord record : records) {
                if (record instanceof DurableRecord.Accepted accepted) {
                    Proposal proposal = accepted.proposal();
                    add("append", proposal.slot(), proposal.value().length());
                } else if (record instanceof DurableRecord.KnownChosen mark) {
                    add("append", mark.slot(), 0);
                }
            }
        } finally {
            leave();
        }
    }

    @Override
    public int tryAppend(List<DurableRecord> records) throws IOException {
        int count = 0;
        while (count < Math.min(freeRecords, records.size())
                && !(records.get(count) instanceof DurableRecord.Accepted vote
                        && vote.proposal().slot() > slotMax)) {
            count++;
        }
        append(records.subList(0, count));
        freeRecords -= count;
        if (count < records.size()) {
            isFull = true;
        }
        return count;
    }

    @Override
    public void markIdle() {
        use();
        calls.add("mark");
        add("mark", 0, 0);
        leave();
    }

    @Override
    public void prepare() {
        use();
        add("prepare", 0, 0);
        if (freeRecords > 0 && slotMax == Long.MAX_VALUE) {
            isFull = false;
        }
        leave();
    }

    @Override
    public JournalSpace space() {
        return isFull ? new JournalSpace(true, "full") : reserve;
    }

    @Override
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) throws IOException {
        beforeRead.run();
        synchronized (log) {
            return log.readChosen(slots, bytesMax);
        }
    }

    @Override
    public void checkOwnership() throws IOException {
        onOwnershipCheck.run();
    }

    @Override
    public void markAsCopy() {
        markedAsCopy = true;
    }

    @Override
    public boolean isVerified() {
        return verification.isDone();
    }

    @Override
    public void verifyNextSegment() {
        verification.join();
    }

    @Override
    public DurableState recovered() {
        return recovered;
    }

    @Override
    public List<JournalDamage> damage() {
        return List.of();
    }

    @Override
    public List<SlotRange> unknown() {
        return recovered.unknown();
    }

    @Override
    public void close() {
        closed = true;
    }

    private synchronized void use() {
        met |= inUse;
        inUse = true;
    }

    private synchronized void leave() {
        inUse = false;
    }

    private synchronized void add(String what, long slot, long bytes) {
        steps.add(new Step(what, slot, bytes, Thread.currentThread()));
        if (slot > 0) {
            appendedBy.put(slot, Thread.currentThread());
        }
    }

    public synchronized List<Step> steps() {
        return List.copyOf(steps);
    }

    /** The slots that were appended, in that order. */
    public List<Long> appended() {
        return steps().stream()
                .filter(step -> step.what().equals("append"))
                .map(Step::slot)
                .toList();
    }

    /** Returns the thread that appended the slot, or null. */
    public synchronized Thread whoAppended(long slot) {
        return appendedBy.get(slot);
    }

    public long times(String what) {
        return steps().stream().filter(step -> step.what().equals(what)).count();
    }

    /** Returns whether two threads have used the journal concurrently. */
    public synchronized boolean threadsMet() {
        return met;
    }

    @Override
    public boolean hasHostLog() {
        return hasHostLog;
    }

    @Override
    public boolean tryShare(List<DurableRecord> records, HostLog.Waiter waiter) {
        return shared.add(waiter);
    }
}
