// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.SnapshotId;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests when snapshots are taken and how far the log is trimmed.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>two concurrent snapshots on one member
 *   <li>all members taking a snapshot at the same time
 *   <li>trimming slots that a fetching member needs (R7)
 * </ul>
 */
class SnapshotScheduleTest {

    private static SnapshotSchedule every(long bytes, long slots, long seed) {
        return new SnapshotSchedule(new SnapshotOptions(bytes, slots, 5_000, 100, 4, 0, 600_000, 100), seed);
    }

    /** Returns the number of applied bytes at which the first snapshot is due. Each slot has 100 bytes. */
    private static long firstDue(long seed) {
        SnapshotSchedule schedule = every(10_000, 0, seed);
        long bytes = 0;
        while (!schedule.begin()) {
            schedule.applied(1, 100);
            bytes += 100;
        }
        return bytes;
    }

    @Test
    void membersTakeSnapshotsAtDifferentTimes() {
        TreeSet<Long> due = new TreeSet<>();
        for (long seed = 0; seed < 50; seed++) {
            due.add(firstDue(seed));
        }
        assertTrue(due.first() >= 7_500 && due.last() <= 12_600, due.toString());
        assertTrue(due.size() > 20, due.toString());
    }

    @Test
    void snapshotsDoNotOverlapAndTheIntervalCountsFromTheLastStart() {
        SnapshotSchedule schedule = every(0, 10, 1);
        schedule.applied(13, 0);
        assertTrue(schedule.begin());
        schedule.applied(13, 0);
        assertFalse(schedule.begin(), "one is being taken");
        schedule.taken(13, 500);
        assertTrue(schedule.begin());
        schedule.notTaken();
        assertFalse(schedule.begin());
        schedule.applied(13, 0);
        assertTrue(schedule.begin());
    }

    @Test
    void disabledScheduleStillAllowsManualSnapshots() {
        SnapshotSchedule schedule = every(0, 0, 1);
        schedule.applied(1L << 40, 1L << 40);
        assertFalse(schedule.begin());
        assertTrue(schedule.beginNow());
        schedule.notTaken();
        assertTrue(schedule.beginNow(), "a failed attempt can be repeated");
    }

    @Test
    void fetchDelaysTrimmingWithinTimeAndSizeBounds() {
        SnapshotSchedule schedule = every(0, 10, 1);
        assertEquals(40, schedule.floorWithin(40, 0));
        schedule.onPieceSent(of(30), 1_000);
        assertEquals(30, schedule.floorWithin(40, 2_000));
        assertEquals(of(30), schedule.held(2_000));
        assertEquals(20, schedule.floorWithin(20, 2_000));
        assertEquals(40, schedule.floorWithin(40, 6_001), "the hold has expired");
        assertEquals(SnapshotId.NONE, schedule.held(6_001));
        schedule.onPieceSent(of(30), 7_000);
        schedule.applied(10, 2_920); // each slot has 208 more bytes in the journal
        assertEquals(30, schedule.floorWithin(40, 7_000));
        schedule.applied(0, 1);
        assertEquals(40, schedule.floorWithin(40, 7_000), "too much is kept for it");
        assertEquals(SnapshotId.NONE, schedule.held(7_000));
    }

    /**
     * The peer has installed the snapshot and requests the following slots. Trimming them would force another transfer.
     */
    @Test
    void logIsKeptWhileAPeerCatchesUpAfterItsSnapshot() {
        SnapshotSchedule schedule = every(0, 10, 1);
        schedule.taken(60, 1_000);
        schedule.onPieceSent(of(30), 1_000);
        schedule.onLogRead(31, 5_000);
        assertEquals(30, schedule.floorWithin(40, 9_000));
        schedule.onLogRead(60, 9_500);
        assertEquals(30, schedule.floorWithin(40, 14_000));
        schedule.onLogRead(61, 14_400); // past the newest snapshot, so no hold is needed
        schedule.onLogRead(30, 14_400); // this peer has not installed the held snapshot
        assertEquals(40, schedule.floorWithin(40, 14_501));
        schedule.onLogRead(31, 14_600);
        assertEquals(40, schedule.floorWithin(40, 14_601), "nothing is held any more");
    }

    /** A newer snapshot may be taken at any moment, and would allow trimming the slots that the peer needs. */
    @Test
    void logIsKeptWhileAPeerCatchesUpAfterTheNewestSnapshot() {
        SnapshotSchedule schedule = every(0, 10, 1);
        schedule.taken(30, 1_000);
        schedule.onPieceSent(of(30), 1_000);
        schedule.onLogRead(31, 5_000);
        schedule.onLogRead(45, 9_500);
        schedule.taken(60, 10_000);
        assertEquals(30, schedule.floorWithin(40, 14_000));
    }

    @Test
    void olderOfTwoFetchedSnapshotsIsHeld() {
        SnapshotSchedule schedule = every(0, 10, 1);
        schedule.onPieceSent(of(30), 1_000);
        schedule.onPieceSent(of(60), 2_000);
        assertEquals(of(30), schedule.held(3_000));
        schedule.onPieceSent(of(60), 6_001); // the first hold has expired
        assertEquals(of(60), schedule.held(6_001));
        schedule.onPieceSent(of(45), 6_002);
        assertEquals(of(45), schedule.held(6_002));
    }

    @Test
    void aNearlyFullVolumeEndsTheRetentionForAPeer() {
        SnapshotSchedule schedule = every(0, 10, 1);
        schedule.onPieceSent(of(30), 1_000);
        schedule.releaseServed();
        assertEquals(40, schedule.floorWithin(40, 1_000));
        assertEquals(40, schedule.floorWithinCopy(40, 1_000));
    }

    @Test
    void aNearlyFullVolumeCountsTheHeadersTowardsTheInterval() {
        SnapshotSchedule schedule = every(10_000, 0, 1);
        schedule.applied(20, 1_000);
        schedule.hasten(false);
        assertFalse(schedule.begin());
        schedule.applied(40, 1_000);
        assertFalse(schedule.begin());
        schedule.hasten(false);
        assertTrue(schedule.begin());
    }

    private static SnapshotId of(long slot) {
        return new SnapshotId(slot, 1_000, 7);
    }
}
