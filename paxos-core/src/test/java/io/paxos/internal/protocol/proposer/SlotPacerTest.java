// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Given;
import io.paxos.internal.protocol.SlotPace;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cases in which a command gets its slot at once, although a burst has just opened most of the window. */
class SlotPacerTest {

    private static final long NOW_MILLIS = 1_000;

    private final SlotPacer pacer = new SlotPacer();
    private final TreeMap<Long, OpenSlot> open = new TreeMap<>();

    private static OpenSlot opened(long slot, long millis) {
        Ballot ballot = new Ballot(1, Given.A);
        return new OpenSlot(new Proposal(slot, ballot, Batch.noOp(0).encode()), millis);
    }

    private void measureSlots(boolean isCrowded, long shortestMillis, long recentMillis) {
        pacer.start(64);
        pacer.setHostCrowded(isCrowded);
        for (long slot = 1; slot < 30; slot++) {
            pacer.onChosen(opened(slot, 0), slot == 1 ? shortestMillis : recentMillis);
        }
    }

    private void openAllButOne(int windowSlots, long slotMillis) {
        pacer.start(windowSlots);
        pacer.onChosen(opened(1, NOW_MILLIS - slotMillis), NOW_MILLIS);
        for (long slot = 2; slot <= windowSlots; slot++) {
            open.put(slot, opened(slot, NOW_MILLIS));
        }
    }

    @ParameterizedTest
    @CsvSource({"16, 4, false", "15, 4, true", "16, 3, true"})
    void aSmallWindowOrAFastLinkIsNotPaced(int windowSlots, long slotMillis, boolean opens) {
        openAllButOne(windowSlots, slotMillis);
        assertEquals(opens, pacer.mayOpen(open, 1, NOW_MILLIS));
    }

    @Test
    void aLargeBatchNeverWaits() {
        openAllButOne(64, 100);
        assertFalse(pacer.mayOpen(open, SlotPacer.PIPELINED_BATCH_BYTES - 1, NOW_MILLIS));
        assertTrue(pacer.mayOpen(open, SlotPacer.PIPELINED_BATCH_BYTES, NOW_MILLIS));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 1, 1, FREE",
        "30, 55, 1, 1, FREE",
        "30, 90, 1, 1, BACKLOGGED",
        "1, 8, 0, 0, IDLE",
        "1, 8, 1, 0, OPEN",
        "1, 8, 1, 1, BACKLOGGED"
    })
    void onlyALeaderWhoseSlotsWaitInQueuesJoinsWaves(
            long shortestMillis, long recentMillis, int openSlots, long queuedBytes, SlotPace pace) {
        measureSlots(true, shortestMillis, recentMillis);
        assertEquals(pace, pacer.pace(openSlots, queuedBytes));
    }

    @Test
    void aNewBallotForgetsTheMeasurement() {
        openAllButOne(64, 100);
        pacer.start(64);
        assertTrue(pacer.mayOpen(open, 1, NOW_MILLIS));
    }

    @ParameterizedTest
    @CsvSource({"true, 1, 8, 1, false", "false, 1, 8, 1, true", "true, 30, 37, 1, true", "true, 1, 8, 65536, true"})
    void aSmallBatchWaitsForTheOpenSlotOnlyWhileACrowdedHostQueues(
            boolean isCrowded, long shortestMillis, long recentMillis, long bytes, boolean opens) {
        measureSlots(isCrowded, shortestMillis, recentMillis);
        assertTrue(pacer.mayOpen(open, bytes, NOW_MILLIS));

        open.put(30L, opened(30, NOW_MILLIS));
        assertEquals(opens, pacer.mayOpen(open, bytes, NOW_MILLIS));
    }
}
