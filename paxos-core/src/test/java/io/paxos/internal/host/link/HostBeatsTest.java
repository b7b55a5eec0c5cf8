// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import io.paxos.message.Frame;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Host D leads a sleeping group. The replica on host A has missed the change that made D a voter. */
class HostBeatsTest {

    private static final NodeId A = new NodeId(1);
    private static final NodeId B = new NodeId(2);
    private static final NodeId D = new NodeId(4);
    private static final int GROUP = 7;
    private static final Incarnation OF_A = new Incarnation(11);
    private static final Claim ACTIVE = new Claim(Claim.State.ACTIVE, OF_A, Ballot.NONE, 0);
    private static final Claim NOTICE = new Claim(Claim.State.SUSPENDED, OF_A, Ballot.NONE, 0);

    private static final Claim DORMANT = new Claim(Claim.State.IDLE, OF_A, Ballot.NONE, 3);

    private final AtomicInteger wakes = new AtomicInteger();
    private final HostBeats a = new HostBeats(Timing.DEFAULT, new Connected(), 1);
    private final HostBeats d = new HostBeats(Timing.DEFAULT, new Connected(), 2);
    private Map<NodeId, Duration> congested = Map.of();
    private long nowMillis;

    /** The test carries the beats itself. */
    private final class Connected implements Transport {
        @Override
        public Map<NodeId, Duration> congestedPeers() {
            return congested;
        }

        @Override
        public void start(Introduction self, Receiver receiver) {}

        @Override
        public void send(NodeId to, Frame frame) {}

        @Override
        public void flush() {}

        @Override
        public boolean isReachable(NodeId node) {
            return true;
        }

        @Override
        public int frameVersion(NodeId peer) {
            return FrameFormat.VERSION_MAX;
        }

        @Override
        public void close() {}
    }

    HostBeatsTest() {
        claimOnD(Claim.State.IDLE);
    }

    private void claimOnD(Claim.State state) {
        d.publish(GROUP, new Claim(state, new Incarnation(44), Ballot.NONE, 0), List.of(A), () -> {});
    }

    private void startOnA(NodeId knownVoter) {
        a.publish(GROUP, ACTIVE, List.of(knownVoter), () -> {});
        a.setRunning(GROUP, OF_A);
    }

    /** Exchanges beats for a second, and returns A's claim as D sees it. */
    private Claim settledClaimOfA() {
        for (long end = nowMillis + 1_000; nowMillis < end; nowMillis += 10) {
            a.poll(nowMillis, HostView.Load.LIGHT).stream()
                    .filter(each -> each.to().equals(D))
                    .forEach(each -> d.receive(A, 1, each.beat()));
            d.poll(nowMillis, HostView.Load.LIGHT).forEach(each -> a.receive(D, 1, each.beat()));
        }
        return d.view(GROUP, List.of(A), List.of()).claims().getOrDefault(A, Claim.NONE);
    }

    @Test
    void voterThatMissedAChangeReachesTheSleepingLeader() {
        assertEquals(Claim.NONE, settledClaimOfA());
        startOnA(B);
        assertEquals(NOTICE, settledClaimOfA());

        a.publish(GROUP, ACTIVE, List.of(D), () -> {});
        claimOnD(Claim.State.ACTIVE);
        assertEquals(ACTIVE, settledClaimOfA());
    }

    @Test
    void theClaimsOfAnEndedHostEndAtOnceUnlessItHasStartedAgain() {
        startOnA(D);
        assertEquals(ACTIVE, settledClaimOfA());
        d.publish(GROUP, Claim.NONE, List.of(A), wakes::incrementAndGet);

        assertFalse(d.onPeerEnded(A, 0));
        assertEquals(Map.of(A, ACTIVE), d.view(GROUP, List.of(A), List.of()).claims());

        assertTrue(d.onPeerEnded(A, 1));
        assertEquals(Map.of(), d.view(GROUP, List.of(A), List.of()).claims());
        assertEquals(1, wakes.get());
        assertEquals(ACTIVE, settledClaimOfA(), "the next beats correct a false report");
    }

