// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.work.CommandGate;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.protocol.SlotPace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotWavesTest implements SlotWaves.Alarms {
    private static final long MILLISECOND = 1_000_000;

    private record DueAction(long nanos, Runnable action) {}

    private final PriorityQueue<DueAction> alarms = new PriorityQueue<>(Comparator.comparingLong(DueAction::nanos));
    private long nowNanos = -77 * MILLISECOND;
    private final SlotWaves waves = new SlotWaves(new SlotWaves.WaveThresholds(2, 4, 1_000), this);
    private final List<GatedLeader> leaders =
            Stream.generate(GatedLeader::new).limit(4).toList();
    private final GatedLeader first = leaders.get(0);

    private final class GatedLeader {
        final CommandGate gate = waves.newGate();
        final List<DriverInput> inbox = new ArrayList<>();
        final List<Long> proposedSizes = new ArrayList<>();

        /** Returns whether the gate holds the commands. */
        boolean submit(int commands, long bytes) {
            DriverInput input = driver -> proposedSizes.add(bytes);
            boolean isHeld = gate.tryHold(input, commands, bytes, inbox::add);
            if (!isHeld) {
                inbox.add(input);
            }
            return isHeld;
        }

        void iterate(SlotPace result) {
            inbox.forEach(input -> input.applyTo(null));
            inbox.clear();
            gate.afterIteration(result);
        }
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void runAfter(long nanos, Runnable action) {
        alarms.add(new DueAction(nowNanos + nanos, action));
    }

    private void pass(long millis) {
        long endNanos = nowNanos + millis * MILLISECOND;
        while (!alarms.isEmpty() && alarms.peek().nanos() <= endNanos) {
            nowNanos = alarms.peek().nanos();
            alarms.remove().action().run();
        }
        nowNanos = endNanos;
    }

    private void iterate(int count, SlotPace result) {
        leaders.subList(0, count).forEach(leader -> leader.iterate(result));
    }

    private void reportBacklogs() {
        iterate(4, SlotPace.OPEN);
        iterate(2, SlotPace.BACKLOGGED);
    }

    /** Submits commands to all leaders, and returns the milliseconds until they reach the first one. */
    private int awaitWave(int commands) {
        leaders.forEach(leader -> assertTrue(leader.submit(commands, 1)));
        int millis = 0;
        for (; first.inbox.isEmpty() && millis < 1_000; millis++) {
            pass(1);
        }
        return millis;
    }

    @Test
    void oneBacklogAndThoseOfEndedReplicasBeginNoWaves() {
        GatedLeader ended = leaders.get(1);
        ended.iterate(SlotPace.BACKLOGGED);
        ended.gate.onEnded();
        ended.iterate(SlotPace.BACKLOGGED);
        first.iterate(SlotPace.BACKLOGGED);

        assertFalse(first.submit(2, 1));
    }

    @Test
    void pauseIsAsLongAsMostSlotsHaveTaken() {
        reportBacklogs();
        assertEquals(2, awaitWave(2));
        leaders.forEach(leader -> leader.gate.afterIteration(SlotPace.IDLE)); // These began before the wave.
        iterate(4, SlotPace.OPEN);
        pass(3);
        iterate(2, SlotPace.IDLE);
        pass(4);
        iterate(3, SlotPace.IDLE);

        assertEquals(7, awaitWave(2));
    }

    @Test
    void deadGroupsDelayOnlyOneWave() {
        reportBacklogs();
        awaitWave(2);
        pass(5);
        first.iterate(SlotPace.IDLE);
        assertEquals(12, awaitWave(2));

        pass(3);
        first.iterate(SlotPace.IDLE);
        assertEquals(3, awaitWave(2));
    }

    @Test
    void waveWithoutAChosenSlotEndsAtItsOwnTimeout() {
        reportBacklogs();
        awaitWave(2);
        pass(5);
        iterate(4, SlotPace.IDLE);
        awaitWave(2);
        iterate(4, SlotPace.OPEN);

        assertEquals(202, awaitWave(2));
    }

    @Test
    void slotAlsoEndsWithTheNextOneOrWithTheLeadership() {
        reportBacklogs();
        awaitWave(2);
        iterate(4, SlotPace.BACKLOGGED);
        pass(5);
        iterate(2, SlotPace.OPEN);
        leaders.get(2).iterate(SlotPace.FREE);
        leaders.get(2).iterate(SlotPace.OPEN);

        assertEquals(5, awaitWave(2));
    }

    @Test
    void heldCommandsReachTheCoreTogetherAndInOrder() {
        reportBacklogs();
        assertTrue(first.submit(1, 30_000) && first.submit(1, 30_001));
        assertFalse(first.submit(1, 30_002));
        assertTrue(first.submit(1, 30_003));

        assertEquals(2, first.inbox.size());
        first.iterate(SlotPace.OPEN);
        assertEquals(List.of(30_000L, 30_001L, 30_002L), first.proposedSizes);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 2, true", "1, 9, 0, false", "2, 2, 1, false", "4, 1, 1, false"})
    void wavesContinueOnlyForSeveralLeadersWithSeveralCommands(int busy, int ofFirst, int ofOthers, boolean continues) {
        reportBacklogs();
        for (int wave = 0; wave < SlotWaves.THIN_WAVES_MAX; wave++) {
            for (GatedLeader leader : leaders.subList(0, busy)) {
                IntStream.range(0, leader == first ? ofFirst : ofOthers).forEach(command -> leader.submit(1, 1));
            }
            pass(4);
            iterate(4, SlotPace.IDLE);
        }

        assertEquals(continues, first.submit(1, 1));
    }

    @Test
    void frozenProcessCausesNoLongPause() {
        reportBacklogs();
        awaitWave(2);
        nowNanos += 60_000 * MILLISECOND;
        iterate(4, SlotPace.IDLE);

        assertEquals(50, awaitWave(2));
    }

    @Test
    void commandThatDoesNotWaitFollowsTheHeldOnes() {
        reportBacklogs();
        assertTrue(first.submit(1, 1));
        assertFalse(first.submit(1, SlotWaves.HELD_BYTES_MAX));
        assertTrue(first.submit(1, 2));
        first.iterate(SlotPace.FREE);
        assertEquals(1, first.inbox.size());
        assertFalse(first.submit(1, 3));
        pass(100);
        first.iterate(SlotPace.FREE);

        assertEquals(List.of(1L, SlotWaves.HELD_BYTES_MAX, 2L, 3L), first.proposedSizes);
    }

    @Test
    void wavesThatFillNoSlotsEndAndAreRetriedAfterASecond() {
        reportBacklogs();
        for (int wave = 0; wave < SlotWaves.THIN_WAVES_MAX; wave++) {
            awaitWave(1);
            iterate(4, SlotPace.IDLE);
        }
        assertEquals(SlotWaves.THIN_WAVES_MAX, first.proposedSizes.size());
        reportBacklogs();
        assertFalse(first.submit(2, 1));

        pass(1_000);
        reportBacklogs();
        assertTrue(first.submit(2, 1));
        pass(2);
        assertTrue(first.submit(2, 1), "one thin wave has ended the new attempt");
    }

    @Test
    void onlyThinWavesInARowEndTheWaves() {
        reportBacklogs();
        for (int wave = 0; wave < 2 * SlotWaves.THIN_WAVES_MAX; wave++) {
            awaitWave(1 + wave % 2);
            iterate(4, SlotPace.IDLE);
        }

        assertTrue(first.submit(1, 1));
    }

    @Test
    void idleHostKeepsNoAlarmAndResumesUsefulWavesAtOnce() {
        reportBacklogs();
        awaitWave(2);
        pass(250);
        assertEquals(List.of(), List.copyOf(alarms));
        assertFalse(first.submit(2, 1));

        reportBacklogs();
        assertTrue(first.submit(2, 1));
    }
}
