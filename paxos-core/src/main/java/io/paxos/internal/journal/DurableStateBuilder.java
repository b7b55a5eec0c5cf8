// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link DurableState} from journal records and reports of damage. Damage can make slots
 * {@linkplain UnknownSlots unknown}. The builder keeps only values above the known-chosen mark (the commit index), so
 * its memory does not grow with the log.
 */
final class DurableStateBuilder {

    private final LogSummary summary = new LogSummary();
    private final UnknownSlots unknownSlots = new UnknownSlots();
    private final SkippedChanges skippedChanges = new SkippedChanges();
    private final TreeMap<Long, Proposal> votes = new TreeMap<>();
    private final TreeMap<Long, Proposal> chosen = new TreeMap<>();

    void apply(DurableRecord record) {
        summary.apply(record);
        if (record instanceof DurableRecord.Accepted accepted) {
            keep(votes, accepted.proposal());
            unknownSlots.onVote(accepted.proposal(), summary.knownChosen());
        } else if (record instanceof DurableRecord.Chosen fetched) {
            keep(chosen, fetched.proposal());
            unknownSlots.markKnown(fetched.proposal().slot());
        } else if (record instanceof DurableRecord.KnownChosen) {
            forgetUpToKnownChosen();
        } else if (record instanceof DurableRecord.Trimmed) {
            unknownSlots.onTrimmed(summary.floor());
            forgetUpToKnownChosen();
        }
    }

    private void keep(Map<Long, Proposal> proposals, Proposal proposal) {
        skippedChanges.note(proposal);
        if (proposal.slot() > summary.knownChosen()) {
            proposals.put(proposal.slot(), proposal);
        }
    }

    private void forgetUpToKnownChosen() {
        votes.headMap(summary.knownChosen(), true).clear();
        chosen.headMap(summary.knownChosen(), true).clear();
    }

    /** Handles a damaged value. Returns the slot that becomes unknown, or null. */
    @Nullable
    SlotRange onValueLost(RecordHeader header) {
        summary.raiseTo(header.promised(), header.highestSlot());
        long slot = header.slot();
        if (slot <= summary.floor() || chosen.containsKey(slot)) {
            return null;
        }
        unknownSlots.onValueLost(slot, header.ballot());
        return new SlotRange(slot, slot);
    }

    /**
     * Handles lost records. They may have concerned any slot from above the known-chosen mark up to the highest slot.
     *
     * @param promised the highest promised ballot after the lost records
     * @param highestSlot the highest slot of any vote or chosen value, including those in the lost records
     * @return the range that contains all newly unknown slots, or null
     */
    @Nullable
    SlotRange onRecordsLost(Ballot promised, long highestSlot) {
        summary.raiseTo(promised, highestSlot);
        long first = Math.max(summary.floor(), summary.knownChosen()) + 1;
        if (highestSlot < first) {
            return null;
        }
        SlotRange lost = new SlotRange(first, highestSlot);
        unknownSlots.onRecordsLost(lost);
        chosen.keySet().forEach(unknownSlots::markKnown);
        return lost;
    }

    /** Continues from a checkpoint. */
    void raiseTo(Checkpoint checkpoint) {
        summary.raiseTo(checkpoint);
        unknownSlots.onTrimmed(summary.floor());
        forgetUpToKnownChosen();
    }

    /** See {@link SkippedChanges#missingHistory}. The reader must cover the whole log. */
    @Nullable
    MembershipHistory missingHistory(JournalDirectory directory, ChosenValueReader reader) throws IOException {
        return skippedChanges.missingHistory(directory, reader, this);
    }

    /** Returns whether {@link #missingHistory} will read the log. */
    boolean mayLackHistory(Identity identity) {
        return identity.history() == null && skippedChanges.hasCandidates();
    }

    LogSummary summary() {
        return summary;
    }

    UnknownSlots unknownSlots() {
        return unknownSlots;
    }

    /**
     * Returns the known-chosen mark, lowered to exclude any unknown slots at its end. The last chosen slot must be
     * readable, because a new leader continues the cluster's clock from that slot's timestamp.
     */
    long knownChosen() {
        long mark = summary.knownChosen();
        return mark > summary.floor() && unknownSlots.contains(mark)
                ? unknownSlots.rangeAround(mark, 1, mark).first() - 1
                : mark;
    }

    DurableState toState(Identity identity, long knownChosenTimeMillis) {
        return new DurableState(
                identity.self(),
                identity.boot(),
                identity.founding(),
                identity.activated(),
                summary.promised(),
                summary.attempt(),
                summary.floor(),
                knownChosen(),
                knownChosenTimeMillis,
                withoutUnknown(votes),
                List.copyOf(chosen.values()),
                unknownSlots.ranges(),
                identity.voteless(),
                identity.history());
    }

    /**
     * Omits the votes for unknown slots. The lost record may have been a newer vote, and a new leader must not mistake
     * the surviving older vote for this node's latest.
     */
    private List<Proposal> withoutUnknown(Map<Long, Proposal> proposals) {
        return proposals.values().stream()
                .filter(proposal -> !unknownSlots.contains(proposal.slot()))
                .toList();
    }
}
