// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ReplayCostTest {
    private final ReplayCost cost = new ReplayCost(20);

    /** Counts a little more than this much work. */
    private void work(long millis) {
        cost.onExecuted(millis / 10 + 1, millis);
    }

    private void snapshot(long beginMillis, long endMillis) {
        cost.onBegun(1, true, beginMillis);
        cost.onSaved(endMillis);
    }

    @Test
    void aCloseNeedsLessWorkThanARunningNode() {
        work(99);
        assertFalse(cost.isSnapshotDueAtClose());
        work(1);
        assertTrue(cost.isSnapshotDueAtClose());
        work(149);
        assertFalse(cost.isSnapshotDue(0));
        work(1);
        assertTrue(cost.isSnapshotDue(0));
    }

    @Test
    void trivialCommandsAndSlotsCountWithoutAMeasuredTime() {
        cost.onExecuted(100_000, 0);
        cost.onApplied(2_499, 2_499, 0);
        assertFalse(cost.isSnapshotDue(0));
        cost.onApplied(2_500, 1, 0);
        assertTrue(cost.isSnapshotDue(0));
    }

    @Test
    void aPauseOfTheProcessIsNoWork() {
        cost.onExecuted(1, 60_000);
        assertFalse(cost.isSnapshotDueAtClose());
    }

    @Test
    void anExplicitIntervalTurnsEarlySnapshotsOff() {
        var off = new ReplayCost(0);
        off.onExecuted(1_000_000, 60_000);
        off.onRepeated(60_000);
        off.onApplied(1_000_000, 1_000_000, 0);
        assertFalse(off.isSnapshotDue(0));
        assertFalse(off.isSnapshotDueAtClose());
    }

    @Test
    void theReplayMustTakeFourTimesAsLongAsASnapshot() {
        snapshot(0, 500);
        work(1_990);
        assertFalse(cost.isSnapshotDue(1_000_000));
        work(10);
        assertTrue(cost.isSnapshotDue(1_000_000));
    }

    @Test
    void aSnapshotIsFollowedByAPauseOfTwentyTimesItsDuration() {
        snapshot(0, 100);
        work(10_000);
        assertFalse(cost.isSnapshotDue(2_099));
        assertTrue(cost.isSnapshotDue(2_100));
    }

    @Test
    void theWaitForEarlierSlotsIsNoPartOfTheDuration() {
        cost.onBegun(7, true, 0);
        cost.onApplied(7, 7, 5_000);
        cost.onApplied(8, 1, 5_009);
        cost.onSaved(5_010);
        work(250);
        assertFalse(cost.isSnapshotDue(5_209));
        assertTrue(cost.isSnapshotDue(5_210));
    }

    @Test
    void aLargeStateDoesNotDelayAClose() {
        cost.onRestored(100 << 20);
        work(60_000);
        assertFalse(cost.isSnapshotDueAtClose());
        assertTrue(cost.isSnapshotDue(0));
    }

    @Test
    void aFailedSnapshotIsRepeatedAfterTwiceTheWork() {
        work(300);
        cost.onBegun(1, true, 0);
        cost.onNotSaved(0);
        work(290);
        assertFalse(cost.isSnapshotDue(0));
        assertFalse(cost.isSnapshotDueAtClose());
        work(11);
        assertTrue(cost.isSnapshotDue(0));
    }

    @Test
    void manyFilesOfEventsMakeEarlySnapshotsRarer() {
        for (int i = 0; i < 64; i++) {
            cost.onEvents();
            snapshot(0, 0);
        }
        work(490);
        assertFalse(cost.isSnapshotDue(0));
        work(10);
        assertTrue(cost.isSnapshotDue(0));
    }
}