    @Test
    void dormantClaimReplacesThatOfTheClosingReplicaWithoutAGap() {
        startOnA(D);
        a.beginDormantClaim(GROUP, DORMANT, List.of(D), wakes::incrementAndGet);
        a.setRunning(GROUP, null);
        a.publish(GROUP, Claim.NONE, List.of(), () -> {});
        assertEquals(DORMANT, settledClaimOfA());
        assertEquals(0, wakes.get());

        var time = new HostView.DormantTime(DORMANT, 5);
        a.endDormantClaim(GROUP, time);
        assertEquals(Claim.NONE, settledClaimOfA());
        assertEquals(time, a.view(GROUP, List.of(D), List.of()).dormantTime());
    }

    @Test
    void firstClaimOfAWokenReplicaReplacesTheDormantOneWithoutAGap() {
        var time = new HostView.DormantTime(DORMANT, 5);
        a.beginDormantClaim(GROUP, DORMANT, List.of(D), wakes::incrementAndGet);

        a.beginWake(GROUP, time);
        assertEquals(DORMANT, settledClaimOfA());
        assertEquals(time, a.view(GROUP, List.of(D), List.of()).dormantTime());

        startOnA(D);
        a.endDormantClaim(GROUP, time);
        assertEquals(ACTIVE, settledClaimOfA());
    }

    @Test
    void failedWakeWithdrawsTheDormantClaim() {
        var time = new HostView.DormantTime(DORMANT, 5);
        a.beginDormantClaim(GROUP, DORMANT, List.of(D), wakes::incrementAndGet);
        a.beginWake(GROUP, time);

        a.endDormantClaim(GROUP, time);

        assertEquals(Claim.NONE, settledClaimOfA());
    }

    @Test
    void leaderOfADormantVoterRecordsItsTimeAtMostTwiceAnHour() {
        a.beginDormantClaim(GROUP, DORMANT, List.of(D), wakes::incrementAndGet);

        assertEquals(DORMANT, settledClaimOfA());
        long millis = d.view(GROUP, List.of(A), List.of()).unrecordedMillisMax();
        assertTrue(millis >= 1_800_000 && millis <= 3_600_000, () -> millis + " ms");
    }

    @Test
    void dormantReplicaWakesForAnActivePeer() {
        a.beginDormantClaim(GROUP, DORMANT, List.of(D), wakes::incrementAndGet);
        claimOnD(Claim.State.ACTIVE);

        assertEquals(DORMANT, settledClaimOfA());
        assertNotEquals(0, wakes.get());
    }

    @Test
    void dormantReplicaWakesForAPeerWithALongerLog() {
        d.publish(GROUP, new Claim(Claim.State.IDLE, new Incarnation(44), Ballot.NONE, 4), List.of(A), () -> {});
        assertEquals(Claim.NONE, settledClaimOfA());

        a.beginDormantClaim(GROUP, DORMANT, List.of(D), wakes::incrementAndGet);
        assertEquals(1, wakes.get());
    }

    @Test
    void learnerThatMissedItsPromotionReachesTheSleepingLeader() {
        a.setRunning(GROUP, OF_A);
        assertEquals(NOTICE, settledClaimOfA());
    }

    @Test
    void noticeEndsWithTheIdleClaimAndWithTheReplica() {
        startOnA(B);
        assertEquals(NOTICE, settledClaimOfA());
        claimOnD(Claim.State.ACTIVE);
        assertEquals(Claim.NONE, settledClaimOfA());
        claimOnD(Claim.State.IDLE);
        assertEquals(NOTICE, settledClaimOfA());
        a.setRunning(GROUP, null);
        assertEquals(Claim.NONE, settledClaimOfA());
    }

    @Test
    void claimsOutlastASilenceForTheDelayOfACongestedLink() {
        startOnA(D);
        settledClaimOfA();
        congested = Map.of(A, Duration.ofSeconds(2));
        d.poll(nowMillis + 1_800, HostView.Load.LIGHT);
        assertEquals(Map.of(A, ACTIVE), d.view(GROUP, List.of(A), List.of()).claims());
        d.poll(nowMillis + 2_000, HostView.Load.LIGHT);
        assertEquals(Map.of(), d.view(GROUP, List.of(A), List.of()).claims());
    }

    @Test
    void knownVoterGetsTheClaimAndNoNotice() {
        startOnA(D);
        assertEquals(ACTIVE, settledClaimOfA());
    }
}
