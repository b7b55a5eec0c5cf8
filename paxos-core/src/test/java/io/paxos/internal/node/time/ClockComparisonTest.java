// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Five members compare their clocks in virtual time. */
class ClockComparisonTest {
    private static final long START = 1_900_000_000_000_000L;
    private static final long HOUR = 3_600_000_000L;
    private static final long SECOND = 1_000_000;
    private static final TimeSettings WANTED = new TimeSettings(true, 0);

    private record Sent(NodeId from, NodeId to, Message message) {}

    private final class Member implements TimeSource {
        final NodeId id;
        final CommitClock clock;
        final ClockComparison comparison;
        long skew;
        long monotonicJump;
        boolean isUp = true;

        Member(int number, TimeSettings settings) {
            id = new NodeId(number);
            clock = new CommitClock(settings, this);
            comparison = new ClockComparison(id, clock, (to, message) -> inFlight.add(new Sent(id, to, message)));
        }

        @Override
        public long epochMicros() {
            return START + now + skew;
        }

        @Override
        public long monotonicMicros() {
            return now + monotonicJump - 7 * SECOND * id.number();
        }
    }

    private final List<Member> members = new ArrayList<>();
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private long now;

    private Member start(int count, TimeSettings settings) {
        IntStream.rangeClosed(1, count).forEach(number -> members.add(new Member(number, settings)));
        return members.get(0);
    }

    /** Runs one comparison of the first member. Requests and answers each take this long. */
    private void compare(long delayMicros) {
        List<NodeId> all = members.stream().map(member -> member.id).toList();
        members.get(0).comparison.poll(all.subList(1, all.size()), all, now / 1_000);
        for (int hop = 0; hop < 2; hop++) {
            now += delayMicros;
            for (int left = inFlight.size(); left > 0; left--) {
                Sent sent = inFlight.remove();
                Member receiver = members.get(sent.to.number() - 1);
                if (receiver.isUp) {
                    receiver.comparison.onReading(sent.from, (Message.ClockReading) sent.message);
                }
            }
        }
    }

    @Test
    void commandsWaitForTheFirstComparisonAndThenGetTheOwnTime() {
        Member first = start(3, WANTED);
        first.skew = 300_000;
        assertEquals(CommitClock.HOLD, first.clock.timestampMicros());

        compare(100);
        now += 5;

        assertEquals(START + now + 300_000, first.clock.timestampMicros());
        assertEquals(List.of(), first.clock.problems());
    }

    @Test
    void aClockThatIsAheadDoesNotSetTheTimeOfDay() {
        assertTimeOfDayIsTheMajoritysOrUnknown(HOUR);
    }

    @Test
    void aClockThatIsBehindDoesNotSetTheTimeOfDay() {
        assertTimeOfDayIsTheMajoritysOrUnknown(-HOUR);
    }

    private void assertTimeOfDayIsTheMajoritysOrUnknown(long jump) {
        Member first = start(3, WANTED);
        assertEquals(0, first.clock.timeOfDayMicros());
        compare(0);
        assertEquals(START + now, first.clock.timeOfDayMicros());

        first.skew = jump;
        assertEquals(START + now, first.clock.timeOfDayMicros());
        compare(0);
        now += SECOND;
        assertEquals(START + now, first.clock.timeOfDayMicros());

        now += 3 * SECOND;
        assertEquals(0, first.clock.timeOfDayMicros());
    }

    @Test
    void withoutCommitTimeTheTimeOfDayIsTheMachines() {
        assertEquals(START, start(3, TimeSettings.OFF).clock.timeOfDayMicros());
    }

