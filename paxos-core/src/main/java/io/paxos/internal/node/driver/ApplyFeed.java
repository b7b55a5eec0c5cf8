// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.driver.state.SlotSizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Feeds chosen slots to the state machine in order, with a backlog that is bounded in bytes. Values that do not fit are
 * dropped and later read from the journal. Log replay at startup uses the same path.
 * <pre>
 *   chosen ──▶ fits, and no earlier slot was dropped? ──yes──▶ apply
 *                         │ no                                   ▲
 *                         ▼                                      │
 *                      dropped ── backlog shrinks ──▶ journal ───┘
 * </pre>
 *
 * <p>Under a steady load, more slots are chosen during each journal read. Reads alone would never catch up, and the
 * node would never be ready. So if several reads near the end of the log do not suffice, the feed keeps the newest
 * slots in memory.
 *
 * <p>A slot that fits also waits for its {@link Gate}, and so do all later ones. A slot that the {@link Barrier} stops
 * is dropped.
 */
public final class ApplyFeed {

    /** Decides when a slot may be fed. */
    interface Gate {

        /** Returns true if the slot is fed now. */
        boolean tryPass(Proposal next);
    }

    /** Decides from the log itself how far it may be applied. */
    public interface Barrier {
        Barrier NONE = new Barrier() {};

        /** Sees consecutive slots before they are fed. It may have seen them before, or lack earlier ones. */
        default void read(List<Proposal> slots) {}

        /** Returns the last slot that {@link #read} has seen in order. */
        default long lastSlot() {
            return 0;
        }

        /** Returns the first slot that must not be fed, of those read. Returns {@code Long.MAX_VALUE} for none. */
        default long firstBarredSlot() {
            return Long.MAX_VALUE;
        }
    }

    /** After this many consecutive reads up to the last chosen slot, the feed keeps a {@link #tail}. */
    static final int READS_AT_END_MAX = 16;

    private final long backlogBytesMax;
    private final int pageBytesMax;
    private final int pageSlotsMax;

    private Gate gate = next -> true;
    private Barrier barrier = Barrier.NONE;

    /** The slots from {@link #next} on that wait for the gate. */
    private final ArrayDeque<Proposal> waiting = new ArrayDeque<>(0);

    private long waitingBytes;

    /** The newest dropped slots, without gaps. Several of them together take at most half the backlog's bound. */
    private final ArrayDeque<Proposal> tail = new ArrayDeque<>(0);

    private long tailBytes;
    private int readsAtEnd;

    /** The next slot to feed. */
    private long next;

    /** Every slot up to here is known chosen. */
    private long knownChosen;

    private long chosenBytes;
    private long applied;
    private long backlogBytes;
    private boolean reading;
    private boolean suspended;

    /** Whether a failure of the state machine is open. An installation can begin and end meanwhile. */
    private boolean held;

    private long readAgainAtMillis = Long.MIN_VALUE;

    /**
     * @param restoredSlot the last slot that the restored state includes
     * @param knownChosen the commit index recovered from the journal
     */
    public ApplyFeed(long restoredSlot, long knownChosen, long backlogBytesMax, int pageBytesMax, int pageSlotsMax) {
        this.next = restoredSlot + 1;
        this.applied = restoredSlot;
        this.knownChosen = Math.max(restoredSlot, knownChosen);
        this.backlogBytesMax = backlogBytesMax;
        this.pageBytesMax = pageBytesMax;
        this.pageSlotsMax = pageSlotsMax;
    }

    void setGate(Gate forEachSlot) {
        gate = forEachSlot;
    }

    /** Call it before the first slot. */
    public void setBarrier(Barrier ofLog) {
        barrier = ofLog;
    }

    /**
     * Takes newly chosen slots and returns those to apply at once. The others are later read from the journal.
     *
     * @throws IllegalStateException if the slots do not continue the previous ones
     */
    List<Proposal> onChosen(List<Proposal> chosen) {
        barrier.read(chosen);
        List<Proposal> toApply = new ArrayList<>(chosen.size());
        for (Proposal proposal : chosen) {
            if (proposal.slot() != knownChosen + 1) {
                throw new IllegalStateException(
                        "slot " + proposal.slot() + " was reported chosen after slot " + knownChosen);
            }
            knownChosen++;
            chosenBytes += proposal.value().length();
            if (proposal.slot() == nextMissing() && !reading && !suspended && !held && mayTake(proposal)) {
                offer(proposal, toApply);
                forgetTail();
            } else if (readsAtEnd == READS_AT_END_MAX) {
                keepInTail(proposal);
            }
        }
        return toApply;
    }

    private void keepInTail(Proposal proposal) {
        tail.add(proposal);
        tailBytes += proposal.value().length();
        while (tail.size() > 1 && tailBytes > backlogBytesMax / 2) {
            tailBytes -= tail.removeFirst().value().length();
        }
    }

    /** Continues with the tail, if the journal reads have reached it. */
    private void offerTail(List<Proposal> toApply) {
        while (!tail.isEmpty() && tail.getFirst().slot() <= nextMissing()) {
            Proposal first = tail.getFirst();
            if (first.slot() == nextMissing()) {
                barrier.read(List.of(first));
                if (!mayTake(first)) {
                    return;
                }
                offer(first, toApply);
            }
            tailBytes -= tail.removeFirst().value().length();
        }
    }

    private void forgetTail() {
        if (readsAtEnd > 0) {
            readsAtEnd = 0;
            tail.clear();
            tailBytes = 0;
        }
    }

    private boolean mayTake(Proposal proposal) {
        long heldBytes = backlogBytes + waitingBytes;
        boolean fits = heldBytes == 0 || heldBytes + proposal.value().length() <= backlogBytesMax;
        return fits && proposal.slot() < barrier.firstBarredSlot();
    }

