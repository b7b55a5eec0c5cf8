// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.NodeProcesses;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.client.CommandOutcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A directory is copied, its node runs once more, and the copy is restored. The node then repeats a boot number. */
class RestoredDirectoryTest {

    private TurnedCluster cluster = new TurnedCluster(3);

    private void write(int number, int commands) {
        cluster.settle();
        for (int i = 0; i < commands; i++) {
            List<CommandOutcome> outcomes = cluster.node(number).submit("written at " + cluster.nowMillis, 5_000);
            cluster.runUntil("the command is answered", () -> !outcomes.isEmpty());
        }
        cluster.run(300);
    }

    /** Leaves n3 on its restored directory. The other nodes have restarted, and remember nothing about n3. */
    private TurnedNode restoreThirdNode() {
        write(3, 1);
        RecordLog copy = cluster.node(3).log.copy();
        cluster.restart(3, 2);
        write(3, 1);
        cluster.down.add(3);
        cluster.restart(1, 2);
        cluster.restart(2, 2);
        cluster.settle();
        TurnedNode restored = cluster.restart(3, 2, copy);
        cluster.tick();
        return restored;
    }

    private static void assertStoppedAsCopy(TurnedNode node) {
        assertTrue(node.journal.markedAsCopy);
        assertEquals(1, node.stops.size(), node.stops::toString);
        assertTrue(node.stops.get(0).matches(".*used boot 2 .*copy of its directory.* join.*"), node.stops::toString);
    }

    private static InstallResult snapshot(long ownDue, long processId) {
        return new InstallResult(
                new SnapshotId(50, 100, 7),
                false,
                new RestorePoint(50, 0, 100),
                ownDue,
                List.of(),
                Long.MAX_VALUE,
                false,
                processId);
    }

    @Test
    void theCopyStopsBeforeItAcknowledgesACommand() {
        TurnedNode copy = restoreThirdNode();
        List<CommandOutcome> outcomes = copy.submit("new", 5_000);
        cluster.run(2_000);
        assertEquals(List.of(), outcomes);
        assertStoppedAsCopy(copy);
    }

    @Test
    void theCopyStopsWhenASnapshotContainsTheOtherOpening() {
        TurnedNode copy = restoreThirdNode();
        copy.applyStuck = true;
        List<CommandOutcome> outcomes = copy.submit("new", 5_000);
        cluster.run(1_000);
        copy.driver.snapshotReceiver().onInstallFinished(snapshot(3, 4_711));
        assertEquals(List.of(), outcomes);
        assertStoppedAsCopy(copy);
    }

    @Test
    void theCopyStopsWhenASnapshotWithoutProcessIdsContainsCommandsThatItNeverSent() {
        TurnedNode copy = restoreThirdNode();
        copy.driver.snapshotReceiver().onInstallFinished(snapshot(3, NodeProcesses.UNKNOWN));
        assertStoppedAsCopy(copy);
    }

    @Test
    void everyMemberNamesTheCauseWhenTheLogsHaveForked() {
        assertForkIsReported(20, 0);
        assertForkIsReported(1, 1);
        assertForkIsReported(1, 300);
    }

    /** n1 and n3 choose values without n2. Then n2 and the restored n3 choose other values for the same slots. */
    private void assertForkIsReported(int lostWrites, int newWrites) {
        cluster = new TurnedCluster(3);
        write(3, 1);
        RecordLog copy = cluster.node(3).log.copy();
        cluster.down.add(2);
        cluster.restart(3, 2);
        write(3, lostWrites);
        cluster.down.add(1);
        cluster.restart(2, 2);
        cluster.restart(3, 2, copy);
        write(2, newWrites);

        TurnedNode returned = cluster.restart(1, 2);
        cluster.lost = sent -> sent.frame().sender().equals(returned.self) && !returned.stops.isEmpty();
        cluster.runUntil("n1 stops", () -> !returned.stops.isEmpty());
        assertTrue(returned.stops.get(0).contains("restored from a copy"), returned.stops::toString);
        assertFalse(returned.journal.markedAsCopy, "n1 has lost nothing");
        cluster.down.add(1);
        write(2, 1);
        for (TurnedNode node : cluster.running()) {
            assertTrue(String.valueOf(node.driver.status().divergence()).contains("restored from a copy"));
        }
    }
}
