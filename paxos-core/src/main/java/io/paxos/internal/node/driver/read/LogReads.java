// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.LogSlice;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers the readers of the log, from recent slots or from the journal.
 * <pre>
 *   waiting ── slot applied ──▶ in memory? ── yes ──▶ answered
 *                                   │ no                  ▲
 *                                   └──▶ journal ── page ─┘   an empty page is retried
 * </pre>
 *
 * <p>Only one journal read is in progress, so readers cannot starve members that catch up. Without readers, this class
 * keeps no slots and causes no iterations. The caller bounds the number of open reads.
 */
public final class LogReads {
    private static final long RECENT_BYTES_MAX = 16L << 20;

    /** Time without a read after which the recent slots are dropped. */
    private static final long IDLE_MILLIS = 60_000;

    private static final long RETRY_MILLIS = 10;

    /** A sleeping replica notices within this time that a reader has stopped waiting. */
    private static final long ABANDONED_MILLIS_MAX = 1_000;

    private static final class OpenRead {
        private final LogRead request;
        private final long waitEndMillis;
        private long retryAtMillis = Long.MIN_VALUE;

        OpenRead(LogRead request, long nowMillis) {
            this.request = request;
            this.waitEndMillis = nowMillis + request.waitMillis();
        }
    }

    private final NodeId self;
    private final RetainedLog log;
    private final ApplyFeed feed;
    private final WorkerPorts ports;
    private final PauseAwareClock clock;
    private final int pageBytesMax;
    private final int pageSlotsMax;
    private final List<OpenRead> open = new ArrayList<>();

    /** Null while no reader is active. */
    private @Nullable RecentSlots recent;

    private long lastUsedMillis;
    private @Nullable JournalRead journalRead;

    public LogReads(
            MemberId self,
            PauseAwareClock clock,
            ApplyFeed feed,
            WorkerPorts workers,
            RetainedLog log,
            ProtocolLimits limits) {
        this.self = self.node();
        this.log = log;
        this.feed = feed;
        this.ports = workers;
        this.clock = clock;
        this.pageBytesMax = Math.min(1 << 20, limits.pageBytesMax());
        this.pageSlotsMax = Math.min(4_096, 4 * limits.pageSlotsMax());
    }

    public void add(LogRead read) {
        if (recent == null) {
            recent = new RecentSlots(Math.min(RECENT_BYTES_MAX, 16L * pageBytesMax));
            ports.setLogReadersActive(true);
        }
        open.add(new OpenRead(read, clock.iterationMillis()));
    }

    /** Sees the slots that go to the state machine. */
    public void onFed(List<Proposal> chosen) {
        if (recent != null) {
            chosen.forEach(recent::add);
        }
    }

    /**
     * Answers the reads that need no journal.
     *
     * @param followsLeader whether this node would learn of new slots
     */
    public void endIteration(boolean followsLeader) {
        RecentSlots slots = recent;
        if (!open.isEmpty() && slots != null) {
            lastUsedMillis = clock.iterationMillis();
            answer(read -> answerFromMemory(read, slots, followsLeader));
        } else if (slots != null && clock.iterationMillis() - lastUsedMillis >= IDLE_MILLIS) {
            recent = null;
            ports.setLogReadersActive(false);
        }
    }

    public void failAll(ReadFailure failure) {
        answer(read -> new LogAnswer.Failed(failure));
    }

    /** Completes the reads for which the function has an answer. */
    private void answer(Function<OpenRead, @Nullable LogAnswer> answers) {
        for (Iterator<OpenRead> reads = open.iterator(); reads.hasNext(); ) {
            OpenRead read = reads.next();
            LogAnswer answer = answers.apply(read);
            if (answer != null) {
                reads.remove();
                read.request.completion().accept(answer);
            }
        }
    }

