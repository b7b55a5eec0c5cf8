// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.InvariantViolation;
import io.paxos.internal.protocol.MemberHealth;
import io.paxos.internal.protocol.Memberships;
import io.paxos.internal.protocol.acceptor.OpenVotes;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks which values are chosen. The <em>known-chosen prefix</em> (Raft: commit index) is the highest slot up to which
 * every value is known. The learner buffers chosen values above it, and emits them in order as the prefix grows.
 *
 * <p>A {@link ChosenNotice} names slots and a ballot, but no values. It identifies a value only if this replica voted
 * at exactly the notice's ballot. Suppose A leads at ballot 1, and C votes for w in slot 7. Then B leads at ballot 2,
 * and the others choose x in slot 7. A plain "7 is chosen" would make C apply w. The notice names ballot 2, so C sees
 * that its vote is outdated and fetches x.
 *
 * <p>Without a local vote at the chosen ballot, the value is written to the journal before the prefix passes it.
 * Otherwise a restart would mistake the old vote for the chosen value.
 */
public final class Learner {

    private final Memberships memberships;
    private final OpenVotes votes;
    private final int openSlotsMax;
    private final MemberHealth health;
    private final TreeMap<Long, Proposal> chosenAbovePrefix = new TreeMap<>();
    private long knownChosen;
    private long lastWrittenMark;
    private long agreedTimeMillis;
    private long floor;
    private long markDueMillis;

    public Learner(
            DurableState recovered, Memberships memberships, OpenVotes votes, int openSlotsMax, MemberHealth health) {
        this.memberships = memberships;
        this.votes = votes;
        this.openSlotsMax = openSlotsMax;
        this.health = health;
        this.knownChosen = recovered.knownChosen();
        this.lastWrittenMark = recovered.knownChosen();
        this.floor = recovered.floor();
        this.agreedTimeMillis = recovered.lastChosenTimeMillis();
        recovered.chosen().forEach(chosen -> chosenAbovePrefix.put(chosen.slot(), chosen));
    }

    /** Returns the highest slot up to which all chosen values are known. */
    public long knownChosen() {
        return knownChosen;
    }

    /** Returns the slot up to which a snapshot replaces the log. */
    public long floor() {
        return floor;
    }

    /** Returns the highest batch timestamp in the prefix. */
    public long agreedTimeMillis() {
        return agreedTimeMillis;
    }

    /** Records a timestamp from the part of the prefix that this process has not learned slot by slot. */
    public void raiseAgreedTime(long timeMillis) {
        agreedTimeMillis = Math.max(agreedTimeMillis, timeMillis);
    }

    /** Whether the disk has space for fetched values. */
    boolean canStoreValues() {
        return health.mayVote();
    }

    public boolean knows(long slot) {
        return slot <= knownChosen || chosenAbovePrefix.containsKey(slot);
    }

    public SortedMap<Long, Proposal> knownFrom(long slot) {
        return chosenAbovePrefix.tailMap(slot);
    }

    /**
     * Learns the slots of a notice in which this replica voted at the notice's ballot.
     *
     * @return the highest slot of the notice whose value must be fetched, or 0
     */
    public long onChosenNotice(ChosenNotice notice, EffectsBuilder out) {
        SlotRange slots = notice.slots();
        long highestToFetch = 0;
        // The end is exclusive, because HotSpot compiles a loop with an inclusive end twice, together with its callers.
        long end = Math.min(slots.last(), knownChosen + openSlotsMax) + 1;
        for (long slot = Math.max(slots.first(), knownChosen + 1); slot < end; slot++) {
            if (!knows(slot)) {
                Proposal vote = votes.in(slot);
                if (vote != null && vote.ballot().equals(notice.ballot())) {
                    learn(vote, out);
                } else {
                    highestToFetch = slot;
                }
            }
        }
        return Math.max(highestToFetch, slots.last() >= end ? slots.last() : 0);
    }

