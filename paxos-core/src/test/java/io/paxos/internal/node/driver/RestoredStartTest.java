// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.RestorePoint;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests startup from a snapshot that covers at least the journal's known-chosen prefix. */
class RestoredStartTest {

    /**
     * The first iteration writes the floor. If the age of that write counted from the clock's origin, the disk would
     * appear stalled.
     */
    @Test
    void ageOfTheFirstWriteCountsFromTheFirstIteration() {
        TurnedCluster cluster = new TurnedCluster(3);
        cluster.settle();
        TurnedNode node = cluster.followers().get(0);
        DurableState remembered = node.log.recover(node.self, 2);
        RestorePoint restored = new RestorePoint(remembered.knownChosen() + 10, 5_000, 100);
        TurnedNode restarted = cluster.node(node.log, remembered, restored);
        Driver again = restarted.driver;

        again.beginIteration(1_000_000_000, false);
        again.endIteration();
        again.beginIteration(1_000_000_010, false);
        again.endIteration();

        assertEquals(List.of(), restarted.stops);
        assertEquals(restored.slot(), again.status().floor());
        assertEquals(10, again.status().oldestUnforcedMillis());
    }

    /**
     * The empty log has no timestamp. If the leader started at 0, agreed time would stall until its clock caught up.
     */
    @Test
    void leaderWithAnEmptyLogContinuesFromTheSnapshotTime() {
        TurnedCluster cluster = new TurnedCluster(1);
        TurnedNode before = cluster.settle();
        cluster.run(1_000);
        long end = before.log.recover(before.self, 2).knownChosen();
        before.log.append(List.of(new DurableRecord.Trimmed(end)));

        TurnedNode again = cluster.restart(1, 2, before.log, new RestorePoint(end, 1_000_000, 100));
        cluster.run(2_000);

        List<Proposal> led = again.log.readChosen(new SlotRange(end + 1, end + 1), 1);
        assertEquals(1, led.size(), "it led, and chose");
        long stamp = Batch.agreedTimeMillisOf(led.get(0).value());
        assertTrue(stamp >= 1_000_000, "agreed time is " + stamp);
    }
}
