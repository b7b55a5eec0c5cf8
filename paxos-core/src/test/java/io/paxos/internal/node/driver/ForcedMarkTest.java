// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class ForcedMarkTest {

    private final PauseAwareClock clock = new PauseAwareClock(300, 100);
    private final ForcedMark mark =
            new ForcedMark(DurableState.fresh(new MemberId(new NodeId(1), new Incarnation(1))), clock);
    private final List<Long> reached = new ArrayList<>();

    @Test
    void aMarkCountsOnlyOnceItsOwnWriteIsForced() {
        mark.await(10, () -> reached.add(10L), Assertions::fail);
        mark.await(20, () -> reached.add(20L), Assertions::fail);
        mark.onWrite(1, new DurableRecord.KnownChosen(10));
        mark.onWrite(2, new DurableRecord.KnownChosen(20));
        mark.endIteration(true, false);
        assertEquals(List.of(), reached);

        mark.onForced(1);
        mark.endIteration(true, false);
        assertEquals(List.of(10L), reached);

        mark.onForced(2);
        mark.endIteration(true, false);
        assertEquals(List.of(10L, 20L), reached);
    }

    @Test
    void aFrozenProcessEndsNoWait() {
        clock.advance(0);
        mark.await(10, Assertions::fail, Assertions::fail);
        clock.advance(600_000);
        mark.endIteration(true, true);

        assertTrue(mark.isAwaited());
    }

    @Test
    void theWaitEndsAfterTenSecondsOrOnAFullDiskIfNoReaderNeedsTheLog() {
        mark.await(10, () -> reached.add(10L), Assertions::fail);
        clock.advance(9_999);
        mark.await(20, () -> reached.add(20L), Assertions::fail);
        mark.endIteration(true, false);
        assertEquals(List.of(), reached);

        clock.advance(10_000);
        mark.endIteration(true, false);
        assertEquals(List.of(10L), reached);

        mark.endIteration(false, false);
        assertEquals(List.of(10L, 20L), reached);
    }
}