    private @Nullable LogAnswer answerFromMemory(OpenRead read, RecentSlots slots, boolean followsLeader) {
        long slot = read.request.slot();
        long overdueMillis = clock.iterationMillis() - read.waitEndMillis;
        if (read.request.isAbandoned().getAsBoolean()) {
            return failure(ReadFailure.Kind.TIMED_OUT, "the caller has stopped waiting");
        }
        if (slot < log.firstSlot()) {
            return new LogAnswer.Trimmed(log.firstSlot());
        }
        if (slot - 1 > feed.knownChosen()) {
            return new LogAnswer.Ahead();
        }
        if (slot > feed.applied()) {
            return overdueMillis < 0 ? null : endOfWait(slot, followsLeader);
        }
        List<Proposal> page = slots.page(rangeFrom(slot), pageBytesMax);
        if (!page.isEmpty()) {
            return slotsOf(page);
        }
        return overdueMillis < read.request.timeoutMillis()
                ? null
                : failure(
                        ReadFailure.Kind.TIMED_OUT, self + " did not read slot " + slot + " from its journal in time");
    }

    private LogAnswer endOfWait(long slot, boolean followsLeader) {
        return followsLeader
                ? new LogAnswer.AtEnd(feed.applied())
                : failure(
                        ReadFailure.Kind.NO_LEADER,
                        self + " has no entry from " + slot + ":0, and knows no leader; its log may be outdated");
    }

    private SlotRange rangeFrom(long slot) {
        return new SlotRange(slot, Math.min(feed.applied(), slot + pageSlotsMax - 1));
    }

    private LogAnswer slotsOf(List<Proposal> page) {
        return new LogAnswer.Slots(new LogSlice(page, log.index()), feed.applied());
    }

    private static LogAnswer failure(ReadFailure.Kind kind, String detail) {
        return new LogAnswer.Failed(ReadFailure.of(kind, detail));
    }

    /** Returns the journal read for the oldest request that needs one, or null. Follows {@link #endIteration}. */
    public @Nullable JournalRead nextRead(long id) {
        for (int i = 0; i < open.size() && journalRead == null; i++) {
            OpenRead read = open.get(i);
            if (read.request.slot() <= feed.applied() && read.retryAtMillis <= clock.iterationMillis()) {
                journalRead = new JournalRead(id, rangeFrom(read.request.slot()), pageBytesMax);
                return journalRead;
            }
        }
        return null;
    }

    /** Takes the result of a journal read, unless another component has requested it. */
    public void onPageRead(JournalRead read, List<Proposal> page) {
        endJournalRead(read, page.isEmpty() ? null : slotsOf(page));
    }

    /** Fails the reads of a damaged slot. The core repairs it from another member, if one still has it. */
    public void onLost(JournalRead read) {
        String detail = "slot " + read.slots().first() + " is damaged on " + self + "; read from another node";
        endJournalRead(read, failure(ReadFailure.Kind.TIMED_OUT, detail));
    }

    /** @param result the answer for the readers of the first slot, or null to repeat the read */
    private void endJournalRead(JournalRead read, @Nullable LogAnswer result) {
        if (!read.equals(journalRead)) {
            return;
        }
        journalRead = null;
        long slot = read.slots().first();
        // A snapshot may have trimmed the slot during the read. The index then no longer knows its duplicates.
        if (slot >= log.firstSlot()) {
            answer(each -> each.request.slot() == slot ? result : null);
        }
        for (OpenRead each : open) {
            if (each.request.slot() == slot) {
                each.retryAtMillis = clock.iterationMillis() + RETRY_MILLIS;
            }
        }
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        long dueMillis = recent == null
                ? Long.MAX_VALUE
                : lastUsedMillis + (open.isEmpty() ? IDLE_MILLIS : ABANDONED_MILLIS_MAX);
        for (OpenRead read : open) {
            dueMillis = Math.min(dueMillis, read.request.slot() > feed.applied() ? read.waitEndMillis : 0);
        }
        return dueMillis;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }
}
