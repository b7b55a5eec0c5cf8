// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.model.Ballot;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.Proposal;
import io.paxos.model.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link DurableState} from records and reports of damage. It keeps only values above the known-chosen mark,
 * so its memory does not grow with the log.
 */
final class DurableStateBuilder {

    private final LogSummary marks = new LogSummary();
    private final UnknownSlots unknownSlots = new UnknownSlots();
    private final TreeMap<Long, Proposal> votes = new TreeMap<>();
    private final TreeMap<Long, Proposal> chosen = new TreeMap<>();

    void apply(DurableRecord record) {
        marks.apply(record);
        if (record instanceof DurableRecord.Accepted accepted) {
            keep(votes, accepted.proposal());
            unknownSlots.voted(accepted.proposal(), marks.knownChosen());
        } else if (record instanceof DurableRecord.Chosen fetched) {
            keep(chosen, fetched.proposal());
            unknownSlots.known(fetched.proposal().slot());
        } else if (record instanceof DurableRecord.KnownChosen) {
            forgetChosen();
        } else if (record instanceof DurableRecord.Trimmed) {
            unknownSlots.trimmed(marks.floor());
            forgetChosen();
        }
    }

    private void keep(Map<Long, Proposal> proposals, Proposal proposal) {
        if (proposal.slot() > marks.knownChosen()) {
            proposals.put(proposal.slot(), proposal);
        }
    }

    private void forgetChosen() {
        votes.headMap(marks.knownChosen(), true).clear();
        chosen.headMap(marks.knownChosen(), true).clear();
    }

    /** Handles a damaged value. Returns the slot that becomes unknown, or null. */
    @Nullable
    SlotRange valueLost(RecordHeader header) {
        marks.raiseTo(header.promised(), header.highestSlot());
        long slot = header.slot();
        if (slot <= marks.floor() || chosen.containsKey(slot)) {
            return null;
        }
        unknownSlots.valueLost(slot, header.ballot());
        return new SlotRange(slot, slot);
    }

    /**
     * Handles lost records. They may have concerned any slot from above the known-chosen mark up to the highest slot.
     *
     * @param promised the promise in force after the lost records
     * @param highestSlot the highest slot of any vote or chosen value after them
     * @return the range that contains all newly unknown slots, or null
     */
    @Nullable
    SlotRange recordsLost(Ballot promised, long highestSlot) {
        marks.raiseTo(promised, highestSlot);
        long first = Math.max(marks.floor(), marks.knownChosen()) + 1;
        if (highestSlot < first) {
            return null;
        }
        SlotRange lost = new SlotRange(first, highestSlot);
        unknownSlots.recordsLost(lost);
        chosen.keySet().forEach(unknownSlots::known);
        return lost;
    }

    /** Continues from a checkpoint. */
    void raiseTo(Checkpoint before) {
        marks.raiseTo(before);
        unknownSlots.trimmed(marks.floor());
        forgetChosen();
    }

    LogSummary marks() {
        return marks;
    }

    UnknownSlots unknownSlots() {
        return unknownSlots;
    }

    /**
     * Returns the end of the known-chosen prefix, without any unknown slots at its end. A leader needs the timestamp of
     * the last slot to continue agreed time.
     */
    long knownChosen() {
        long mark = marks.knownChosen();
        return mark > marks.floor() && unknownSlots.contains(mark)
                ? unknownSlots.around(mark, 1, mark).first() - 1
                : mark;
    }

    DurableState toState(Identity identity, long lastChosenTimeMillis) {
        return new DurableState(
                identity.self(),
                identity.boot(),
                identity.founding(),
                identity.activated(),
                marks.promised(),
                marks.attempt(),
                marks.floor(),
                knownChosen(),
                lastChosenTimeMillis,
                withoutUnknown(votes),
                List.copyOf(chosen.values()),
                unknownSlots.ranges(),
                identity.voteless());
    }

    /** Omits votes for unknown slots. Reporting an older vote would claim that the node accepted nothing newer. */
    private List<Proposal> withoutUnknown(Map<Long, Proposal> proposals) {
        List<Proposal> certain = new ArrayList<>();
        for (Proposal proposal : proposals.values()) {
            if (!unknownSlots.contains(proposal.slot())) {
                certain.add(proposal);
            }
        }
        return certain;
    }
}