    /**
     * Records a chosen proposal. The caller has counted a phase-2 quorum for it, or another member reported it as
     * chosen.
     */
    public void learn(Proposal proposal, EffectsBuilder out) {
        long slot = proposal.slot();
        if (slot <= knownChosen) {
            return;
        }
        Proposal known = chosenAbovePrefix.get(slot);
        if (known != null) {
            InvariantViolation.requireNoConflict(
                    known.value().equals(proposal.value()), "two values chosen in a slot", known, proposal);
            return;
        }
        if (slot > knownChosen + 1 && chosenAbovePrefix.size() >= openSlotsMax) {
            return; // fetched again when the prefix gets closer
        }
        Proposal vote = votes.in(slot);
        if (vote == null || !vote.ballot().equals(proposal.ballot())) {
            InvariantViolation.requireNoConflict(
                    vote == null
                            || proposal.ballot().isAbove(vote.ballot())
                            || vote.value().equals(proposal.value()),
                    "a vote above the chosen ballot holds another value",
                    vote,
                    proposal);
            if (!health.mayVote()) {
                return; // fetched again when the disk has space
            }
            out.write(new DurableRecord.Chosen(proposal));
        } else {
            InvariantViolation.requireNoConflict(
                    vote.value().equals(proposal.value()), "two values at one ballot", vote, proposal);
        }
        if (slot == knownChosen + 1) {
            extendPrefix(proposal, out);
        } else {
            chosenAbovePrefix.put(slot, proposal);
        }
        advance(out);
    }

    /**
     * Extends the prefix over consecutive buffered values and emits them. Values that arrive in order bypass the
     * buffer, so the JIT usually omits this loop from each step.
     */
    public void advance(EffectsBuilder out) {
        while (!chosenAbovePrefix.isEmpty() && chosenAbovePrefix.containsKey(knownChosen + 1)) {
            extendPrefix(Objects.requireNonNull(chosenAbovePrefix.remove(knownChosen + 1)), out);
        }
    }

    private void extendPrefix(Proposal next, EffectsBuilder out) {
        knownChosen = next.slot();
        agreedTimeMillis = Math.max(agreedTimeMillis, Batch.agreedTimeMillisOf(next.value()));
        votes.forget(knownChosen);
        memberships.onChosen(next, out);
        out.chosen(next);
    }

    /** Raises the {@link #floor()} to a slot that local snapshots cover, so the journal may delete the values. */
    public void trim(long slot, EffectsBuilder out) {
        InvariantViolation.require(slot <= knownChosen, "a snapshot above the known-chosen prefix", slot, knownChosen);
        if (slot > floor) {
            floor = slot;
            memberships.write(out);
            out.write(new DurableRecord.Trimmed(floor));
        }
    }

    /** Advances to an installed snapshot, and trims the log up to it. */
    public void install(long slot, long timeMillis, EffectsBuilder out) {
        skipTo(slot, timeMillis, out);
        trim(slot, out);
    }

    /**
     * Advances to a snapshot and discards the votes and values that it covers. Votes above its slot stay,
     * because they may be part of a quorum.
     */
    public void skipTo(long slot, long timeMillis, EffectsBuilder out) {
        raiseAgreedTime(timeMillis); // the log may hold no batch with a timestamp
        if (slot > knownChosen) {
            knownChosen = slot;
            votes.forgetUpTo(slot);
            chosenAbovePrefix.headMap(slot, true).clear();
            advance(out); // the snapshot may have closed the gap below buffered values
        }
    }

    /**
     * Records the end of the known-chosen prefix in the journal, so that a restart finds it. To save an fsync, this
     * <em>mark</em> normally joins the other writes of a step. After {@code idleMillis} without writes, it is written
     * alone.
     */
    public void writeMarkIfDue(EffectsBuilder out, long idleMillis) {
        if (health.mayVote()) {
            memberships.write(out);
        }
        boolean markIsStale = knownChosen > lastWrittenMark && health.mayVote();
        if (markIsStale && (out.hasWrites() || out.nowMillis() >= markDueMillis)) {
            writeMark(out);
        }
        if (!markIsStale || out.hasWrites()) {
            markDueMillis = out.nowMillis() + idleMillis;
        }
    }

    /**
     * Writes the mark in this step. The membership history comes first, because a restart looks for membership changes
     * only above the mark.
     */
    public void writeMark(EffectsBuilder out) {
        memberships.write(out);
        if (knownChosen > lastWrittenMark) {
            out.write(new DurableRecord.KnownChosen(knownChosen));
            lastWrittenMark = knownChosen;
        }
    }

    public boolean isMarkWritten() {
        return lastWrittenMark >= knownChosen;
    }
}
