// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstSegmentTest {
    private static final ClusterId CLUSTER = new ClusterId("c");
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(7));
    private static final Founding FOUNDING = new Founding(
            new FoundingId(1, 2), new Membership(1, List.of(SELF), List.of(), new QuorumSystem.Majority(), 8));

    @TempDir
    Path home;

    private FileStorage storage;

    @BeforeEach
    void found() throws IOException {
        storage = new FileStorage(home);
        SegmentedJournal.format(storage, CLUSTER, SELF.node(), SELF.incarnation());
        SegmentedJournal.found(storage, CLUSTER, SELF.node(), FOUNDING);
    }

    private SegmentedJournal startOnHost() throws IOException {
        return new SegmentedJournal(
                JournalDirectory.open(storage, CLUSTER, SELF.node()), JournalOptions.DEFAULT, 0, new WriteBuffers());
    }

    @Test
    void theFirstStartWritesIntoItAndALoneJournalReadsThat() throws IOException {
        try (SegmentedJournal journal = startOnHost()) {
            journal.append(List.of(new DurableRecord.Promised(new Ballot(3, SELF), 1)));
        }
        SegmentedJournal.found(storage, CLUSTER, SELF.node(), FOUNDING);

        assertEquals(List.of("identity", "lock", SegmentHeader.fileName(1)), storage.list());
        assertEquals(
                FirstSegment.BYTES, storage.status(SegmentHeader.fileName(1)).bytes());
        try (Journal journal = SegmentedJournal.open(storage, CLUSTER, SELF.node(), JournalOptions.DEFAULT)) {
            assertEquals(new Ballot(3, SELF), journal.recovered().promised());
            assertEquals(2, journal.recovered().boot());
            assertEquals(List.of(), journal.damage());
        }
    }

    /** The first process may have lost record 1, but written record 2. That would follow a new record 1. */
    @Test
    void aSecondStartBeginsANewSegmentEvenIfItFindsNoRecord() throws IOException {
        startOnHost().close();

        try (SegmentedJournal journal = startOnHost()) {
            assertEquals(2, journal.appender().lastSegment());
        }
    }
}
