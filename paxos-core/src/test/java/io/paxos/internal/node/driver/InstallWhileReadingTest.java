// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.NodeProcesses;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Hazard R1: a snapshot is installed while a journal read for the state machine is in progress. */
class InstallWhileReadingTest {

    private final ApplyFeed feed = new ApplyFeed(0, 40, 1_000, 1_000, 10);

    /** The obsolete page is discarded, so a feed that waited for it would stall indefinitely. */
    @Test
    void feedDoesNotWaitForAnObsoletePage() {
        assertNotNull(feed.nextRead(1, 0));
        feed.suspend();
        assertNull(feed.nextRead(2, 0));

        feed.onSnapshotInstalled(30);
        JournalRead next = feed.nextRead(2, 0);
        assertNotNull(next);
        assertEquals(new SlotRange(31, 40), next.slots());
    }

    @Test
    void snapshotEndsTheBacklogThatItHasOvertaken() {
        feed.onPageRead(
                List.of(new Proposal(
                        1,
                        new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1))),
                        Batch.noOp(0).encode())),
                0);
        feed.suspend();

        feed.onSnapshotInstalled(30);

        assertEquals(0, feed.backlogBytes());
    }

    @Test
    void snapshotBelowAFedSlotIsRefused() {
        var ballot = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));
        var value = Batch.noOp(0).encode();
        feed.onPageRead(List.of(new Proposal(1, ballot, value), new Proposal(2, ballot, value)), 0);

        assertThrows(IllegalStateException.class, () -> feed.onSnapshotInstalled(1));
    }

    @Test
    void feedPausesWhileASnapshotIsInstalled() {
        feed.suspend();
        assertNull(feed.nextRead(1, 0));
        feed.resume();
        assertNotNull(feed.nextRead(1, 0));
    }

    @Test
    void aPageThatComesAfterTheInstallIsDropped() {
        TurnedCluster cluster = new TurnedCluster(3);
        cluster.settle().submit("x", 5_000);
        cluster.run(1_000);
        TurnedNode again = cluster.restart(1, 2);
        again.driver.beginIteration(cluster.nowMillis, false);
        again.driver.endIteration();
        JournalRead read = again.held().logReads.get(0);
        List<Proposal> page = again.log.readChosen(read.slots(), read.bytesMax());

        again.driver.beginIteration(cluster.nowMillis + 10, false);
        RestorePoint restored = new RestorePoint(50, 7, 100);
        again.driver
                .snapshotReceiver()
                .onInstallFinished(new InstallResult(
                        new SnapshotId(50, 100, 1),
                        false,
                        restored,
                        1,
                        List.of(),
                        Long.MAX_VALUE,
                        false,
                        NodeProcesses.UNKNOWN));
        again.driver.onChosenRead(read, page);
        again.driver.endIteration();

        assertEquals(1, page.get(0).slot());
        assertEquals(50, again.driver.status().applied());
        assertEquals(0, again.unappliedSlots());
    }
}
