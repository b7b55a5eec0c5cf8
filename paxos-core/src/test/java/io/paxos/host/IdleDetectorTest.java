// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.message.Message;
import io.paxos.message.Message.Heartbeat;
import io.paxos.message.Message.HeartbeatAck;
import io.paxos.model.Ballot;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.protocol.Timing;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class IdleDetectorTest {
    private static final MemberId LEADER = new MemberId(new NodeId(1), new Incarnation(1));
    private static final Ballot BALLOT = new Ballot(1, LEADER);
    private static final Ballot HIGHER = new Ballot(2, LEADER);

    private IdleDetector detector = new IdleDetector(new Timing(100, 300, 400, 100), 20);
    private long nowMillis;
    private long sequence;

    private static HeartbeatAck ack(long sequence, Ballot promised, long knownChosen) {
        return new HeartbeatAck(BALLOT, sequence, promised, promised, knownChosen, true);
    }

    private long receive(Message message) {
        detector.onReceived(message);
        return detector.endIteration(nowMillis, 1, false);
    }

    private long follow() {
        nowMillis += 100;
        detector.onReceived(new Heartbeat(BALLOT, ++sequence, true, 7));
        detector.onSent(ack(sequence, BALLOT, 7));
        return detector.endIteration(nowMillis, 1, false);
    }

    private long sendHeartbeats() {
        nowMillis += 100;
        Heartbeat heartbeat = new Heartbeat(BALLOT, ++sequence, true, 7);
        detector.onSent(heartbeat);
        detector.onSent(heartbeat);
        return detector.endIteration(nowMillis, 0, false);
    }

    private long lead() {
        assertEquals(0, sendHeartbeats());
        assertEquals(0, receive(ack(sequence, BALLOT, 7)));
        return receive(ack(sequence, BALLOT, 7));
    }

    private static long firstSleep(LongSupplier round) {
        for (int i = 0; i < 20; i++) {
            long millis = round.getAsLong();
            if (millis > 0) {
                return millis;
            }
        }
        throw new AssertionError("the replica never sleeps");
    }

    @Test
    void aQuietFollowerSleepsUntilTheHeartbeatIsOverdue() {
        assertEquals(140, firstSleep(this::follow));
        assertEquals(600, nowMillis);
        assertEquals(1, detector.endIteration(739, 0, false));
        assertEquals(0, detector.endIteration(740, 0, false));
        assertEquals(0, detector.endIteration(5_000, 0, false));
    }

    @Test
    void aQuietLeaderSleepsOnlyAfterAllPeersHaveAnsweredItsLatestHeartbeat() {
        assertEquals(80, firstSleep(this::lead));
        assertEquals(0, sendHeartbeats());
        assertEquals(0, receive(ack(sequence, BALLOT, 7)));
        assertEquals(0, receive(ack(sequence - 1, BALLOT, 7)));
        nowMillis += 30;
        assertEquals(50, receive(ack(sequence, BALLOT, 7)));
    }

    @Test
    void aPeerWithAHigherPromiseOrAShorterLogKeepsTheLeaderAwake() {
        firstSleep(this::lead);
        assertEquals(0, receive(ack(sequence, HIGHER, 7)));
        firstSleep(this::lead);
        assertEquals(0, receive(ack(sequence, BALLOT, 6)));
    }

    @Test
    void anyOtherEventEndsTheSleepForAnElectionTimeoutAndARetransmission() {
        List<LongSupplier> events = List.of(
                () -> detector.endIteration(nowMillis, 1, false),
                () -> detector.endIteration(nowMillis, 0, true),
                () -> receive(new Message.Receiving()),
                () -> receive(new Heartbeat(BALLOT, ++sequence, false, 7)),
                () -> {
                    detector.onSent(new Message.Receiving());
                    return detector.endIteration(nowMillis, 0, false);
                });
        firstSleep(this::follow);
        for (LongSupplier event : events) {
            long eventMillis = nowMillis;
            assertEquals(0, event.getAsLong());
            firstSleep(this::follow);
            assertEquals(eventMillis + 500, nowMillis);
        }
    }

    @Test
    void aNewBallotOrANewChosenSlotEndsTheSleep() {
        firstSleep(this::follow);
        assertEquals(0, receive(new Heartbeat(HIGHER, 1, true, 7)));
        firstSleep(this::follow);
        assertEquals(0, receive(new Heartbeat(BALLOT, ++sequence, true, 8)));
    }

    @Test
    void aLongHeartbeatIntervalDoesNotLookLikeAStalledCore() {
        detector = new IdleDetector(new Timing(400, 1_200, 1_300, 100), 80);
        assertEquals(IdleDetector.SLEEP_MILLIS_MAX, firstSleep(this::follow));
    }
}
