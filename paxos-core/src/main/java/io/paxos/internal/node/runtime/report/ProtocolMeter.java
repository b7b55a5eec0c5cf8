// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.runtime.report.TimingObservers.Measurement;
import io.paxos.internal.protocol.Notice;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts elections, proposals and rejections, and times the slots that this node proposes. Callers of the {@code on}
 * methods must hold the {@code CoreLock}. Any thread may read the totals.
 */
public final class ProtocolMeter {

    /** Maximum number of slots that are timed at once. Further slots in flight are not timed. */
    private static final int TIMED_SLOTS_MAX = 1_024;

    private final TimingObservers observers;
    private final FlightEvents events;
    private final AtomicLong elections = new AtomicLong();
    private final AtomicLong proposals = new AtomicLong();
    private final AtomicLong rejections = new AtomicLong();

    // Both grow with the slots in flight. Their length is a power of two.
    private long[] timedSlots = new long[1];
    private long[] proposedNanos = new long[1];

    private long lastChosenSlot;
    private long iterationNanos;
    private Ballot lastLeader = Ballot.NONE;
    private boolean leaderKnown;
    private long leaderLostNanos;
    private boolean leads;

    ProtocolMeter(TimingObservers observers, FlightEvents events) {
        this.observers = observers;
        this.events = events;
    }

    public void onIteration(long nowNanos) {
        iterationNanos = nowNanos;
    }

    /** Counts a message that this node sends or receives. */
    public void onMessage(Message message) {
        if (message instanceof Message.Accept || message instanceof Message.Prepare) {
            increment(proposals);
        } else if (message instanceof Message.Rejected) {
            increment(rejections);
        }
    }

    private static void increment(AtomicLong counter) {
        counter.setRelease(counter.getPlain() + 1);
    }

    public void onLeaderChanged(Notice.LeaderChanged changed) {
        Ballot leader = changed.leader();
        if (leaderKnown) {
            leaderLostNanos = iterationNanos;
        }
        leaderKnown = !leader.isNone();
        leads = changed.leadsHere();
        if (leaderKnown && !leader.equals(lastLeader)) {
            lastLeader = leader;
            increment(elections);
            events.emitElection(leader, iterationNanos - leaderLostNanos);
            Arrays.fill(timedSlots, 0);
        }
    }

    /** Starts a slot's timer when the leader writes its own vote, which it does as soon as it proposes the slot. */
    public void onWrite(List<DurableRecord> records) {
        if (!leads || !observers.isActive()) {
            return;
        }
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i) instanceof DurableRecord.Accepted vote) {
                while (timedSlots.length < TIMED_SLOTS_MAX && isTakenByOther(vote.proposal())) {
                    grow();
                }
                int index = indexOf(vote.proposal());
                if (timedSlots[index] <= lastChosenSlot) {
                    timedSlots[index] = vote.proposal().slot();
                    proposedNanos[index] = iterationNanos;
                }
            }
        }
    }

    public void onChosen(List<Proposal> chosen) {
        for (int i = 0; i < chosen.size(); i++) {
            Proposal proposal = chosen.get(i);
            lastChosenSlot = proposal.slot();
            int index = indexOf(proposal);
            if (timedSlots[index] == proposal.slot()) {
                observers.report(Measurement.CHOSEN, iterationNanos - proposedNanos[index], commandsIn(proposal));
            }
        }
    }

    private boolean isTakenByOther(Proposal proposal) {
        long timed = timedSlots[indexOf(proposal)];
        return timed > lastChosenSlot && timed != proposal.slot();
    }

    private void grow() {
        long[] slots = new long[2 * timedSlots.length];
        long[] nanos = new long[slots.length];
        for (int i = 0; i < timedSlots.length; i++) {
            if (timedSlots[i] > lastChosenSlot) {
                int index = (int) (timedSlots[i] % slots.length);
                slots[index] = timedSlots[i];
                nanos[index] = proposedNanos[i];
            }
        }
        timedSlots = slots;
        proposedNanos = nanos;
    }

    private int indexOf(Proposal proposal) {
        return (int) (proposal.slot() & (timedSlots.length - 1));
    }

    /**
     * Reads the number of commands, which is the last field of a batch's header. Decodes the bytes directly, to avoid
     * allocating a {@code ByteBuffer}.
     */
    private static int commandsIn(Proposal proposal) {
        byte[] batch = proposal.value().bytes();
        int count = 0;
        for (int i = Batch.HEADER_BYTES - Integer.BYTES; i < Batch.HEADER_BYTES; i++) {
            count = (count << 8) | Byte.toUnsignedInt(batch[i]);
        }
        return count;
    }

    public long elections() {
        return elections.get();
    }

    public long proposals() {
        return proposals.get();
    }

    public long rejections() {
        return rejections.get();
    }
}
