// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The state that a journal would recover from its records.
 *
 * @param promised the highest ballot of a promise or vote
 * @param attempt the attempt that received the promise, or 0
 * @param floor the slot up to which the log counts as deleted, although the maps keep it
 * @param marked the known-chosen mark, or the slot of a later snapshot
 * @param votes the last vote of each slot
 * @param chosen the fetched value of each slot that has one
 * @param history the stored membership history, or null
 */
record ReplicaDisk(
        Ballot promised,
        long attempt,
        long floor,
        long marked,
        TreeMap<Long, Proposal> votes,
        TreeMap<Long, Proposal> chosen,
        MembershipHistory history) {

    static ReplicaDisk blank(MembershipHistory history) {
        return new ReplicaDisk(Ballot.NONE, 0, 0, 0, new TreeMap<>(), new TreeMap<>(), history);
    }

    ReplicaDisk with(List<DurableRecord> records) {
        ReplicaDisk disk = this;
        for (DurableRecord record : records) {
            disk = disk.with(record);
        }
        return disk;
    }

    private ReplicaDisk with(DurableRecord record) {
        return switch (record) {
            case DurableRecord.Promised next ->
                new ReplicaDisk(next.ballot(), next.attempt(), floor, marked, votes, chosen, history);
            case DurableRecord.Accepted accepted -> {
                Ballot ballot = accepted.proposal().ballot();
                boolean raises = ballot.isAbove(promised);
                yield new ReplicaDisk(
                        raises ? ballot : promised,
                        raises ? 0 : attempt,
                        floor,
                        marked,
                        plus(votes, accepted.proposal()),
                        chosen,
                        history);
            }
            case DurableRecord.Chosen fetched ->
                new ReplicaDisk(promised, attempt, floor, marked, votes, plus(chosen, fetched.proposal()), history);
            case DurableRecord.KnownChosen mark ->
                new ReplicaDisk(promised, attempt, floor, mark.slot(), votes, chosen, history);
            case DurableRecord.Trimmed trimmed -> {
                long slot = trimmed.floor();
                yield new ReplicaDisk(promised, attempt, slot, Math.max(marked, slot), votes, chosen, history);
            }
            case DurableRecord.MembershipUpdated updated ->
                new ReplicaDisk(promised, attempt, floor, marked, votes, chosen, updated.history());
            default -> throw new IllegalStateException("no place for " + record);
        };
    }

    private static TreeMap<Long, Proposal> plus(TreeMap<Long, Proposal> old, Proposal proposal) {
        TreeMap<Long, Proposal> copy = new TreeMap<>(old);
        copy.put(proposal.slot(), proposal);
        return copy;
    }

    /** Returns the value of a known-chosen slot: the vote or the fetched value, whichever has the higher ballot. */
    Proposal known(long slot) {
        Proposal vote = votes.get(slot);
        Proposal fetched = chosen.get(slot);
        if (vote == null || fetched == null) {
            return vote == null ? fetched : vote;
        }
        return vote.ballot().isAbove(fetched.ballot()) ? vote : fetched;
    }

    List<DurableRecord> recordsSince(ReplicaDisk earlier) {
        List<DurableRecord> records = new ArrayList<>(List.of(new DurableRecord.Promised(promised, attempt)));
        votes.values().stream()
                .filter(vote -> !earlier.votes.containsValue(vote))
                .forEach(vote -> records.add(new DurableRecord.Accepted(vote)));
        if (marked > earlier.marked) {
            records.add(new DurableRecord.KnownChosen(marked));
        }
        return records;
    }

    DurableState remembered(MemberId self, Founding founding, long boot, long firstStamp) {
        Proposal last = known(marked);
        if (marked > floor && last == null) {
            throw new IllegalStateException(
                    "slot " + marked + " is marked known chosen, and its value is not on the disk");
        }
        long stamp = last == null ? firstStamp : Batch.agreedTimeMillisOf(last.value());
        return new DurableState(
                self,
                boot,
                founding,
                true,
                promised,
                attempt,
                floor,
                marked,
                stamp,
                List.copyOf(votes.tailMap(marked + 1).values()),
                List.copyOf(chosen.tailMap(marked + 1).values()),
                List.of(),
                false,
                history);
    }
}
