// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** An in-memory journal for tests that run drivers without threads. */
public final class RecordLog {

    /** What the next process finds beside the log. */
    FailureFile failures = FailureFile.EMPTY;

    private final List<DurableRecord> records = new ArrayList<>();
    private final TreeMap<Long, Proposal> values = new TreeMap<>();
    private final TreeSet<Long> damagedSlots = new TreeSet<>();
    private long knownChosen;
    private long floor;
    /** Zero for a founding directory. Any other number identifies a directory that joins without a vote. */
    int generation;

    /** Appends records, which are durable immediately. */
    public void append(List<DurableRecord> more) {
        for (DurableRecord record : more) {
            records.add(record);
            if (record instanceof DurableRecord.Accepted accepted) {
                values.put(accepted.proposal().slot(), accepted.proposal());
            } else if (record instanceof DurableRecord.Chosen chosen) {
                values.put(chosen.proposal().slot(), chosen.proposal());
                damagedSlots.remove(chosen.proposal().slot());
            } else if (record instanceof DurableRecord.KnownChosen mark) {
                knownChosen = mark.slot();
            } else if (record instanceof DurableRecord.Trimmed trimmed) {
                floor = trimmed.floor();
            }
        }
    }

    /** Makes a chosen value unreadable until it is written again. */
    public void damage(long slot) {
        damagedSlots.add(slot);
    }

    /** Forgets the membership history, as an older release does, and damages the slots that contain it. */
    public void hideMembershipChanges() {
        records.removeIf(DurableRecord.MembershipUpdated.class::isInstance);
        values.values().stream()
                .filter(each -> MembershipCommands.find(each.value()) != null)
                .forEach(each -> damage(each.slot()));
    }

    /** Simulates a copy of the data directory. */
    public RecordLog copy() {
        RecordLog copy = new RecordLog();
        copy.generation = generation;
        copy.append(records);
        return copy;
    }

    /** Reads chosen values like {@code Journal.readChosen}. */
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) {
        List<Proposal> page = new ArrayList<>();
        long bytes = 0;
        for (long slot = slots.first(); slot <= Math.min(slots.last(), knownChosen); slot++) {
            Proposal value = values.get(slot);
            bytes += value.value().length();
            if (damagedSlots.contains(slot) || (!page.isEmpty() && bytes > bytesMax)) {
                break;
            }
            page.add(value);
        }
        return page;
    }

    /** Returns the state that a member recovers from this log at startup. */
    public DurableState recover(MemberId self, long boot) {
        Founding founding = null;
        boolean activated = false;
        boolean voteless = generation > 0;
        MembershipHistory history = null;
        Ballot promised = Ballot.NONE;
        long attempt = 0;
        TreeMap<Long, Proposal> votes = new TreeMap<>();
        TreeMap<Long, Proposal> chosen = new TreeMap<>();
        for (DurableRecord record : records) {
            if (record instanceof DurableRecord.FoundingAdopted adopted) {
                founding = adopted.founding();
            } else if (record instanceof DurableRecord.FoundingActivated) {
                activated = true;
            } else if (record instanceof DurableRecord.MembershipUpdated updated) {
                history = updated.history();
                voteless &= !history.hasVoter(self);
            } else if (record instanceof DurableRecord.Promised promise) {
                promised = promise.ballot();
                attempt = promise.attempt();
            } else if (record instanceof DurableRecord.Accepted accepted) {
                Proposal vote = accepted.proposal();
                votes.put(vote.slot(), vote);
                attempt = vote.ballot().isAbove(promised) ? 0 : attempt;
                promised = Ballot.max(promised, vote.ballot());
            } else if (record instanceof DurableRecord.Chosen learnt) {
                chosen.put(learnt.proposal().slot(), learnt.proposal());
            }
        }
        long stamp = knownChosen <= floor
                ? 0
                : Batch.agreedTimeMillisOf(values.get(knownChosen).value());
        return new DurableState(
                self,
                boot,
                founding,
                activated,
                promised,
                attempt,
                floor,
                knownChosen,
                stamp,
                List.copyOf(votes.tailMap(knownChosen, false).values()),
                List.copyOf(chosen.tailMap(knownChosen, false).values()),
                damagedSlots.stream().map(slot -> new SlotRange(slot, slot)).toList(),
                voteless,
                history);
    }
}
