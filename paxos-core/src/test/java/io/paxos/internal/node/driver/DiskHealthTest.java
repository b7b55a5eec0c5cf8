// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.protocol.Timing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a disk counts as slow and when it recovers. Catches missing or endless hysteresis. */
class DiskHealthTest {

    private final DiskHealth disk = new DiskHealth(new DiskTimeouts(500, 2_000, 30_000));

    @Test
    void diskIsSlowOnlyWhenAWriteExceedsTheBound() {
        disk.observe(500, 1_000);
        assertTrue(disk.isFitToLead());
        disk.observe(501, 1_001);
        assertFalse(disk.isFitToLead());
        assertTrue(disk.mayVote());
    }

    @Test
    void diskRecoversAfterWritesStayWithinHalfTheBound() {
        disk.observe(600, 1_000);
        disk.observe(250, 2_999);
        assertFalse(disk.isFitToLead());
        disk.observe(251, 2_999);
        disk.observe(0, 4_998);
        assertFalse(disk.isFitToLead(), "the recovery period restarted at 2,999");
        disk.observe(0, 4_999);
        assertTrue(disk.isFitToLead());
        disk.observe(499, 5_000);
        assertTrue(disk.isFitToLead());
    }

    /** Without hysteresis, a disk that stalls every second would move the leadership every second. */
    @Test
    void frequentSpikesKeepTheDiskSlow() {
        int changes = 0;
        boolean fit = true;
        for (long now = 0; now < 60_000; now += 10) {
            disk.observe(now % 1_000 < 600 ? now % 1_000 : 0, now);
            changes += disk.isFitToLead() == fit ? 0 : 1;
            fit = disk.isFitToLead();
        }
        assertEquals(1, changes);
    }

    @Test
    void reportListsTheDiskProblems() {
        assertEquals(DiskStatus.HEALTHY, disk.report());
        disk.observe(812, 1_000);
        assertEquals(new DiskStatus(false, true, List.of("disk slow: oldest write 812 ms")), disk.report());
        disk.observe(0, 1_300);
        assertEquals(
                List.of("disk slow: oldest write was 812 ms, healthy again for 300 of 2000 ms"),
                disk.report().reasons());
        disk.onJournalSpace(false, "no next segment in data/n1: wanted 67108864 bytes, free 4096");
        assertEquals(
                List.of(
                        "disk full: no next segment in data/n1: wanted 67108864 bytes, free 4096",
                        "disk slow: oldest write was 812 ms, healthy again for 300 of 2000 ms"),
                disk.report().reasons());
        assertFalse(disk.report().mayVote());
        disk.onJournalSpace(true, "");
        disk.observe(0, 3_000);
        assertEquals(DiskStatus.HEALTHY, disk.report());
    }

    @Test
    void diskTimeoutsAreDerivedFromTheTimingAndValidated() {
        assertEquals(new DiskTimeouts(500, 1_800, 30_000), DiskTimeouts.of(Timing.DEFAULT, 30_000));
        assertEquals(
                new DiskTimeouts(3_000, 12_000, 30_000), DiskTimeouts.of(new Timing(500, 2_000, 3_000, 100), 30_000));
        assertEquals(new DiskTimeouts(100, 1_800, 100), DiskTimeouts.of(Timing.DEFAULT, 100));
        assertEquals(new DiskTimeouts(500, 1_000, 30_000), DiskTimeouts.of(new Timing(20, 100, 150, 100), 30_000));
        assertEquals(
                "resignAfterMillis: 31 is outside the allowed range 1..30",
                assertThrows(IllegalArgumentException.class, () -> new DiskTimeouts(31, 1, 30))
                        .getMessage());
        assertEquals(
                "healthyAfterMillis: 0 is outside the allowed range 1..86400000",
                assertThrows(IllegalArgumentException.class, () -> new DiskTimeouts(1, 0, 30))
                        .getMessage());
    }
}
