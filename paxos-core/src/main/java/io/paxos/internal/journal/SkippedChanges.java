// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the membership commands that an older release has committed without applying them. Such a release does not
 * support membership changes.
 *
 * <p>Suppose C runs such a release, and is down while A and B change the members. C returns, fetches the log, and
 * stores a commit index above the change before it stops. After its upgrade, C looks for changes only above that index.
 * C would count the initial voters indefinitely, so startup derives the missing history from the log.
 */
final class SkippedChanges {
    /** The slots in which any vote or chosen value holds a membership command. */
    private final NavigableSet<Long> candidates = new TreeSet<>();

    /** Notes a vote or a chosen value that recovery has read. */
    void note(Proposal proposal) {
        if (commandIn(proposal) != null) {
            candidates.add(proposal.slot());
        }
    }

    boolean hasCandidates() {
        return !candidates.isEmpty();
    }

    private static @Nullable Command commandIn(Proposal proposal) {
        try {
            return MembershipCommands.find(proposal.value());
        } catch (CorruptValueException noBatch) {
            return null; // the node reports such a value when it applies the slot
        }
    }

    /**
     * Returns the history that is missing from the {@link Identity} file, or null if none is missing.
     *
     * @throws JournalException if damaged slots may hide a part of that history
     */
    @Nullable
    MembershipHistory missingHistory(JournalDirectory directory, ChosenValueReader reader, DurableStateBuilder state)
            throws IOException {
        Founding founding = directory.identity().founding();
        if (founding == null || directory.identity().history() != null) {
            return null;
        }
        long knownChosen = state.summary().knownChosen();
        UnknownSlots unknown = state.unknownSlots();
        MembershipHistory history = MembershipHistory.founded(founding.membership());
        for (long slot : candidates.subSet(state.summary().floor(), false, knownChosen, true)) {
            List<Proposal> chosen = unknown.contains(slot) ? List.of() : reader.read(slot, slot, 0, unknown);
            if (chosen.isEmpty()) {
                throw refusal(directory);
            }
            Command command = commandIn(chosen.get(0));
            if (command != null) {
                if (unknown.ranges().stream().anyMatch(range -> range.first() <= knownChosen)) {
                    throw refusal(directory);
                }
                history = history.after(slot, command);
            }
        }
        return history.lastChangeSlot() == 0 ? null : history;
    }

    private static JournalException refusal(JournalDirectory directory) {
        return new JournalException(
                JournalException.Kind.DAMAGED,
                "journal directory " + directory.storage()
                        + ": damaged slots may hide a membership change that this node has not recorded."
                        + " Move the directory away, join with an empty one, and replace the member");
    }
}
