// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.journal.SharingJournals;
import io.paxos.internal.model.Founding;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;

/**
 * Prepares and opens the log in a node's directory. A directory that replaces a lost one must never vote, because it
 * lacks the earlier promises.
 */
public record NodeStart(Storage directory, ClusterId cluster, NodeId node) {

    /** What the operator has stated about the node. */
    public enum Intent {
        /** The directory must hold a log. */
        RESTART,
        /** An empty directory becomes that of a founding member. */
        FOUND,
        /** The node gets a vote only by a membership change. A founding voter with its log keeps its vote. */
        JOIN
    }

    /** The state of the directory after {@link #prepare}. */
    public enum Preparation {
        HAD_LOG,
        FORMATTED,
        /** The node must not start, because its disk may be lost or not mounted. */
        LACKS_LOG
    }

    /** Formats an empty directory with this incarnation, or ends the vote of a log, as the intent requires. */
    public Preparation prepare(Intent intent, Incarnation incarnation) throws IOException {
        boolean isVoteless = intent == Intent.JOIN;
        if (SegmentedJournal.isFormatted(directory)) {
            if (isVoteless) {
                renounceVote();
            }
            return Preparation.HAD_LOG;
        }
        if (isVoteless) {
            SegmentedJournal.formatVoteless(directory, cluster, node, incarnation);
        } else if (intent == Intent.FOUND) {
            SegmentedJournal.format(directory, cluster, node, incarnation);
        } else {
            return Preparation.LACKS_LOG;
        }
        return Preparation.FORMATTED;
    }

    private void renounceVote() throws IOException {
        try {
            SegmentedJournal.renounceVote(directory, cluster, node);
        } catch (JournalException refused) {
            if (refused.kind() != JournalException.Kind.ALREADY_FORMATTED) {
                throw refused;
            }
        }
    }

    /** Stores and activates a founding that names this directory, so that the node need not negotiate one. */
    public void adopt(Founding founding) throws IOException {
        adopt(founding, 0);
    }

    /** Like {@link #adopt(Founding)}, for a log that begins after the floor. The node fetches a missing state. */
    public void adopt(Founding founding, long floor) throws IOException {
        SegmentedJournal.found(directory, cluster, node, founding, floor);
    }

    /** Locks the directory, and recovers its log. */
    public Journal open(JournalOptions options, boolean hasStore) throws IOException {
        return SegmentedJournal.open(directory, cluster, node, options, NodeWorkers.coveredSlotOf(directory, hasStore));
    }

    /** Like {@link #open(JournalOptions, boolean)}, for a replica of a host. */
    public Journal open(SharingJournals journals, JournalOptions options, boolean hasStore) throws IOException {
        return journals.open(directory, cluster, node, options, NodeWorkers.coveredSlotOf(directory, hasStore));
    }
}
