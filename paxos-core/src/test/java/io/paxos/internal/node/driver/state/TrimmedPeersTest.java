// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that has applied slot 10 chooses when and where to fetch the state. */
class TrimmedPeersTest {

    private static final NodeId A = new NodeId(1);
    private static final NodeId B = new NodeId(2);
    private static final NodeId C = new NodeId(3);
    private static final List<NodeId> OTHERS = List.of(A, B, C);

    private final TrimmedPeers peers =
            new TrimmedPeers(new ApplyFeed(10, 10, 1_000, 1_000, 10), (to, message) -> {}, 100);

    private void answer(NodeId from, long floor, long knownChosen) {
        peers.onPrefix(from, knownChosen);
        peers.add(new Notice.SnapshotNeeded(from, floor), 0);
    }

    @Test
    void membersThatLagTooDoNotDelayTheFetch() {
        answer(A, 90, 100);
        peers.onPrefix(B, 10);
        peers.onPrefix(C, 3);
        assertEquals(new Notice.SnapshotNeeded(A, 90), peers.poll(OTHERS, 1));
    }

    @Test
    void memberThatMayHaveTheLogDelaysTheFetch() {
        answer(A, 90, 100);
        peers.onPrefix(B, 10);
        peers.onPrefix(C, 11);
        assertNull(peers.poll(OTHERS, 399));
        assertEquals(new Notice.SnapshotNeeded(A, 90), peers.poll(OTHERS, 400));
    }

    @Test
    void answerFromBeforeTheWaitDoesNotCount() {
        peers.onPrefix(B, 10);
        answer(A, 90, 100);
        peers.onPrefix(C, 10);
        assertNull(peers.poll(OTHERS, 1));
    }

    @Test
    void stateIsNotFetchedFromAMemberWhoseLogEndsBelowTheNextFloor() {
        answer(C, 20, 49);
        answer(A, 90, 100);
        answer(B, 50, 90);
        assertEquals(new Notice.SnapshotNeeded(B, 50), peers.poll(OTHERS, 1));
    }

    @Test
    void lowestFloorIsChosenIfTheLogsConnect() {
        answer(C, 20, 50);
        answer(A, 90, 100);
        answer(B, 50, 90);
        assertEquals(new Notice.SnapshotNeeded(C, 20), peers.poll(OTHERS, 1));
    }

    @Test
    void membersThatWereSilentBeforeAnInstallationDelayTheNextFetchByOneTimeout() {
        answer(A, 90, 100);
        assertEquals(new Notice.SnapshotNeeded(A, 90), peers.poll(OTHERS, 400));
        peers.onInstalled(10);
        peers.add(new Notice.SnapshotNeeded(A, 95), 1_000);
        assertNull(peers.poll(OTHERS, 1_099));
        assertEquals(new Notice.SnapshotNeeded(A, 95), peers.poll(OTHERS, 1_100));
    }

    @Test
    void sourceOfAnInstallationGetsTheFullTimeToProvideItsLog() {
        answer(A, 90, 100);
        assertEquals(new Notice.SnapshotNeeded(A, 90), peers.poll(OTHERS, 400));
        peers.onInstalled(10);
        peers.add(new Notice.SnapshotNeeded(B, 95), 1_000);
        assertNull(peers.poll(OTHERS, 1_399));
    }

    @Test
    void nodeWithALogAfterItsInstallationWaitsTheFullTime() {
        answer(A, 90, 100);
        assertEquals(new Notice.SnapshotNeeded(A, 90), peers.poll(OTHERS, 400));
        peers.onInstalled(9);
        peers.add(new Notice.SnapshotNeeded(A, 95), 1_000);
        assertNull(peers.poll(OTHERS, 1_399));
    }
}
