// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lagging learner gets its vote although the clients keep every state machine busy. */
@Tag("slow")
class SaturatedPromotionTest {
    private static final long TIMEOUT_MILLIS = TurnedCluster.TIMING.electionTimeoutMaxMillis();
    private static final long PERIOD_MILLIS = CatchUpBrake.PERIOD_TIMEOUTS * TIMEOUT_MILLIS;
    private static final long ENGAGING_MILLIS = PERIOD_MILLIS + 2 * TIMEOUT_MILLIS;
    private static final long APPLY_MILLIS = 40;
    private static final long PATIENCE_MILLIS = 600_000;
    private static final NodeId N4 = new NodeId(4);

    private final TurnedCluster cluster = new TurnedCluster(
            3, DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000), 16);
    private final TurnedNode leader = cluster.settle();
    private final TurnedNode learner = cluster.join(4);
    private final List<Write> inFlight = new ArrayList<>();
    private int inFlightMax = 8;
    private long intervalMillis = TurnedCluster.TICK_MILLIS;
    private long lastSentMillis;
    private long longestWaitMillis;

    private record Write(long sentMillis, List<CommandOutcome> outcomes) {}

    @BeforeEach
    void letTheLearnerFallBehind() {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        leader.driver.changeMembership(MembershipEdits.basedOn(1).addLearner(N4, "d:1"), 5_000, outcomes::add);
        cluster.runUntil("the learner is added", () -> !outcomes.isEmpty());
        cluster.run(TIMEOUT_MILLIS);
        cluster.nodes.forEach(node -> node.applyMillis = APPLY_MILLIS);
        learner.applyStuck = true;
        var unusedShare = runLoad(PERIOD_MILLIS);
        learner.applyStuck = false;
    }

    /** Returns the share of the time in which the leader's state machine was busy. */
    private double runLoad(long millis) {
        int earlierEntries = leader.entries.size();
        for (long end = cluster.nowMillis + millis; cluster.nowMillis < end; ) {
            inFlight.removeIf(write -> !write.outcomes.isEmpty());
            if (!inFlight.isEmpty()) {
                longestWaitMillis = Math.max(longestWaitMillis, cluster.nowMillis - inFlight.get(0).sentMillis);
            }
            if (inFlight.size() < inFlightMax && cluster.nowMillis - lastSentMillis >= intervalMillis) {
                lastSentMillis = cluster.nowMillis;
                inFlight.add(new Write(cluster.nowMillis, leader.submit("x", PATIENCE_MILLIS)));
            }
            cluster.tick();
        }
        return (double) (leader.entries.size() - earlierEntries) * APPLY_MILLIS / millis;
    }

    private void assertFullSpeed(long millis) {
        assertEquals(1, runLoad(millis), 0.05);
    }

    private void requestPromotion(TurnedNode through, long timeoutMillis) {
        through.driver.changeMembership(MembershipEdits.basedOn(2).promote(N4), timeoutMillis, outcome -> {});
    }

    private void engageBrake(long requestTimeoutMillis) {
        requestPromotion(leader, requestTimeoutMillis);
        var unusedShare = runLoad(ENGAGING_MILLIS);
    }

    /** The learner reports a snapshot transfer for one period, and then applies nothing while it restores. */
    private void imitateTransfer() {
        for (long end = cluster.nowMillis + PERIOD_MILLIS; cluster.nowMillis < end; ) {
            learner.applyStuck = end - cluster.nowMillis < PERIOD_MILLIS / 2; // It first applies its old log.
            var unusedShare = runLoad(TurnedCluster.TICK_MILLIS);
            List<MessageFrame> frames =
                    leader.inbox.stream().map(this::withTransfer).toList();
            leader.inbox.clear();
            leader.inbox.addAll(frames);
        }
        var unusedRestore = runLoad(PERIOD_MILLIS);
        learner.applyStuck = false;
    }

    private MessageFrame withTransfer(MessageFrame frame) {
        if (frame.sender().equals(learner.self) && frame.message() instanceof DurableProgress real) {
            var fetching = new DurableProgress(real.knownChosen(), real.featureLevel(), real.promised(), 0, 1 << 30);
            return new MessageFrame(frame.founding(), frame.group(), frame.sender(), frame.boot(), fetching);
        }
        return frame;
    }

    private boolean isPromoted() {
        return leader.driver.status().cluster().membership().isVoter(learner.self);
    }

    private void runUntilPromoted() {
        runUntilPromoted(20);
    }

    private void runUntilPromoted(int periodsMax) {
        for (long end = cluster.nowMillis + periodsMax * PERIOD_MILLIS; !isPromoted(); ) {
            assertTrue(cluster.nowMillis < end, "the learner has no vote");
            var unusedShare = runLoad(TurnedCluster.TICK_MILLIS);
        }
    }

    @ParameterizedTest
    @CsvSource({"8, 40, true", "8, 40, false", "8, 50, true", "60, 40, true"})
    void learnerThatDoesNotGainGetsItsVote(int commandsInFlight, long learnerApplyMillis, boolean throughLeader) {
        inFlightMax = commandsInFlight;
        learner.applyMillis = learnerApplyMillis;
        requestPromotion(throughLeader ? leader : cluster.followers().get(0), PATIENCE_MILLIS);

        runUntilPromoted();

        int lag = leader.entries.size() - learner.entries.size();
        long lagMax = commandsInFlight + 2 * TIMEOUT_MILLIS / APPLY_MILLIS;
        assertTrue(lag <= lagMax, "the new voter is " + lag + " commands behind");
    }

    @ParameterizedTest
    @CsvSource({"4, 60", "8, 60"})
    void somewhatSlowerLearnerGetsItsVote(int commandsInFlight, long learnerApplyMillis) {
        inFlightMax = commandsInFlight;
        learner.applyMillis = learnerApplyMillis;
        requestPromotion(leader, PATIENCE_MILLIS);

        runUntilPromoted(40);
    }

    @ParameterizedTest
    @CsvSource({"8, 80", "8, 140", "60, 60", "90, 400"})
    void noWriteWaitsMuchLongerForASlowLearner(int commandsInFlight, long learnerApplyMillis) {
        inFlightMax = commandsInFlight;
        var unusedStart = runLoad(2 * PERIOD_MILLIS);
        long beforeMillis = longestWaitMillis;
        learner.applyMillis = learnerApplyMillis;
        requestPromotion(leader, PATIENCE_MILLIS);

        var unusedShare = runLoad(12 * PERIOD_MILLIS);

        long cycleMillis = beforeMillis + Math.min(beforeMillis, CatchUpBrake.EXTENSION_MILLIS_MAX);
        assertTrue(longestWaitMillis <= beforeMillis + cycleMillis, beforeMillis + " ms became " + longestWaitMillis);
        assertFalse(isPromoted());
    }

    /** Such clients do not send less when they wait. A limit on the rate would only move the backlog to them. */
    @ParameterizedTest
    @ValueSource(ints = {50, 100})
    void loadWithAFixedRatePassesUnchanged(int intervalMillis) {
        inFlightMax = Integer.MAX_VALUE;
        this.intervalMillis = intervalMillis;
        learner.applyMillis = 3 * APPLY_MILLIS;
        var unusedBacklog = runLoad(PERIOD_MILLIS);
        longestWaitMillis = 0;
        var unusedStart = runLoad(PERIOD_MILLIS);
        long beforeMillis = longestWaitMillis;
        requestPromotion(leader, PATIENCE_MILLIS);

        assertEquals((double) APPLY_MILLIS / intervalMillis, runLoad(12 * PERIOD_MILLIS), 0.01);
        assertTrue(longestWaitMillis <= 3 * beforeMillis, beforeMillis + " ms became " + longestWaitMillis);
    }

    private void requestMove(TurnedNode from) {
        leader.driver.changeMembership(
                MembershipEdits.basedOn(2).promote(N4).remove(from.self.node()), PATIENCE_MILLIS, outcome -> {});
    }

    /** Both are too slow for the brake, like replicas on saturated hosts, so their lag only grows. */
    @Test
    void moveFinishesOnceTheLearnerIsNoFurtherBehindThanTheVoterThatItReplaces() {
        TurnedNode replaced = cluster.followers().getFirst();
        replaced.applyMillis = 6 * APPLY_MILLIS;
        learner.applyMillis = 3 * APPLY_MILLIS;
        requestMove(replaced);

        runUntilPromoted();

        assertTrue(learner.entries.size() >= replaced.entries.size() - 1, "the new voter is further behind");
        assertTrue(leader.entries.size() > 2 * learner.entries.size(), "the leader has waited");
    }

    @Test
    void moveWaitsWhileTheLearnerIsBehindTheVoterThatItReplaces() {
        TurnedNode replaced = cluster.followers().get(0);
        replaced.applyMillis = 3 * APPLY_MILLIS;
        cluster.followers().get(1).applyStuck = true; // A voter that stays is no measure.
        learner.applyMillis = 4 * APPLY_MILLIS;
        requestMove(replaced);

        var unusedShare = runLoad(12 * PERIOD_MILLIS);

        assertFalse(isPromoted());
    }

    @Test
    void aSilentVoterIsNoMeasureForItsSuccessor() {
        TurnedNode replaced = cluster.followers().getFirst();
        learner.applyMillis = 3 * APPLY_MILLIS;
        requestMove(replaced);
        var unusedComparison = runLoad(PERIOD_MILLIS);
        long lastReported = replaced.entries.size();
        cluster.down.add(replaced.self.node().number());

        var unusedShare = runLoad(12 * PERIOD_MILLIS);

        assertTrue(learner.entries.size() > lastReported);
        assertFalse(isPromoted());
    }

    @Test
    void leaderReportsTheDelay() {
        assertNull(slowJoin());
        engageBrake(PATIENCE_MILLIS);

        assertEquals(2 * 8 * APPLY_MILLIS, (double) slowJoin().delayMillis(), 2 * APPLY_MILLIS);
        String reason = slowJoin().describe();
        assertTrue(reason.matches("n4 waits for its vote, .* The leader holds writes for up to \\d+ ms .*"), reason);

        runUntilPromoted();
        var unusedShare = runLoad(TIMEOUT_MILLIS);
        assertNull(slowJoin());
    }

    private SlowJoin slowJoin() {
        return leader.driver.status().cluster().slowJoin();
    }

    @Test
    void learnerThatIsFarTooSlowIsReportedWithItsRateAndTheNeededOne() {
        inFlightMax = 1;
        learner.applyMillis = 1_000;
        List<ChangeOutcome> outcomes = new ArrayList<>();
        cluster.followers()
                .get(0)
                .driver
                .changeMembership(MembershipEdits.basedOn(2).promote(N4), 11_000, outcomes::add);

        var unusedShare = runLoad(12_000);

        String detail = "n4 is 262 slots behind, and cannot keep up: it applies 1.0 slots per second, but needs more"
                + " than 14.3. Lower the load, or use a faster machine";
        assertEquals(List.of(new ChangeOutcome.Open(ChangeOutcome.Reason.NOT_CAUGHT_UP, detail)), outcomes);
        String reason = slowJoin().describe();
        assertTrue(
                reason.matches("n4 .* about \\d\\d bytes per second, .* grows by \\d{3}, so it cannot keep up.*"),
                reason);
    }

    @Test
    void leaderResumesFullSpeedAfterThePromotion() {
        requestPromotion(leader, PATIENCE_MILLIS);
        runUntilPromoted();
        var unusedShare = runLoad(TIMEOUT_MILLIS);

        assertFullSpeed(PERIOD_MILLIS);
    }

    @Test
    void learnerThatGainsDoesNotSlowTheLeader() {
        learner.applyStuck = true;
        var unusedShare = runLoad(2 * PERIOD_MILLIS);
        learner.applyStuck = false;
        learner.applyMillis = APPLY_MILLIS / 2;
        requestPromotion(leader, PATIENCE_MILLIS);

        assertFullSpeed(2 * PERIOD_MILLIS);
        runUntilPromoted();
    }

    @Test
    void learnerThatGainsAfterItsSnapshotTransferDoesNotSlowTheLeader() {
        requestPromotion(leader, PATIENCE_MILLIS);
        imitateTransfer();
        learner.applyMillis = APPLY_MILLIS / 2;

        assertFullSpeed(2 * PERIOD_MILLIS);
        runUntilPromoted();
    }

    @Test
    void learnerThatDoesNotGainAfterItsSnapshotTransferGetsItsVote() {
        requestPromotion(leader, PATIENCE_MILLIS);
        imitateTransfer();
        var unusedShare = runLoad(ENGAGING_MILLIS);

        assertEquals(0.5, runLoad(PERIOD_MILLIS), 0.15);
        runUntilPromoted();
    }

    @Test
    void onlyASecondSnapshotIsReported() {
        requestPromotion(leader, PATIENCE_MILLIS);
        imitateTransfer();
        assertNull(slowJoin());

        var unusedShare = runLoad(TIMEOUT_MILLIS);
        imitateTransfer();
        assertEquals(0, slowJoin().appliedBytesPerSecond());
    }

    @Test
    void learnerThatHangsDoesNotSlowTheLeader() {
        learner.applyStuck = true;
        requestPromotion(leader, PATIENCE_MILLIS);

        assertFullSpeed(4 * PERIOD_MILLIS);
        assertTrue(slowJoin().describe().endsWith("or its state machine hangs"));
    }

    @Test
    void changeThatGivesTheLearnerNoVoteDoesNotSlowTheLeader() {
        cluster.join(5).applyStuck = true;
        leader.driver.changeMembership(
                MembershipEdits.basedOn(2).add(new NodeId(5), "e:1"), PATIENCE_MILLIS, outcome -> {});

        assertFullSpeed(4 * PERIOD_MILLIS);
    }

    @Test
    void leaderResumesFullSpeedIfTheLearnerHangsLater() {
        engageBrake(PATIENCE_MILLIS);
        learner.applyStuck = true;

        assertEquals(0.5, runLoad(CatchUpBrake.HANGING_PERIODS * PERIOD_MILLIS), 0.15);
        assertFullSpeed(PERIOD_MILLIS);
    }

    @Test
    void leaderResumesFullSpeedWhenTheRequestEnds() {
        engageBrake(ENGAGING_MILLIS);
        learner.applyStuck = true;

        assertEquals(0.5, runLoad(FutureVoters.REQUEST_TIMEOUTS * TIMEOUT_MILLIS), 0.15);
        assertFullSpeed(PERIOD_MILLIS);
    }

    @Test
    void stallCausesNoLongerHold() {
        engageBrake(PATIENCE_MILLIS);
        cluster.nodes.forEach(node -> node.applyStuck = true);
        var unusedStall = runLoad(2 * PERIOD_MILLIS);
        cluster.nodes.forEach(node -> node.applyStuck = node == learner);

        assertEquals(0.5, runLoad(PERIOD_MILLIS), 0.15);
    }

    @Test
    void learnerThatIsFarTooSlowDoesNotSlowTheLeader() {
        learner.applyMillis = 5 * APPLY_MILLIS;
        requestPromotion(leader, PATIENCE_MILLIS);

        assertFullSpeed(10 * PERIOD_MILLIS);
        assertFalse(isPromoted());
    }
}
