// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.protocol.ProtocolLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DiskMonitorTest {

    @Test
    void waitForSpaceIsNotCountedAgainstTheDisk() {
        PauseAwareClock clock = new PauseAwareClock(Long.MAX_VALUE, 1);
        DiskTimeouts limits = new DiskTimeouts(500, 1_000, 30_000);
        DiskMonitor watch = new DiskMonitor(
                DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, limits), clock);
        clock.advance(0);
        watch.onWrite(1, List.of(new DurableRecord.KnownChosen(1)));
        watch.onJournalSpace(false, "full");
        assertFalse(watch.isBlocked());

        clock.advance(100_000);
        watch.observe();
        assertNull(watch.reasonToStop());
        assertTrue(watch.isBlocked());

        watch.onJournalSpace(true, "");
        watch.observe();
        assertEquals(DiskStatus.HEALTHY, watch.report());
        assertNull(watch.reasonToStop());
        assertFalse(watch.isBlocked());

        clock.advance(130_001);
        assertNotNull(watch.reasonToStop());
    }
}
