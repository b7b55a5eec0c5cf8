// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.planned;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import org.junit.jupiter.api.Test;

/** The host n1 starts, by default without any directory of a replica. */
class StartupGuardTest {
    private final DriverStatus ready = HolderStatuses.of(new MemberId(n(1), new Incarnation(1)), false);
    private final Placement planned = planned(3, 0, 3, 3);
    private final StartupGuard guard = new StartupGuard(n(1), 100, true);

    @Test
    void hostThatHasReportedDirectoriesIsRefused() {
        assertEquals(
                "its subdirectory groups is empty, but held group 1 and 2 more. Mount it, or start with --join or"
                        + " join(true), and run host replace n1",
                assertThrows(JournalException.class, () -> guard.allowsReplicas(ready, founded(planned), 0))
                        .getMessage());
    }

    @Test
    void replicasWaitUntilTheStoredPlacementIsReplayed() throws JournalException {
        StartupGuard withDisk = new StartupGuard(n(1), 100, false);
        assertFalse(withDisk.allowsReplicas(replayedTo(7), planned, 0));
        assertFalse(withDisk.allowsReplicas(replayedTo(8), planned, 1_000));
        assertTrue(withDisk.allowsReplicas(replayedTo(9), planned, 1_001));
    }

    @Test
    void stalledReplayDelaysTheReplicasByThreeTimeouts() throws JournalException {
        StartupGuard withDisk = new StartupGuard(n(1), 100, false);
        assertFalse(withDisk.allowsReplicas(replayedTo(7), planned, 0));
        assertFalse(withDisk.allowsReplicas(replayedTo(7), planned, 299));
        assertTrue(withDisk.allowsReplicas(replayedTo(7), planned, 300));
    }

    private DriverStatus replayedTo(long slot) {
        return HolderStatuses.of(ready.self(), true, slot);
    }

    @Test
    void newHostMayCreateAndReportItsDirectories() throws JournalException {
        assertTrue(guard.allowsReplicas(ready, planned, 0));
        assertTrue(guard.allowsReplicas(ready, founded(planned), 1_000));
    }
}
