// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.failure.SkipRequest;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Three voters skip each command that begins with "bad". Their transports report every peer as reachable. */
class AttendanceTest {

    private final TurnedCluster cluster = new TurnedCluster(
            3,
            DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000)
                    .with(FailurePolicy.SKIP));
    private final TurnedNode leader = switchFormats(cluster);
    private final TurnedNode absent = cluster.followers().get(0);
    private final int number = absent.self.node().number();

    AttendanceTest() {
        cluster.nodes.forEach(node -> node.machine = AttendanceTest::unlessBad);
        cluster.run(500);
    }

    private static TurnedNode switchFormats(TurnedCluster nodes) {
        nodes.nodes.forEach(AttendanceTest::connect);
        return nodes.settle();
    }

    private static TurnedNode connect(TurnedNode node) {
        node.driver.formats().connect(node.apply.state()::usesNewFormats, null);
        return node;
    }

    private static byte[] unlessBad(byte[] command) {
        if (TurnedNode.text(command).startsWith("bad")) {
            throw new IllegalStateException("a bug of the application");
        }
        return command;
    }

    private void awaitApplied(TurnedNode node, String command) {
        cluster.runUntil(node.self + " applies " + command, () -> node.applied().contains(command));
    }

    private void sendBadAndGood(TurnedNode sender, String good) {
        sender.submit("bad", 20_000);
        sender.submit(good, 20_000);
        awaitApplied(sender, good);
    }

    private void stopForASecond() {
        cluster.down.add(number);
        cluster.run(1_000);
    }

    private boolean isOut(TurnedNode node) {
        return leader.driver.attendance().ofAll().isOut(node.self);
    }

    @Test
    void anIdleLogGetsNoEntryAndTheFirstCommandNeedsNoSilentMember() {
        long slot = leader.apply.applied();
        stopForASecond();
        assertEquals(slot, leader.apply.applied());

        sendBadAndGood(leader, "good");

        assertEquals(List.of("good"), leader.applied());
    }

    @Test
    void aForwardedCommandNeedsNoSilentMember() {
        stopForASecond();

        sendBadAndGood(cluster.followers().get(0), "good");

        assertTrue(isOut(absent));
    }

    @Test
    void aNewLeaderDoesNotWaitForTheOneThatItHasReplaced() {
        cluster.down.add(leader.self.node().number());
        cluster.run(200);

        sendBadAndGood(absent, "good");

        assertEquals(List.of("good"), absent.applied());
    }

    @Test
    void aNewLeaderGetsTheNoticesThatTheOldOneHasDroppedAtOnce() {
        cluster.lost =
                sent -> sent.to().equals(leader.self.node()) && sent.frame().message() instanceof Message.Forward;
        leader.submit("bad", 20_000);
        leader.submit("good", 20_000);
        cluster.run(50);

        leader.driver.transferLeadership(absent.self.node());
        cluster.run(300);

        assertEquals(List.of("good"), leader.applied());
    }

    @Test
    void anUnreachableMemberIsOutAtOnce() {
        cluster.down.add(number);
        leader.reachable = peer -> peer.number() != number;

        sendBadAndGood(leader, "good");

        assertTrue(isOut(absent));
    }

    @Test
    void aClosingMemberIsOutBeforeItEnds() {
        var hasLeft = new AtomicBoolean();
        absent.driver.attendance().leave(() -> hasLeft.set(true));
        cluster.runUntil("it has left", hasLeft::get);
        cluster.down.add(number);

        sendBadAndGood(leader, "good");

        assertTrue(isOut(absent));
    }

    @Test
    void aClosingMemberFirstTriesTheCommandsBeforeItsEntry() {
        var hasLeft = new AtomicBoolean();
        absent.applyStuck = true;
        leader.submit("bad", 20_000);
        leader.submit("good", 20_000);
        cluster.run(100);
        absent.driver.attendance().leave(() -> hasLeft.set(true));
        cluster.run(300);
        assertFalse(hasLeft.get());

        absent.applyStuck = false;
        cluster.runUntil("it has left", hasLeft::get);
        cluster.down.add(number);

        awaitApplied(leader, "good");
    }

    /** Only the log tells the corrected build of the skip. */
    @Test
    void aMemberThatIsOutVotesForACommandButAppliesItOnlyAfterItHasReadTheSkip() {
        absent.machine = command -> command;
        cluster.lost = sent -> sent.frame().sender().equals(absent.self);
        cluster.run(1_000);

        sendBadAndGood(leader, "good");
        cluster.run(500);
        assertEquals(List.of(), absent.applied());

        cluster.lost = sent -> sent.frame().message() instanceof Message.StoredSkips;
        awaitApplied(absent, "good");
        assertEquals(List.of("good"), absent.applied());
        assertFalse(isOut(absent));
    }

    @Test
    void aMemberThatIsOutAppliesWhatTheLeaderHasPassed() {
        absent.machine = command -> command;
        cluster.lost = sent -> sent.frame().sender().equals(absent.self);
        cluster.run(1_000);

        sendBadAndGood(leader, "first");
        for (int i = 0; i < 40; i++) {
            leader.submit("more", 5_000);
            cluster.run(50);
        }

        assertEquals("first", absent.applied().get(0));
        assertTrue(isOut(absent));
    }

    @Test
    void aMemberThatIsOutAppliesNothingThatTheLeaderHasNotPassed() {
        absent.machine = command -> command;
        cluster.lost = sent -> sent.frame().sender().equals(absent.self);
        cluster.run(1_000);
        for (int i = 0; i < 40; i++) {
            leader.submit("more", 5_000);
            cluster.run(30);
        }
        leader.applyStuck = true;
        leader.submit("bad", 20_000);
        cluster.run(200);

        var passed = new AttendanceNotice.Passed(leader.apply.applied());
        leader.driver.submitForClients(List.of(passed.toCommand()));
        cluster.run(500);

        assertEquals(Collections.nCopies(40, "more"), absent.applied());
    }

    @Test
    void aMemberThatHasEnteredAgainCounts() {
        stopForASecond();
        sendBadAndGood(leader, "first");
        TurnedNode corrected = connect(cluster.restart(number, 2));
        corrected.machine = command -> command;
        cluster.runUntil("it has entered", () -> !isOut(corrected));

        leader.submit("bad", 20_000);
        awaitApplied(corrected, "bad");
        cluster.run(3_000);

        assertEquals(List.of("first", "bad"), corrected.applied());
        assertTrue(leader.driver.failures().view().isLocal());
    }

    @Test
    void aMemberEntersOnlyWhenItHasCaughtUp() {
        stopForASecond();
        for (int i = 0; i < 40; i++) {
            leader.submit("more", 5_000);
            cluster.run(50);
        }
        TurnedNode slow = connect(cluster.restart(number, 2));
        slow.machine = AttendanceTest::unlessBad;
        slow.applyStuck = true;
        cluster.run(1_000);

        sendBadAndGood(leader, "good");

        assertTrue(isOut(slow));
    }

    @Test
    void theLeaderRefusesAnEntryThatRestsOnOldMessages() {
        stopForASecond();
        for (int i = 0; i < 2 * ProtocolLimits.DEFAULT.inFlightSlotsMax() + 100; i++) {
            leader.submit("more", 5_000);
            cluster.run(30);
        }
        var entry = new AttendanceNotice.In(new Attendance.Entrant(absent.self, 1), absent.apply.applied());
        cluster.lost = sent -> sent.to().number() == number;
        cluster.down.remove(number);

        absent.driver.submitForClients(List.of(entry.toCommand()));
        cluster.run(50);

        assertTrue(isOut(absent));
    }

    @Test
    void aMemberWhoseStateMachineHangsTakesItselfOut() {
        absent.applyStuck = true;
        leader.submit("first", 5_000);
        cluster.run(12_000);

        sendBadAndGood(leader, "good");

        assertTrue(isOut(absent));
    }

    @Test
    void aMemberWithAFullDiskTakesItselfOutOnce() {
        absent.driver.onJournalSpace(false, "full");
        cluster.run(1_000);
        long slot = leader.apply.applied();
        cluster.run(10_000);
        assertEquals(slot, leader.apply.applied());

        sendBadAndGood(leader, "good");
    }

    @Test
    void aDirectoryThatIsLostInAnIdleLogDoesNotStayIn() {
        stopForASecond();
        sendBadAndGood(leader, "first");
        cluster.down.remove(number);
        cluster.runUntil("it has entered", () -> !isOut(absent));
        TurnedNode empty = connect(cluster.join(number));
        empty.machine = AttendanceTest::unlessBad;
        cluster.runUntil("the new directory has entered", () -> !isOut(empty));

        sendBadAndGood(leader, "good");

        assertTrue(isOut(absent));
    }

    @Test
    void theLogNamesTheDirectoryOfALearnerBeforeThatAppliesACommand() {
        leader.driver.attendance().keepAllIn(); // It would take the new learner for silent.
        TurnedNode learner = connect(cluster.join(4));
        learner.machine = command -> command;
        List<ChangeOutcome> outcomes = new ArrayList<>();
        leader.driver.changeMembership(
                MembershipEdits.basedOn(1).addLearner(learner.self.node(), "d:1"), 9_000, outcomes::add);
        cluster.runUntil("the learner is added", () -> !outcomes.isEmpty());
        cluster.run(1_000);
        leader.driver.transferLeadership(absent.self.node());
        cluster.run(1_000);

        absent.submit("first", 5_000);
        awaitApplied(learner, "first");

        assertEquals(List.of(learner.self), leader.driver.attendance().ofAll().directoriesOf(learner.self.node()));
    }

    private List<ChangeOutcome> beginRemoval(TurnedNode node, int baseVersion) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        node.driver.changeMembership(
                MembershipEdits.basedOn(baseVersion).remove(node.self.node()), 9_000, outcomes::add);
        return outcomes;
    }

    private void assertDone(List<ChangeOutcome> outcomes) {
        cluster.runUntil("the change ends", () -> !outcomes.isEmpty());
        assertInstanceOf(ChangeOutcome.Done.class, outcomes.getFirst());
    }

    @Test
    void aLeavingVoterNeedsNoEntryToApplyItsRemoval() {
        TurnedNode staying = cluster.followers().get(1);
        List<ChangeOutcome> outcomes = beginRemoval(absent, 1);

        while (outcomes.isEmpty()) {
            staying.submit("load", 20_000);
            cluster.tick();
        }

        assertDone(outcomes);
        assertEquals(Attendance.ALL_IN, leader.driver.attendance().ofAll());
    }

    @Test
    void aRemovedVoterStillReportsItsFailure() {
        assertSkipsAfterRemovalOf(absent, 1);
    }

    @Test
    void aRemovedLeaderStillReportsItsFailure() {
        assertSkipsAfterRemovalOf(leader, 1);
    }

    @Test
    void aRemovedLearnerStillReportsItsFailure() {
        TurnedNode learner = connect(cluster.join(4));
        learner.machine = AttendanceTest::unlessBad;
        addLearner(learner);
        sendBadAndGood(learner, "first");
        cluster.run(1_000);

        assertSkipsAfterRemovalOf(learner, 2);
    }

    private void addLearner(TurnedNode learner) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        leader.driver.changeMembership(
                MembershipEdits.basedOn(1).addLearner(learner.self.node(), "d:1"), 9_000, outcomes::add);
        assertDone(outcomes);
    }

    /** The leaving node has a corrected build, and learns its removal and the later command at once. */
    @Test
    void aRemovedMemberAcknowledgesNoLaterCommand() {
        absent.machine = command -> command;
        TurnedNode staying = cluster.followers().get(1);
        List<TurnedNode.Sent> forwarded = new ArrayList<>();
        cluster.lost = sent -> sent.frame().message() instanceof Message.Forward && forwarded.add(sent);
        List<CommandOutcome> outcomes = absent.submit("bad", 60_000);
        cluster.tick();
        cluster.lost = _ -> false;
        cluster.down.add(number);
        List<ChangeOutcome> removal = new ArrayList<>();
        leader.driver.changeMembership(MembershipEdits.basedOn(1).remove(absent.self.node()), 9_000, removal::add);
        assertDone(removal);
        leader.applyStuck = true;
        staying.applyStuck = true;
        forwarded.forEach(sent -> leader.inbox.addLast(sent.frame()));
        cluster.run(100);

        cluster.down.remove(number);
        cluster.runUntil("the caller has an answer", () -> !outcomes.isEmpty());

        assertInstanceOf(CommandOutcome.Unknown.class, outcomes.getFirst());
        leader.applyStuck = false;
        staying.applyStuck = false;
        for (int i = 0; i < 100; i++) {
            staying.submit("later", 20_000);
            cluster.run(50);
        }
        assertEquals(Set.of("later"), Set.copyOf(absent.applied()));
    }

    @Test
    void aRemovedNodeThatFollowsAnotherVoterStillAppliesTheLog() {
        assertDone(beginRemoval(absent, 1));
        cluster.lost = sent -> sent.to().equals(leader.self.node())
                && sent.frame().sender().equals(absent.self)
                && !(sent.frame().message() instanceof Message.MemberState);
        cluster.run(3_000);

        for (int i = 0; i < 100; i++) {
            leader.submit("later", 20_000);
            cluster.run(50);
        }

        assertTrue(absent.applied().contains("later"));
    }

    @Test
    void aNewLearnerThatNeverStartsBlocksNoEarlierCommand() {
        absent.applyStuck = true;
        leader.submit("bad", 20_000);
        leader.submit("good", 20_000);
        cluster.run(100);
        List<ChangeOutcome> outcomes = new ArrayList<>();
        leader.driver.changeMembership(
                MembershipEdits.basedOn(1).addLearner(new NodeId(4), "d:1"), 9_000, outcomes::add);
        cluster.run(500);

        absent.applyStuck = false;

        awaitApplied(leader, "good");
        assertDone(outcomes);
        sendBadAndGood(leader, "later");
    }

    @Test
    void shortRequestsAddALearnerAlthoughTheirNodeAlwaysLags() {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        var request = MembershipEdits.basedOn(1).addLearner(new NodeId(4), "d:1");

        for (int round = 0; round < 8; round++) {
            absent.applyStuck = false;
            cluster.tick();
            absent.applyStuck = true;
            leader.submit("load", 20_000);
            cluster.run(100);
            absent.driver.changeMembership(request, 200, outcomes::add);
            cluster.run(300);
        }

        assertEquals(
                List.of(new NodeId(4)),
                leader.driver.status().cluster().membership().learners());
    }

    @Test
    void aWitnessWithoutAVoteBlocksNoSkip() {
        addLearner(connect(cluster.joinAsWitness(4)));
        cluster.run(1_000);
        cluster.down.add(4);

        sendBadAndGood(leader, "good");

        assertTrue(isOut(cluster.node(4)));
    }

    @Test
    void aWitnessThatIsNotOutYetBlocksNoSkip() {
        leader.driver.attendance().keepAllIn();
        addLearner(connect(cluster.joinAsWitness(4)));
        cluster.run(1_000);

        sendBadAndGood(leader, "good");

        assertEquals(List.of("good"), leader.applied());
    }

    private void assertSkipsAfterRemovalOf(TurnedNode leaving, int baseVersion) {
        TurnedNode staying = cluster.followers().get(1);
        sendBadAndGood(staying, "before");
        cluster.run(100);
        leaving.applyStuck = true;
        staying.submit("bad", 20_000);
        staying.submit("good", 20_000);
        cluster.run(100);
        List<ChangeOutcome> outcomes = beginRemoval(leaving, baseVersion);
        cluster.runUntil("the removal", () -> leaving.driver.status().replica().role() == Role.REMOVED);
        assertFalse(staying.applied().contains("good"));

        leaving.applyStuck = false;

        awaitApplied(staying, "good");
        cluster.runUntil("the removal is answered", () -> !outcomes.isEmpty());
    }

    @Test
    void aMemberThatIsOutAlreadyClosesWithoutCatchingUp() {
        stopForASecond();
        for (int i = 0; i < 40; i++) {
            leader.submit("more", 5_000);
            cluster.run(50);
        }
        absent.applyStuck = true;
        cluster.down.remove(number);
        cluster.run(1_000);
        var hasLeft = new AtomicBoolean();

        absent.driver.attendance().leave(() -> hasLeft.set(true));
        cluster.tick();

        assertTrue(hasLeft.get());
    }

    /** The lost directory was never out, and has reported its failure. Only the log reveals the new one. */
    @Test
    void aNewDirectoryThatHasAcknowledgedTheCommandPreventsItsSkip() {
        var waiting = new TurnedCluster(
                3,
                DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000)
                        .with(FailurePolicy.WAIT));
        TurnedNode first = switchFormats(waiting);
        waiting.nodes.forEach(node -> node.machine = AttendanceTest::unlessBad);
        waiting.run(500);
        first.submit("bad", 20_000);
        waiting.run(1_000);
        TurnedNode corrected =
                connect(waiting.join(waiting.followers().get(0).self.node().number()));
        corrected.machine = command -> command;
        waiting.lost = sent -> sent.frame().sender().equals(corrected.self)
                && (sent.frame().message() instanceof Message.MemberState
                        || sent.frame().message() instanceof Message.LimitedState);
        waiting.run(500);
        corrected.submit("good", 20_000);
        waiting.runUntil("the new directory serves", () -> corrected.applied().contains("good"));
        assertEquals(List.of("bad", "good"), corrected.applied());

        List<SkipRequest.Outcome> outcomes = requestSkip(first, SkipRequest.Scope.ONE);
        waiting.runUntil("the request has ended", () -> !outcomes.isEmpty());

        assertEquals(SkipRequest.Result.REFUSED, outcomes.getFirst().result());
        assertTrue(outcomes.getFirst().detail().contains("may have applied the command"), outcomes.toString());
    }

    @Test
    void forceDoesNotWaitForTheNewDirectoryOfAMemberThatWasLostInTheSameMoment() {
        cluster.down.add(number);
        leader.submit("bad", 60_000);
        leader.submit("good", 60_000);
        cluster.run(5_000);
        TurnedNode empty = connect(cluster.join(number));
        empty.applyStuck = true;
        cluster.run(1_000);

        List<SkipRequest.Outcome> outcomes = requestSkip(leader, SkipRequest.Scope.FORCED);
        awaitApplied(leader, "good");

        assertEquals(SkipRequest.Result.SKIPPED, outcomes.getFirst().result());
    }

    @Test
    void aRequestEndsAlsoIfTheNodeCannotProposeTheSkip() {
        cluster.down.add(number);
        leader.submit("bad", 60_000);
        cluster.run(5_000);
        cluster.lost = sent -> true;
        cluster.run(3_000);

        List<SkipRequest.Outcome> outcomes = requestSkip(leader, SkipRequest.Scope.ONE);
        cluster.runUntil("the request has ended", () -> !outcomes.isEmpty());

        assertEquals(SkipRequest.Result.REFUSED, outcomes.getFirst().result());
    }

    private static List<SkipRequest.Outcome> requestSkip(TurnedNode node, SkipRequest.Scope scope) {
        FailureView view = node.driver.failures().view();
        List<SkipRequest.Outcome> outcomes = new ArrayList<>();
        node.driver
                .failures()
                .skip(new SkipRequest(
                        view.failure().position(), view.failure().checksumText(), scope, 5_000, outcomes::add));
        return outcomes;
    }

    @Test
    void aLostDiskNeedsNoForce() {
        stopForASecond();
        sendBadAndGood(leader, "first");
        TurnedNode empty = connect(cluster.join(number));
        empty.machine = AttendanceTest::unlessBad;

        for (int i = 0; i < 20; i++) {
            sendBadAndGood(leader, "good " + i);
        }

        awaitApplied(empty, "good 19");
        assertEquals(leader.applied(), empty.applied());
    }

    @Test
    void oneForceEndsTheWaitForAMemberThatHasFailedInTheSameMoment() {
        cluster.down.add(number);
        for (int i = 0; i < 5; i++) {
            leader.submit("bad " + i, 60_000);
        }
        leader.submit("good", 60_000);
        cluster.run(5_000);
        assertEquals(List.of(), leader.applied());
        leader.submit("bad later", 60_000);
        leader.submit("last", 60_000);

        List<SkipRequest.Outcome> outcomes = requestSkip(leader, SkipRequest.Scope.FORCED);
        awaitApplied(leader, "last");

        assertEquals(List.of(new SkipRequest.Outcome(SkipRequest.Result.SKIPPED, "")), outcomes);
        assertEquals(List.of("good", "last"), leader.applied());
    }

    /** Version 0.6 ignores the entry, and would apply a command that the others skip. */
    @Test
    void noMemberIsOutBeforeTheSwitch() {
        var mixed = new TurnedCluster(3);
        mixed.nodes.forEach(node -> node.frameVersions = _ -> FrameFormat.NEW_FORMATS_VERSION - 1);
        TurnedNode first = switchFormats(mixed);
        TurnedNode stuck = mixed.followers().get(0);
        stuck.applyStuck = true;
        first.submit("first", 5_000);
        mixed.run(12_000);

        assertEquals(List.of(), first.driver.attendance().ofAll().marked());
    }
}
