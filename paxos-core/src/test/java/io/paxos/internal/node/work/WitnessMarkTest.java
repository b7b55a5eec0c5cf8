// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.SnapshotContent;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A start with a snapshot above the journal's mark deletes the log, which a cluster with a witness needs (M15). */
class WitnessMarkTest {
    private static final Membership FULL = votersWith(new Incarnation(3));
    private static final Membership WITNESSED = votersWith(Incarnation.ofWitness(3));

    private static Membership votersWith(Incarnation third) {
        List<MemberId> voters = List.of(
                SoleVoter.SELF, new MemberId(new NodeId(2), new Incarnation(2)), new MemberId(new NodeId(3), third));
        return new Membership(1, voters, List.of(), new QuorumSystem.Majority(), 4);
    }

    /** Returns the slot of the newest snapshot, after a request to write slot 9 without a mark. */
    private static long writtenSlot(Membership founding, MembershipHistory history) {
        SnapshotTasks tasks = new SoleVoter().workers.snapshots();
        var capture = new SnapshotContent(9, 0, 0, new byte[0], out -> {}, history, LogIndex.startingAfter(9, 0));
        tasks.run(new SnapshotTask.Write(new Founding(new FoundingId(7, 8), founding), capture, null), task -> {});
        return tasks.files.newest().slot();
    }

    @Test
    void aSnapshotWaitsForTheMarkWhileAWitnessVotes() {
        assertEquals(0, writtenSlot(WITNESSED, null));
        assertEquals(0, writtenSlot(FULL, new MembershipHistory(1, 2, WITNESSED, 6, FULL)));
        assertEquals(0, writtenSlot(WITNESSED, new MembershipHistory(1, 2, FULL, 6, WITNESSED)));
    }

    @Test
    void aSnapshotDoesNotWaitWithoutAWitness() {
        assertEquals(9, writtenSlot(FULL, null));
        assertEquals(9, writtenSlot(WITNESSED, new MembershipHistory(1, 7, FULL, 6, null)));
    }
}
