// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.journal.Journal;
import io.paxos.journal.JournalDamage;
import io.paxos.journal.JournalSpace;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.Proposal;
import io.paxos.model.SlotRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A journal that only records its operations and their threads. It can block or throw for a selected thread. */
final class RecordingJournal implements Journal {

    /**
     * One journal operation. Each appended record is a separate step.
     *
     * @param slot the slot of the appended record, or 0 for other operations
     * @param bytes the size of the record's value
     */
    record Step(String what, long slot, long bytes, Thread by) {}

    final CountDownLatch hangs = new CountDownLatch(1);
    final CountDownLatch goesOn = new CountDownLatch(1);
    private final List<Step> steps = new ArrayList<>();
    private final Map<Long, Thread> appendedBy = new HashMap<>();
    private boolean inUse;
    private boolean met;
    private volatile Thread hangsFor;
    private volatile Thread throwsFor;
    private volatile Error thrown;
    private volatile long fitsUpTo = Long.MAX_VALUE;
    private volatile JournalSpace space = JournalSpace.ENOUGH;

    /** The next append by that thread hangs until {@link #goesOn}. */
    void hangFor(Thread thread) {
        hangsFor = thread;
    }

    /** Makes the next append by that thread throw. Unlike a real journal, this one accepts later appends. */
    void throwFor(Thread thread, Error what) {
        thrown = what;
        throwsFor = thread;
    }

    @Override
    public void append(List<DurableRecord> records) {
        use();
        try {
            Thread by = Thread.currentThread();
            if (by == hangsFor) {
                hangsFor = null;
                hangs.countDown();
                if (!goesOn.await(30, TimeUnit.SECONDS)) {
                    throw new IllegalStateException("the append was not resumed within 30 s");
                }
            }
            if (by == throwsFor) {
                throwsFor = null;
                throw thrown;
            }
            for (DurableRecord record : records) {
                if (record instanceof DurableRecord.Accepted accepted) {
                    Proposal proposal = accepted.proposal();
                    add("append", proposal.slot(), proposal.value().length());
                } else if (record instanceof DurableRecord.KnownChosen mark) {
                    add("append", mark.slot(), 0);
                }
            }
        } catch (InterruptedException never) {
            throw new IllegalStateException(never);
        } finally {
            leave();
        }
    }

    /** Values of higher slots find no space. Records without a value always fit. */
    void limitTo(long slot) {
        fitsUpTo = slot;
    }

    @Override
    public int tryAppend(List<DurableRecord> records) {
        int count = 0;
        while (count < records.size()
                && !(records.get(count) instanceof DurableRecord.Accepted vote
                        && vote.proposal().slot() > fitsUpTo)) {
            count++;
        }
        append(records.subList(0, count));
        if (count < records.size()) {
            space = new JournalSpace(true, "full");
        }
        return count;
    }

    @Override
    public void markIdle() {
        use();
        add("mark", 0, 0);
        leave();
    }

    @Override
    public void prepare() {
        use();
        add("prepare", 0, 0);
        if (fitsUpTo == Long.MAX_VALUE) {
            space = JournalSpace.ENOUGH;
        }
        leave();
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

    synchronized List<Step> steps() {
        return List.copyOf(steps);
    }

    /** The slots that were appended, in that order. */
    List<Long> appended() {
        return steps().stream()
                .filter(step -> step.what().equals("append"))
                .map(Step::slot)
                .toList();
    }

    /** Returns the thread that appended the slot, or null. */
    synchronized Thread whoAppended(long slot) {
        return appendedBy.get(slot);
    }

    long times(String what) {
        return steps().stream().filter(step -> step.what().equals(what)).count();
    }

    /** Returns whether two threads have used the journal concurrently. */
    synchronized boolean threadsMet() {
        return met;
    }

    @Override
    public DurableState recovered() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<JournalDamage> damage() {
        return List.of();
    }

    @Override
    public List<SlotRange> unknown() {
        return List.of();
    }

    @Override
    public JournalSpace space() {
        return space;
    }

    @Override
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) {
        return List.of();
    }

    @Override
    public void close() {}
}