    private long nextMissing() {
        return next + waiting.size();
    }

    private void offer(Proposal proposal, List<Proposal> toApply) {
        if (waiting.isEmpty() && gate.tryPass(proposal)) {
            feed(proposal, toApply);
        } else {
            waiting.add(proposal);
            waitingBytes += proposal.value().length();
        }
    }

    /** Returns the slot that the gate has stopped, or null. */
    @Nullable
    Proposal firstWaiting() {
        return waiting.peekFirst();
    }

    /** Returns the waiting slots that pass the gate now. */
    List<Proposal> release() {
        List<Proposal> toApply = new ArrayList<>();
        while (!waiting.isEmpty() && gate.tryPass(waiting.getFirst())) {
            waitingBytes -= waiting.getFirst().value().length();
            feed(waiting.removeFirst(), toApply);
        }
        return toApply;
    }

    private void feed(Proposal proposal, List<Proposal> toApply) {
        next++;
        backlogBytes += proposal.value().length();
        toApply.add(proposal);
    }

    /** Returns the next journal read, or null. Reads one page at a time, when the backlog is at most half full. */
    @Nullable
    JournalRead nextRead(long id, long nowMillis) {
        if (reading
                || suspended
                || held
                || next > lastAllowedSlot()
                || !waiting.isEmpty()
                || backlogBytes > backlogBytesMax / 2
                || nowMillis < readAgainAtMillis) {
            return null;
        }
        reading = true;
        long last = Math.min(lastAllowedSlot(), next + pageSlotsMax - 1);
        if (last == knownChosen) {
            readsAtEnd = Math.min(readsAtEnd + 1, READS_AT_END_MAX);
        } else {
            forgetTail();
        }
        return new JournalRead(id, new SlotRange(next, last), pageBytesMax);
    }

    /**
     * Takes the values read from the journal and returns those to apply. The page is empty if the journal has not yet
     * recorded the slots as chosen. The read is then retried at {@code readAgainAtMillis}.
     */
    List<Proposal> onPageRead(List<Proposal> page, long readAgainAtMillis) {
        reading = false;
        if (suspended) {
            return List.of();
        }
        this.readAgainAtMillis = page.isEmpty() ? readAgainAtMillis : Long.MIN_VALUE;
        barrier.read(page);
        List<Proposal> toApply = new ArrayList<>(page.size());
        for (Proposal proposal : page) {
            if (proposal.slot() >= barrier.firstBarredSlot()) {
                break;
            }
            if (proposal.slot() != nextMissing() || proposal.slot() > knownChosen) {
                throw new IllegalStateException("the journal returned slot " + proposal.slot() + " where slot " + next
                        + " was wanted, with " + knownChosen + " known chosen");
            }
            offer(proposal, toApply);
        }
        offerTail(toApply);
        return Collections.unmodifiableList(toApply);
    }

    /** Records that all slots up to the given one are applied. */
    void applied(long slot, long bytes) {
        if (slot < applied || slot >= next || bytes > backlogBytes) {
            throw new IllegalStateException("slot " + slot + " was reported applied after slot " + applied
                    + ", with slot " + next + " to be fed next");
        }
        applied = slot;
        backlogBytes -= bytes;
    }

    /** Stops feeding while a snapshot is being installed or the state machine has no valid state. */
    public void suspend() {
        suspended = true;
        waiting.clear();
        waitingBytes = 0;
        forgetTail();
    }

    /** Stops feeding until {@link #endHold}. Call it before the first slot. */
    public void hold() {
        held = true;
    }

    /** Holds the feed, and takes back the slots from the failed one on. The next report covers the earlier ones. */
    void onFailed(long slot) {
        held = true;
        reading = false; // the caller discards the result of a read in progress
        next = slot;
        backlogBytes = 0;
        waiting.clear();
        waitingBytes = 0;
        forgetTail();
    }

    public void endHold() {
        held = false;
    }

    /** Resumes feeding after a snapshot was skipped because the applied state was at least as new. */
    public void resume() {
        suspended = false;
    }

    /**
     * Continues after an installed snapshot. It covers the queued slots, which the applying thread has dropped.
     *
     * @throws IllegalStateException if the slot is already applied, or a later one was fed
     */
    public void onSnapshotInstalled(long slot) {
        if (slot <= applied || slot < lastFedSlot()) {
            throw new IllegalStateException("a snapshot of slot " + slot + " was installed after slot " + applied
                    + " was applied, and slot " + lastFedSlot() + " was fed");
        }
        backlogBytes = 0;
        suspended = false;
        reading = false; // the caller discards the result of a read in progress
        applied = slot;
        next = slot + 1;
        knownChosen = Math.max(knownChosen, slot);
    }

    public long applied() {
        return applied;
    }

    /** Returns the last slot that was fed or restored. */
    public long lastFedSlot() {
        return next - 1;
    }

    public long knownChosen() {
        return knownChosen;
    }

    /** Returns the commit index, with the size of all values that were chosen during this run. */
    public SlotSizes.LogEnd logEnd() {
        return new SlotSizes.LogEnd(knownChosen, chosenBytes);
    }

    private long lastAllowedSlot() {
        return Math.min(knownChosen, barrier.firstBarredSlot() - 1);
    }

    /** Returns whether the known-chosen log offers the state machine nothing more. */
    public boolean isExhausted() {
        return applied >= knownChosen || (applied >= lastAllowedSlot() && barrier.lastSlot() >= knownChosen);
    }

    /** Whether all known-chosen slots have been fed, or wait for the gate. */
    public boolean isCaughtUp() {
        return nextMissing() > knownChosen;
    }

    long backlogBytes() {
        return backlogBytes;
    }
}