    @Test
    void aMajoritySwitchesCommitTimeOnWhileAMemberIsDown() {
        Member first = start(3, WANTED);
        members.get(2).isUp = false;
        compare(100);
        now += SECOND;

        assertTrue(first.clock.timestampMicros() > 0);
        assertEquals(List.of(), first.clock.problems());
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void aWrongClockYieldsToTheMajorityAndIsReported(long skew) {
        Member first = start(5, WANTED);
        first.skew = skew;
        members.get(1).skew = 2 * skew;

        compare(0);
        now += 5;

        assertEquals(START + now, first.clock.timestampMicros());
        assertEquals(skew / 1_000, first.clock.wrongByMillis());
        assertTrue(first.clock.problems().get(0).startsWith("the clock is 3600000 ms"));
        assertTrue(first.clock.permitsLeading());
    }

    /** The other two take its time, so with a declared error only this member can lead. */
    @Test
    void theMiddleOfThreeDifferentClocksIsConfirmed() {
        Member first = start(3, new TimeSettings(true, 1_000));
        members.get(1).skew = HOUR;
        members.get(2).skew = -HOUR;

        compare(0);

        assertEquals(START + 1_000, first.clock.timestampMicros());
        assertEquals(List.of(), first.clock.problems());
    }

    @Test
    void twoWrongClocksOfFiveAreNoMajority() {
        Member first = start(5, WANTED);
        first.clock.observe(START);
        first.skew = HOUR;
        members.get(1).skew = HOUR;
        members.get(3).isUp = false;
        members.get(4).isUp = false;

        compare(100);
        now += SECOND;

        assertEquals(START + 1, first.clock.timestampMicros());
        assertTrue(first.clock.problems().get(0).startsWith("no majority of the voters confirms the clock"));
    }

    @Test
    void slowAnswersDoNotMakeAGoodClockWrong() {
        Member first = start(3, WANTED);

        compare(900_000);

        assertEquals(0, first.clock.wrongByMillis());
        assertEquals(START + now, first.clock.presentMicros());
    }

    @Test
    void aJumpOfEitherClockBetweenComparisonsMovesNoTimeAhead() {
        Member first = start(3, WANTED);
        compare(0);
        now += 5;

        first.skew = HOUR;
        assertEquals(START + now, first.clock.timestampMicros());
        first.skew = 0;
        first.monotonicJump = HOUR;
        assertEquals(START + now, first.clock.timestampMicros());
        first.skew = 2 * HOUR;
        assertEquals(START + 3 * SECOND, first.clock.timestampMicros());
    }

    @Test
    void aJumpOfTheMonotonicClockShortensNoCommitWait() {
        Member first = start(3, new TimeSettings(true, 1_000));
        compare(0);

        first.monotonicJump = SECOND;
        members.forEach(member -> member.isUp = false);
        compare(0);

        assertTrue(first.clock.permitsLeading());
        assertFalse(first.clock.permitsApplying(START + now));
    }

    @Test
    void aClientMovesTheTimeOnlySlightlyAheadAndNeverSwitchesItOn() {
        Member first = start(3, WANTED);
        first.clock.observeFromClient(START);
        assertEquals(0, first.clock.seenMicros());
        compare(0);

        first.clock.observeFromClient(START + 900_000);
        first.clock.observeFromClient(START + HOUR);

        assertEquals(START + 900_001, first.clock.timestampMicros());
    }

    @Test
    void aClientStillCarriesTheTimeWhileTheLogIsAheadOfTheClocks() {
        Member first = start(3, WANTED);
        compare(0);
        first.clock.observe(START + HOUR);

        first.clock.observeFromClient(START + HOUR + 500);
        first.clock.observeFromClient(START + 2 * HOUR);

        assertEquals(START + HOUR + 501, first.clock.timestampMicros());
    }

    @Test
    void aClientCannotPushTheTimeAheadStepByStep() {
        Member first = start(3, WANTED);
        compare(0);

        for (int step = 1; step <= 10; step++) {
            first.clock.observeFromClient(first.clock.timestampMicros() + 499_999);
        }

        assertEquals(START + SECOND, first.clock.seenMicros());
    }

    @Test
    void aLogFromTheFutureIsReported() {
        Member first = start(3, WANTED);
        compare(0);

        first.clock.observe(START + HOUR);

        assertTrue(first.clock.problems().get(0).startsWith("commit time is 3600000 ms ahead of the clocks"));
    }

    @Test
    void aDeclaredErrorIsAddedAndAwaitedAndAWrongClockDoesNotLead() {
        Member first = start(3, new TimeSettings(true, 7_000));
        compare(0);
        long timestamp = first.clock.timestampMicros();
        assertEquals(START + 7_000, timestamp);

        now += 14_000;
        assertFalse(first.clock.permitsApplying(timestamp));
        now += 1;
        assertTrue(first.clock.permitsApplying(timestamp));

        first.skew = HOUR;
        assertEquals(CommitClock.HOLD, first.clock.timestampMicros());
        compare(0);
        assertEquals(CommitClock.HOLD, first.clock.timestampMicros());
        assertFalse(first.clock.permitsLeading());
        assertFalse(first.clock.permitsApplying(START + now));
    }
}
