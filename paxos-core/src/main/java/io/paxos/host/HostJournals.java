// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.journal.Journal;
import io.paxos.journal.JournalInspection;
import io.paxos.model.Founding;
import io.paxos.model.Incarnation;
import io.paxos.node.NodeStart;
import io.paxos.storage.Storage;
import java.io.IOException;

/** Keeps the logs of a host's replicas. Threads may work on different replicas at once. */
interface HostJournals {
    /** Creates an empty log. */
    void format(NodeStart replica, Incarnation incarnation) throws IOException;

    /** Reads the identity of a log, which may be open. */
    JournalInspection.Owner ownerOf(Storage directory) throws IOException;

    /** Stores and activates the founding in a closed log that it names. */
    void adopt(NodeStart replica, Founding founding) throws IOException;

    /** Marks a closed log, so that it gets a vote only by a membership change. */
    void renounceVote(NodeStart replica) throws IOException;

    /** Recovers a log for its node, which closes it. */
    Journal open(NodeStart replica, boolean hasStore) throws IOException;

    /**
     * Ends the host's use of a log. Afterwards the directory alone holds the whole log, and may be kept or deleted.
     *
     * @throws IOException if the log is still open
     */
    void release(Storage directory) throws IOException;
}
