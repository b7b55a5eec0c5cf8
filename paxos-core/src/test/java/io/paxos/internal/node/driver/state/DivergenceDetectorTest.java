// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.StateHashes;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DivergenceDetectorTest {

    private static final MemberId A = member(1);
    private static final MemberId B = member(2);
    private static final MemberId C = member(3);
    private static final OptionalLong NONE = OptionalLong.empty();
    private static final long REPEAT_MILLIS = 100;

    private final List<String> sent = new ArrayList<>();
    private final List<Divergence> reports = new ArrayList<>();
    private final List<String> stops = new ArrayList<>();
    private final List<NodeId> withholding = new ArrayList<>();
    private DivergenceDetector divergenceDetector;
    private long nowMillis;

    DivergenceDetectorTest() {
        start(MemoryPolicy.DIVERGENCE);
    }

    private void start(DivergenceRules rules) {
        divergenceDetector = new DivergenceDetector(
                A,
                REPEAT_MILLIS,
                this::send,
                new HashComparison(A, rules, node -> !withholding.contains(node), reports::add, stops::add));
        divergenceDetector.setMembers(
                MemberTable.founded(new Membership(1, List.of(A, B, C), List.of(), new QuorumSystem.Majority(), 64)));
    }

    private static MemberId member(int number) {
        return new MemberId(new NodeId(number), new Incarnation(number));
    }

    private static StateDigest log(long slot, int release, long hash) {
        return new StateDigest(slot, release, OptionalLong.of(hash), OptionalLong.of(1), NONE);
    }

    private static StateDigest results(long slot, int release, long hash) {
        return new StateDigest(slot, release, OptionalLong.of(1), OptionalLong.of(hash), NONE);
    }

    private static StateDigest digest(long slot, int release, long hash) {
        return new StateDigest(slot, release, OptionalLong.of(1), OptionalLong.of(1), OptionalLong.of(hash));
    }

    private void send(NodeId to, Message message) {
        StateHashes hashes = (StateHashes) message;
        sent.add((hashes.wantsReply() ? "ask " : "answer ") + to + " " + hashes.slot());
    }

    private void receive(MemberId from, StateDigest hashes) {
        divergenceDetector.onHashes(from, DivergenceDetector.toMessage(hashes, true));
    }

    private void compare(StateDigest own, StateDigest ofBothOthers) {
        divergenceDetector.onApplied(own);
        receive(B, ofBothOthers);
        receive(C, ofBothOthers);
    }

    private void waitForAllRepeats(long applied) {
        for (int i = 0; i < 2 * DivergenceDetector.REPEATS_MAX; i++) {
            nowMillis += REPEAT_MILLIS;
            divergenceDetector.onTime(nowMillis, applied);
        }
    }

    private void assertStopped(String text) {
        assertEquals(1, stops.size(), stops::toString);
        assertTrue(stops.get(0).contains(text), stops.get(0));
    }

    private void assertNoDifference() {
        assertEquals(List.of(), stops);
        assertEquals(List.of(), reports);
    }

    @Test
    void equalHashesAreExchangedOnce() {
        compare(digest(256, 0, 7), digest(256, 0, 7));
        waitForAllRepeats(256);
        assertEquals(List.of("ask n2 256", "ask n3 256", "answer n2 256", "answer n3 256"), sent);
        assertNoDifference();
    }

    @Test
    void aWitnessDoesNotRaiseTheMajorityThatStopsAMember() {
        var witness = new MemberId(new NodeId(4), Incarnation.ofWitness(4));
        divergenceDetector.setMembers(MemberTable.founded(
                new Membership(1, List.of(A, B, C, witness), List.of(), new QuorumSystem.Majority(), 64)));

        compare(results(256, 1, 0xa), results(256, 1, 0xb));

        assertStopped("b on 2 members");
    }

    @Test
    void aMemberWithAStoreNamesTheRemedyForAStore() {
        start(StorePolicy.DIVERGENCE);
        compare(results(256, 1, 0xa), results(256, 1, 0xb));
        assertStopped("move store/current away before its next start. " + Divergence.REPAIR);
        assertStopped("A command in slots 1 to 256 had another result");
    }

    @Test
    void theComparisonOfARestartDoesNotEndTheReportAboutAStore() {
        start(StorePolicy.DIVERGENCE);
        compare(results(300, 0, 7), results(300, 0, 7));
        compare(results(256, 0, 0xa), results(256, 0, 0xb));
        compare(results(310, 0, 7), results(310, 0, 7));
        assertEquals(new Divergence(Divergence.Subject.RESULTS, 256, 0xa, C, 0xb), divergenceDetector.divergence());
        assertEquals(1, divergenceDetector.divergences());

        compare(results(512, 0, 7), results(512, 0, 7));
        assertNull(divergenceDetector.divergence());
    }

    @Test
    void inheritedResultsAreJudgedButNotSent() {
        var inherited = new StateDigest(256, 1, NONE, OptionalLong.of(0xa), NONE, true);
        assertEquals(NONE, DivergenceDetector.toMessage(inherited, true).results());
        compare(inherited, results(256, 1, 0xb));
        assertStopped("result hash a at slot 256 here, b on 2 members");
    }

    @Test
    void aVoterThatReturnsLateGetsTheHashesOfTheFirstSlotsThatItMissed() {
        start(StorePolicy.DIVERGENCE);
        for (long slot = 256; slot <= 256 * 1_000; slot += 256) {
            divergenceDetector.onApplied(results(slot, 1, 7));
            receive(B, results(slot, 1, 7));
            if (slot == 256) {
                receive(C, results(slot, 1, 7));
            }
        }
        divergenceDetector.onFloor(256 * 900);
        divergenceDetector.onPeerStarted(C);
        sent.clear();

        receive(B, results(512, 1, 7));
        receive(C, results(512, 1, 8));
        receive(C, results(256 * (AwaitedHashes.SLOTS_MAX + 1), 1, 8));
        assertEquals(List.of("answer n3 512"), sent);
    }

    @Test
    void aMemberThatAMajorityContradictsStopsAndNamesTheRemedy() {
        receive(B, digest(256, 0, 0xb));
        receive(C, digest(256, 0, 0xb));
        divergenceDetector.onApplied(digest(256, 0, 0xa));
        assertStopped("digest a at slot 256 here, b on 2 members");
        assertStopped("correct the code, raise its release()");
        assertStopped("docs/one-log/operations.md");
    }

    @Test
    void aMajorityThatServesNothingDoesNotStopTheLastServingMember() {
        withholding.addAll(List.of(B.node(), C.node()));
        compare(digest(256, 0, 0xa), digest(256, 0, 0xb));
        assertEquals(List.of(), stops);

        withholding.remove(B.node());
        compare(digest(512, 0, 0xa), digest(512, 0, 0xb));
        assertStopped("digest a at slot 512");
    }

    @Test
    void aDifferenceWithoutAMajorityIsOnlyReported() {
        divergenceDetector.onApplied(digest(256, 0, 0xa));
        receive(B, digest(256, 0, 0xb));
        assertEquals(List.of(new Divergence(Divergence.Subject.DIGEST, 256, 0xa, B, 0xb)), reports);
        receive(C, digest(256, 0, 0xa));
        assertNull(divergenceDetector.divergence());
        assertEquals(List.of(), stops);
    }

    @Test
    void digestsAndResultsOfAnotherReleaseAreNotCompared() {
        compare(digest(256, 2, 0xa), digest(256, 1, 0xb));
        compare(results(512, 2, 0xa), results(512, 1, 0xb));
        assertNoDifference();
    }

    @Test
    void logsAreComparedAcrossReleases() {
        compare(log(256, 0, 0xa), log(256, 1, 0xb));
        assertStopped("log hash a at slot 256 here, b on 2 members");
    }

    @Test
    void otherResultsStopADeclaredRelease() {
        compare(results(256, 1, 0xa), results(256, 1, 0xb));
        assertStopped("result hash a at slot 256");
    }

    @Test
    void otherResultsOfReleaseZeroAreReportedOnceUntilLaterSlotsAgree() {
        compare(results(256, 0, 0xa), results(256, 0, 0xb));
        compare(results(512, 0, 0xc), results(512, 0, 0xd));
        assertTrue(String.valueOf(divergenceDetector.divergence()).contains("an upgrade of the state machine"));
        compare(results(768, 0, 0xe), results(768, 0, 0xe));
        receive(B, results(512, 0, 0xd));
        assertNull(divergenceDetector.divergence());
        assertEquals(1, reports.size());
        assertEquals(List.of(), stops);
    }

    @Test
    void aDigestReplacesTheResults() {
        compare(digest(256, 1, 7), new StateDigest(256, 1, OptionalLong.of(1), OptionalLong.of(2), OptionalLong.of(7)));
        assertNoDifference();
    }

    @Test
    void anIncompleteIntervalIsComparedByItsDigestAlone() {
        compare(new StateDigest(256, 1, NONE, NONE, NONE), results(256, 1, 7));
        assertNoDifference();
        compare(new StateDigest(512, 1, NONE, NONE, OptionalLong.of(8)), digest(512, 1, 7));
        assertStopped("digest 8 at slot 512");
    }

    @Test
    void theMajorityReportsAnotherLogUntilThatMemberRestarts() {
        divergenceDetector.onApplied(log(256, 0, 0xa));
        receive(C, log(256, 0, 0xa));
        receive(B, log(256, 0, 0xb));
        compare(log(512, 0, 0xc), log(512, 0, 0xc));
        assertEquals(new Divergence(Divergence.Subject.LOG, 256, 0xa, B, 0xb), divergenceDetector.divergence());
        divergenceDetector.onPeerStarted(B);
        assertNull(divergenceDetector.divergence());
    }

    @Test
    void lateHashesAreStillCompared() {
        divergenceDetector.onApplied(digest(256, 0, 1));
        divergenceDetector.onApplied(digest(512, 0, 2));
        receive(C, digest(256, 0, 3));
        receive(B, digest(256, 0, 3));
        assertStopped("at slot 256");
    }

    @Test
    void aMemberWithoutAVoteIsAnsweredButDoesNotCount() {
        divergenceDetector.onApplied(digest(256, 0, 1));
        sent.clear();
        receive(member(9), digest(256, 0, 3));
        assertEquals(List.of("answer n9 256"), sent);
        assertNoDifference();
    }

    @Test
    void aSilentVoterIsAskedAFewTimesAndAgainWhenItReturns() {
        divergenceDetector.onApplied(digest(256, 0, 1));
        receive(B, digest(256, 0, 1));
        sent.clear();
        waitForAllRepeats(256);
        assertEquals(Collections.nCopies(DivergenceDetector.REPEATS_MAX, "ask n3 256"), sent);
        divergenceDetector.onPeerStarted(C);
        waitForAllRepeats(256);
        assertEquals(Collections.nCopies(2 * DivergenceDetector.REPEATS_MAX, "ask n3 256"), sent);
    }

    @Test
    void trimmedSlotsAreNeitherRepeatedNorAnswered() {
        divergenceDetector.onApplied(digest(256, 0, 1));
        divergenceDetector.onFloor(256);
        sent.clear();
        receive(B, digest(256, 0, 2));
        waitForAllRepeats(256);
        assertEquals(List.of(), sent);
    }

    @Test
    void aComparisonSlotThatThisLogLacksShowsAnotherLog() {
        receive(B, log(9, 0, 0xb));
        receive(C, log(9, 0, 0xb));
        waitForAllRepeats(8);
        assertNoDifference();
        waitForAllRepeats(9);
        assertStopped("applied different logs");
    }

    @Test
    void restoredAndForgottenSlotsAreNotMistakenForAnotherLog() {
        divergenceDetector.onRestored(9);
        receive(B, log(9, 0, 0xb));
        waitForAllRepeats(9);
        for (int slot = 10; slot <= 10 + DivergenceDetector.REMEMBERED_MAX; slot++) {
            divergenceDetector.onApplied(log(slot, 0, 0xb));
        }
        sent.clear();
        receive(B, log(10, 0, 0xb));
        waitForAllRepeats(1_000);
        assertFalse(sent.contains("answer n2 10"));
        assertNoDifference();
    }

    @Test
    void onlyTheVotersOfASlotJudgeItsHashes() {
        Membership first = new Membership(1, List.of(A, B, C), List.of(), new QuorumSystem.Majority(), 64);
        Membership second = new Membership(2, List.of(A, member(4), member(5)), List.of(), first.quorums(), 64);
        divergenceDetector.setMembers(MemberTable.founded(first)
                .after(1, MembershipCommands.featureLevel(1))
                .after(250, MembershipCommands.change(second))
                .after(320, MembershipCommands.complete(2)));
        divergenceDetector.onApplied(digest(256, 0, 7));
        compare(digest(512, 0, 7), digest(512, 0, 8));
        assertEquals(
                List.of("ask n2 256", "ask n3 256", "ask n4 512", "ask n5 512", "answer n2 512", "answer n3 512"),
                sent);
        receive(member(4), digest(256, 0, 8));
        receive(member(5), digest(256, 0, 8));
        assertNoDifference();

        receive(member(4), digest(512, 0, 8));
        receive(member(5), digest(512, 0, 8));
        assertStopped("at slot 512");
    }
}
