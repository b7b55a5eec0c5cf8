// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Slots;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.protocol.InvariantViolation;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Collects the promises of one election attempt (phase 1) and determines the value to propose in each slot. This is the
 * value of the highest-ballot vote that a quorum reports (Paxos Made Simple, section 2.2). A slot is free only if no
 * vote is reported. A value reported as chosen overrides all votes.
 *
 * <p>A promise arrives in one or more messages, called <em>pages</em>. Each member's pages count once and in order.
 * Pages of other ballots or attempts are ignored. A member counts for a slot when all its pages have arrived and none
 * reports the slot as <em>unknown</em>, which means that disk damage may have destroyed its vote.
 */
final class PromiseTally {

    private final Ballot ballot;
    private final long attempt;
    private final long from;
    private final Membership voters;
    private final TreeMap<MemberId, Long> nextPageSlot = new TreeMap<>();
    private final TreeSet<MemberId> complete = new TreeSet<>();
    private final TreeMap<Long, Proposal> highestVotes = new TreeMap<>();
    private final TreeMap<Long, Proposal> chosen = new TreeMap<>();
    private final List<UnknownAt> unknown = new ArrayList<>();
    private long prefix;

    private record UnknownAt(MemberId member, SlotRange slots) {}

    PromiseTally(Ballot ballot, long attempt, long from, Membership voters) {
        this.ballot = ballot;
        this.attempt = attempt;
        this.from = from;
        this.voters = voters;
    }

    /** Counts a page. Returns whether it was the one expected; a duplicate or a page out of order changes nothing. */
    boolean add(MemberId member, Promise page) {
        boolean ours = page.ballot().equals(ballot) && page.attempt() == attempt;
        if (!ours || complete.contains(member) || page.covered().first() != nextPageSlot(member)) {
            return false;
        }
        for (Proposal vote : page.votes()) {
            highestVotes.merge(vote.slot(), vote, PromiseTally::higher);
        }
        for (Proposal value : page.chosen()) {
            chosen.putIfAbsent(value.slot(), value);
        }
        for (SlotRange range : page.unknown()) {
            unknown.add(new UnknownAt(member, range));
        }
        prefix = Math.max(prefix, Math.max(page.knownChosen(), page.floor()));
        if (page.isLast()) {
            complete.add(member);
        } else {
            nextPageSlot.put(member, page.covered().last() + 1);
        }
        return true;
    }

    private static Proposal higher(Proposal a, Proposal b) {
        if (a.ballot().equals(b.ballot())) {
            InvariantViolation.requireNoConflict(a.value().equals(b.value()), "two values at one ballot", a, b);
        }
        return b.ballot().isAbove(a.ballot()) ? b : a;
    }

    /** First slot of the page that this member has to send next. */
    long nextPageSlot(MemberId member) {
        return nextPageSlot.getOrDefault(member, from);
    }

    boolean isComplete(MemberId member) {
        return complete.contains(member);
    }

    /** Returns the members whose last page has arrived. */
    SortedSet<MemberId> completeMembers() {
        return new TreeSet<>(complete);
    }

    /**
     * Whether every requested slot is known chosen or has a phase-1 quorum of promises. Checks only the slots where the
     * answer can change: after {@link #prefix()}, after each chosen slot, and at both ends of each unknown range.
     */
    boolean hasQuorum() {
        TreeSet<Long> edges = new TreeSet<>();
        edges.add(Math.max(from, prefix + 1));
        for (long slot : chosen.keySet()) {
            edges.add(slot + 1);
        }
        for (UnknownAt each : unknown) {
            edges.add(each.slots().first());
            if (each.slots().last() < Slots.MAX) {
                edges.add(each.slots().last() + 1);
            }
        }
        for (long slot : edges) {
            if (slot > prefix && !chosen.containsKey(slot) && !voters.isPhase1Quorum(promisersFor(slot))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the lowest slot that lacks a quorum only because members have lost their votes in it, or 0. No value can
     * be proposed there until more members can report on the slot.
     */
    long undecidableSlot() {
        long lowest = 0;
        for (UnknownAt each : unknown) {
            long slot = Math.max(each.slots().first(), prefix + 1);
            while (chosen.containsKey(slot)) {
                slot++;
            }
            boolean undecided = each.slots().contains(slot)
                    && voters.isPhase1Quorum(voters.votersAmong(complete))
                    && !voters.isPhase1Quorum(promisersFor(slot));
            if (undecided && (lowest == 0 || slot < lowest)) {
                lowest = slot;
            }
        }
        return lowest;
    }

    private VoterSet promisersFor(long slot) {
        VoterSet set = voters.votersAmong(complete);
        for (UnknownAt each : unknown) {
            if (each.slots().contains(slot)) {
                set = set.without(voters.add(VoterSet.EMPTY, each.member()));
            }
        }
        return set;
    }

    /**
     * Returns the highest slot up to which a member reported the whole log as chosen or covered by a snapshot. The new
     * leader must fetch these slots, and must not propose in them.
     */
    long prefix() {
        return prefix;
    }

    /** Returns the highest slot with a reported vote or chosen value, and at least {@link #prefix()}. */
    long highestReported() {
        long highest = Math.max(prefix, from - 1);
        if (!highestVotes.isEmpty()) {
            highest = Math.max(highest, highestVotes.lastKey());
        }
        if (!chosen.isEmpty()) {
            highest = Math.max(highest, chosen.lastKey());
        }
        return highest;
    }

    /** The values reported as chosen, by slot. */
    SortedMap<Long, Proposal> chosen() {
        return chosen;
    }

    /** The highest-ballot vote reported for each slot that has any. */
    SortedMap<Long, Proposal> highestVotes() {
        return highestVotes;
    }
}
