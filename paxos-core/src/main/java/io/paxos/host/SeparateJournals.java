// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.journal.Journal;
import io.paxos.journal.JournalInspection;
import io.paxos.journal.JournalOptions;
import io.paxos.journal.SegmentedJournal;
import io.paxos.journal.SurvivingLog;
import io.paxos.model.Founding;
import io.paxos.model.Incarnation;
import io.paxos.node.NodeStart;
import io.paxos.storage.Storage;
import java.io.IOException;

/** Gives each replica a {@link SegmentedJournal} in its own directory. */
record SeparateJournals(JournalOptions options) implements HostJournals {

    @Override
    public void format(NodeStart replica, Incarnation incarnation) throws IOException {
        SegmentedJournal.format(replica.directory(), replica.cluster(), replica.node(), incarnation);
    }

    @Override
    public JournalInspection.Owner ownerOf(Storage directory) throws IOException {
        return SurvivingLog.ownerOf(directory);
    }

    @Override
    public void adopt(NodeStart replica, Founding founding) throws IOException {
        replica.adopt(founding);
    }

    @Override
    public void renounceVote(NodeStart replica) throws IOException {
        SegmentedJournal.renounceVote(replica.directory(), replica.cluster(), replica.node());
    }

    @Override
    public Journal open(NodeStart replica, boolean hasStore) throws IOException {
        return replica.open(options, hasStore);
    }

    @Override
    public void release(Storage directory) throws IOException {
        if (SurvivingLog.isInUse(directory)) {
            throw new IOException(directory + " is still in use");
        }
    }
}
