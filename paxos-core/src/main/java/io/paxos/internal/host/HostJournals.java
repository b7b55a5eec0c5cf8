// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.host.agent.HostStorage;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SharingJournals;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;

/** Keeps the logs of a host's replicas. Threads may work on different replicas at once. */
public final class HostJournals {
    private final HostStorage storage;
    private final JournalOptions options;
    private final HostLog log;
    private final SharingJournals journals;

    HostJournals(HostStorage storage, JournalOptions options, HostLog log) {
        this.storage = storage;
        this.options = options;
        this.log = log;
        this.journals = new SharingJournals(log);
    }

    public HostLog log() {
        return log;
    }

    /** Returns the journals that share the host log. They know the incarnations of all directories. */
    public SharingJournals sharing() {
        return journals;
    }

    /** Recovers a log for its node, which closes it. */
    Journal open(NodeStart replica, boolean hasStore) throws IOException {
        return replica.open(journals, options, hasStore);
    }

    /**
     * Ends the host's use of a log. Afterwards the directory may be kept or deleted.
     *
     * @throws IOException if the log is still open
     */
    public void release(Storage directory) throws IOException {
        checkIo(!SurvivingLog.isInUse(directory), directory + " is still in use");
        try {
            journals.settle(directory);
        } catch (IOException unusable) {
            // Damage or a full disk must not prevent a deletion. The host log keeps the entries for a kept directory.
        }
    }

    /**
     * Settles the replicas that have failed or never started, and closes the host log. Call it on the log's writer,
     * after all replicas have closed.
     *
     * @return why directories still need the host log
     */
    public List<String> close() throws IOException {
        return HostLogSettlement.settleAndClose(storage, log, log.mayBeNeeded() ? storage.list() : List.of());
    }
}
