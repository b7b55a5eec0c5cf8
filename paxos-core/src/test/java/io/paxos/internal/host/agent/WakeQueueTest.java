// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The queue of wakes with its {@link RecentStarts}. Four wakes run at once, and three states fit into the heap. */
class WakeQueueTest implements CapacitySource {
    private static final long TIMEOUT_MILLIS = 500;
    private static final long UNUSED_MILLIS = 60_000;

    private final RecentStarts recent = new RecentStarts(this, TIMEOUT_MILLIS, UNUSED_MILLIS);
    private final WakeQueue queue = new WakeQueue(HostParts.newBudget(), recent, TIMEOUT_MILLIS);
    private boolean isHeapShort;
    private boolean isHeapNearlyFull;
    private boolean isReading;
    private long stateBytes = 1 << 20;
    private long heapBytes = Long.MAX_VALUE;
    private int statesMax = Integer.MAX_VALUE;
    private long nowMillis;

    @Override
    public boolean isHeapShort() {
        return isHeapShort;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public boolean isHeapNearlyFull() {
        return isHeapNearlyFull;
    }

    @Override
    public int wokenStatesMax() {
        return statesMax;
    }

    private void request(int first, int last) {
        for (int group = first; group <= last; group++) {
            queue.add(group, false);
            queue.request(group, nowMillis);
        }
    }

    /** Ends all earlier starts, and returns the next ones. */
    private List<Integer> step() {
        recent.observe(group -> new RecentStarts.Progress(false, true, isReading, stateBytes), true, nowMillis);
        return queue.takeDue(group -> false, nowMillis);
    }

    @Test
    void peersComeFirstAndOneMoreCallerOvertakesACrowd() {
        queue.add(1, false);
        request(10, 500);
        assertEquals(List.of(10, 500, 11, 499), step());

        request(2, 2);
        queue.add(300, true);
        assertEquals(List.of(300, 12, 2, 13), step());
        assertEquals(1, step().get(0), "a wake without a caller gets its turn");
    }

    @Test
    void aWakeWhoseCallerHasLeftIsDropped() {
        request(1, 3);
        nowMillis += 2 * TIMEOUT_MILLIS;
        request(2, 2);
        nowMillis++;
        List<Integer> abandoned = new ArrayList<>();

        queue.dropAbandoned(group -> abandoned.add(group) && group != 3, nowMillis);

        assertEquals(List.of(1, 3), abandoned);
        assertEquals(List.of(2, 3), step(), "group 3 has another reason to start");
    }

    @Test
    void wakesThatHangDelayTheNextForFourTimeouts() {
        request(1, 5);
        assertEquals(4, step().size());

        assertEquals(List.of(), queue.takeDue(group -> true, 4 * TIMEOUT_MILLIS));
        assertEquals(List.of(3), queue.takeDue(group -> true, 4 * TIMEOUT_MILLIS + 1));
    }

    @Test
    void withAShortHeapEachWakeWaitsForACloseButNotForAReplicaInUse() {
        statesMax = 3;
        isHeapShort = true;
        IntStream.rangeClosed(1, 9).forEach(group -> queue.add(group, false));
        assertEquals(List.of(1, 2, 3), step());
        assertEquals(List.of(), step());
        assertEquals(TIMEOUT_MILLIS / 4, recent.unusedMillisOf(1, true));

        recent.onClosed(1);
        assertEquals(List.of(4), step());
        nowMillis += 4 * TIMEOUT_MILLIS + 1;
        assertEquals(List.of(5, 6), step());
    }

    @Test
    void aReadThatWaitsForItsTimeKeepsThePlaceOfItsReplicaForTenSeconds() {
        statesMax = 1;
        isHeapShort = true;
        isReading = true;
        queue.add(1, false);
        queue.add(2, false);
        assertEquals(List.of(1), step());

        for (; nowMillis < 10_000; nowMillis += TIMEOUT_MILLIS) {
            assertEquals(List.of(), step());
        }
        nowMillis += 4 * TIMEOUT_MILLIS;
        assertEquals(List.of(2), step());
    }

    @Test
    void aReplicaThatKeepsReturningGivesWayOnlyToANearlyFullHeap() {
        isHeapShort = true;
        for (int closes = 0; closes < 2; closes++) {
            request(1, 1);
            step();
            assertEquals(TIMEOUT_MILLIS / 4, recent.unusedMillisOf(1, false));
            recent.onClosed(1);
        }
        request(1, 1);
        step();
        assertEquals(UNUSED_MILLIS, recent.unusedMillisOf(1, false));

        isHeapNearlyFull = true;
        step();
        assertEquals(TIMEOUT_MILLIS / 4, recent.unusedMillisOf(1, false));
    }

    @Test
    void aSmallReplicaIgnoresAShortHeapAndStaysInAFullOneIfItKeepsReturningAtOnce() {
        isHeapShort = true;
        stateBytes = 0;
        request(1, 1);
        step();
        step();
        assertEquals(UNUSED_MILLIS, recent.unusedMillisOf(1, false));

        isHeapNearlyFull = true;
        for (int closes = 0; closes < 2; closes++) {
            step();
            assertEquals(TIMEOUT_MILLIS / 4, recent.unusedMillisOf(1, false));
            recent.onClosed(1);
            request(1, 1);
            step();
        }
        step();
        assertEquals(UNUSED_MILLIS, recent.unusedMillisOf(1, false));
    }

    @Test
    void wakesThatFillTheirShareStarveNeitherAFirstStartNorAPeer() {
        statesMax = 2;
        isHeapShort = true;
        recent.onFound(9, true);
        request(1, 3);
        assertEquals(2, step().size());

        assertTrue(recent.hasSpaceToStart(9, false));
        queue.add(4, true);
        assertEquals(List.of(4), step());
    }

    @Test
    void largeStatesBeyondAnEighthOfTheHeapCloseBeforeAMeasurementShowsThem() {
        heapBytes = 16 * stateBytes;
        request(1, 2);
        step();
        step();
        assertEquals(List.of(), recent.candidates());

        request(3, 3);
        step();
        step();
        assertEquals(List.of(1, 2, 3), recent.candidates());

        recent.onClosed(1);
        step();
        assertEquals(List.of(), recent.candidates());
    }

    @Test
    void largeStatesThatNeverCloseCountOnlyUntilAMeasurementShowsThem() {
        heapBytes = 4 * stateBytes;
        request(1, 2);
        step();
        step();
        assertEquals(List.of(1, 2), recent.candidates());

        nowMillis += 10_001;
        step();
        assertEquals(List.of(), recent.candidates());
    }

    @Test
    void aLaterUseEndsTheTrial() {
        isHeapShort = true;
        request(1, 2);
        step();
        step();
        recent.onUse(1);
        nowMillis += 10 * TIMEOUT_MILLIS + 1;
        step();
        recent.onUse(2);

        assertEquals(List.of(1), recent.candidates());
        assertEquals(UNUSED_MILLIS, recent.unusedMillisOf(2, false));
    }

    @Test
    void aScanClosesItsReplicasAgainUnlessTheyWriteOrItKeepsReturning() {
        for (long expectedMillis : List.of(2 * TIMEOUT_MILLIS, 2 * TIMEOUT_MILLIS, UNUSED_MILLIS)) {
            IntStream.rangeClosed(1, 8).forEach(group -> queue.add(group, false));
            step();
            step();
            assertEquals(List.of(), recent.candidates());
            queue.add(9, false);
            step();

            assertEquals(expectedMillis, recent.unusedMillisOf(1, false));
            assertEquals(UNUSED_MILLIS, recent.unusedMillisOf(2, true));
            IntStream.rangeClosed(1, 9).forEach(recent::onClosed);
        }
    }

    @Test
    void aHostThatCannotCloseStartsOnlyRequestedReplicasIntoAShortHeap() {
        statesMax = 1;
        isHeapShort = true;
        recent.onFound(1, true);
        recent.onFound(2, true);
        recent.onStart(1);
        for (nowMillis = 0; nowMillis < 100 * TIMEOUT_MILLIS; nowMillis += TIMEOUT_MILLIS) {
            recent.observe(group -> new RecentStarts.Progress(false, true, isReading, stateBytes), false, nowMillis);
        }

        assertFalse(recent.hasSpaceToStart(2, false));
        assertTrue(recent.hasSpaceToStart(2, true));
    }
}
