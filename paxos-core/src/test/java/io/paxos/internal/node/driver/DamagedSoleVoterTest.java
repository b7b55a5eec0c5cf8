// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.protocol.ProtocolLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A sole voter that restarts with damage from its commit index onwards. See {@code UncertainVoters}. */
class DamagedSoleVoterTest {
    private static final DriverOptions OPTIONS =
            DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000);

    private final TurnedCluster cluster = new TurnedCluster(1, OPTIONS);
    private final TurnedNode node = cluster.settle();
    private DurableState intact;
    private Membership membership;

    @BeforeEach
    void recoverTheIntactState() {
        cluster.run(500);
        intact = node.log.recover(node.self, 2);
        membership = intact.founding().membership();
    }

    @Test
    void aDamagedSlotThatIsNotAppliedPreventsTheElection() {
        assertFalse(startsAnElection(intact.knownChosen() - 1, null));
    }

    @Test
    void damagedSlotsAboveTheCommitIndexNeedNotBeApplied() {
        assertTrue(startsAnElection(intact.knownChosen(), null));
    }

    @Test
    void aStoredHistoryShowsThatTheDamageHidesNoChange() {
        assertTrue(startsAnElection(intact.knownChosen() - 1, new MembershipHistory(1, 1, membership, 1, null)));
    }

    /** Runs a new driver for two seconds. Its reads and writes never end, so it applies no further slot. */
    private boolean startsAnElection(long appliedSlot, @Nullable MembershipHistory history) {
        DurableState damaged = new DurableState(
                intact.self(),
                intact.boot(),
                intact.founding(),
                intact.activated(),
                intact.promised(),
                intact.attempt(),
                intact.floor(),
                intact.knownChosen(),
                intact.lastChosenTimeMillis(),
                List.of(),
                List.of(),
                List.of(new SlotRange(intact.knownChosen(), intact.knownChosen() + 5)),
                false,
                history);
        Driver driver = cluster.node(node.log, damaged, new RestorePoint(appliedSlot, 0, 0)).driver;
        for (long nowMillis = 0; nowMillis < 2_000; nowMillis += TurnedCluster.TICK_MILLIS) {
            driver.beginIteration(nowMillis, false);
            driver.endIteration();
        }
        return driver.status().replica().promised().isAbove(intact.promised());
    }
}
