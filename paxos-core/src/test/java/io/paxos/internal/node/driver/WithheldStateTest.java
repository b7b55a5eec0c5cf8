// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.state.StateComparison;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a comparison does to the members, in virtual time. A state is a digest, or a text without one. */
class WithheldStateTest {
    private static final long PAUSE = StateComparison.PAUSE_MILLIS;

    private TurnedCluster cluster = new TurnedCluster(3);
    private boolean usesNewFormats = true;
    private boolean isGroup;

    /** A number is a digest, and any other text is the encoded state. */
    private TurnedNode prepare(TurnedNode node, String state) {
        setState(node, state);
        node.takesSnapshots = true;
        node.reachable = other -> !cluster.down.contains(other.number());
        node.driver.comparison().connect(() -> usesNewFormats, () -> false, isGroup ? () -> 1 : null);
        node.driver.comparison().setPauseMillis(PAUSE);
        return node;
    }

    private static void setState(TurnedNode node, String state) {
        node.digest = state.matches("\\d+") ? OptionalLong.of(Long.parseLong(state)) : OptionalLong.empty();
        node.captures = () -> out -> out.write(state.getBytes(UTF_8));
    }

    private void start(String... states) {
        for (int i = 0; i < states.length; i++) {
            prepare(cluster.node(i + 1), states[i]);
        }
        cluster.settle();
    }

    /** Applies a command through a serving member, and waits for the comparison. */
    private void write(long millis) {
        TurnedNode serving = cluster.running().stream()
                .filter(node -> node.driver.isReady() && !node.self.isWitness())
                .findFirst()
                .orElseThrow();
        List<CommandOutcome> outcomes = serving.submit("a command", 1_000);
        cluster.run(millis);
        assertInstanceOf(CommandOutcome.Applied.class, outcomes.get(0));
    }

    private void restartMarked(int number, String state) {
        TurnedNode node = cluster.restart(number, 2);
        node.driver.comparison().restoreFinding();
        prepare(node, state);
    }

    private void assertServices(String expected) {
        assertEquals(
                expected,
                cluster.nodes.stream()
                        .map(node -> node.driver.serviceState().name())
                        .collect(Collectors.joining(" ")));
    }

    private List<String> markersOf(int number) throws IOException {
        return cluster.node(number).directory.list().stream()
                .filter(name -> name.startsWith("withheld-") || name.startsWith("stopped-"))
                .sorted()
                .toList();
    }

    @Test
    void aDigestThatAMajorityContradictsStopsItsMemberSoonAfterTheFirstCommand() throws IOException {
        start("1", "1", "2");
        write(1_000);
        assertEquals(ServiceState.STOPPED, cluster.node(3).driver.serviceState());
        assertTrue(cluster.node(3).stops.get(0).contains("digest 2 at slot"));
        assertEquals(List.of("stopped-as-diverged", "withheld-release-1"), markersOf(3));
        assertEquals(List.of(), markersOf(1));
        assertNull(cluster.node(1).driver.status().stateDifference(), "the majority has nothing to report");
    }

    @Test
    void otherResultsOfAQuietLogStopTheirMember() {
        cluster.node(3).machine = command -> new byte[] {1};
        start("a", "a", "a");
        write(1_000);
        assertTrue(cluster.node(3).stops.get(0).contains("result hash"));
    }

    @Test
    void otherResultsOfReleaseZeroAreOnlyReported() {
        cluster.release = 0;
        for (int number = 1; number <= 3; number++) {
            cluster.restart(number, 1);
        }
        cluster.node(3).machine = command -> new byte[] {1};
        start("a", "a", "a");
        write(1_000);
        assertServices("SERVING SERVING SERVING");
        assertEquals(1, cluster.node(3).differences.size());
    }

    @Test
    void aMemberWithOtherBytesVotesButAnswersNothing() throws IOException {
        start("a", "a", "b");
        write(2_000);
        assertServices("SERVING SERVING WITHHELD");
        assertEquals(List.of("stopped-as-diverged", "withheld-release-1"), markersOf(3));
        assertEquals(List.of(NodeOutcomes.WITHHELD), cluster.node(3).submit("refused", 1_000));

        cluster.down.add(2);
        cluster.run(3_000);
        write(1_000);
        assertEquals(2, cluster.node(3).entries.size());
    }

    @Test
    void aWithholdingLeaderTransfersItsLeadership() {
        start("a", "a", "a");
        TurnedNode first = cluster.leader();
        setState(first, "b");
        write(3_000);
        assertNotEquals(first.self, cluster.leader().self);
    }

    @Test
    void aCommandInFlightGetsNoResultOnceTheStateIsWithheld() {
        start("a", "a", "a");
        TurnedNode wrong = cluster.followers().get(0);
        setState(wrong, "b");
        cluster.lost = sent -> sent.frame().message() instanceof Message.Forward;
        List<CommandOutcome> outcomes = wrong.submit("delayed", 60_000);
        cluster.leader().submit("first", 1_000);
        cluster.run(2_000);
        cluster.lost = sent -> false;
        cluster.run(10_000);

        assertEquals(List.of("first", "delayed"), wrong.applied());
        assertEquals(1, outcomes.size());
        assertInstanceOf(CommandOutcome.Unknown.class, outcomes.get(0));
    }

    @Test
    void aWithholdingMemberOffersNoSnapshot() {
        start("a", "a", "b");
        write(2_000);
        assertNotEquals(SnapshotId.NONE, offerOf(2));
        assertEquals(SnapshotId.NONE, offerOf(3));
    }

    /** Returns the snapshot that the member offers to n1. */
    private SnapshotId offerOf(int number) {
        TurnedNode provider = cluster.node(number);
        provider.driver.snapshots().takeNow();
        cluster.run(500);
        List<SnapshotId> offers = new ArrayList<>();
        cluster.lost = sent -> sent.frame().message() instanceof Message.SnapshotPiece piece && offers.add(piece.id());
        var request = new Message.SnapshotRequest(7, SnapshotId.NONE, 0, 100);
        provider.inbox.add(
                new MessageFrame(provider.driver.replicaStatus().founding(), 0, cluster.node(1).self, 1, request));
        cluster.run(100);
        provider.readSnapshotPieces();
        cluster.run(100);
        return offers.get(0);
    }

    @Test
    void differentBytesWithoutAMajorityAndAnotherOrderRemoveNoMember() {
        start("a", "b", "c");
        write(PAUSE);
        assertServices("SERVING SERVING SERVING");

        setState(cluster.node(1), "xy");
        setState(cluster.node(2), "xy");
        setState(cluster.node(3), "yx");
        write(PAUSE);
        assertServices("SERVING SERVING SERVING");
    }

    @Test
    void anOutvotedMemberServesAgainOnceAllVotersShowThatNoMajorityExists() throws IOException {
        start("a", "a", "b");
        write(2_000);
        cluster.down.add(2);
        cluster.run(3_000);
        setState(cluster.node(2), "c");
        write(PAUSE);
        assertEquals(ServiceState.WITHHELD, cluster.node(3).driver.serviceState());

        cluster.down.clear();
        cluster.run(PAUSE);
        assertServices("SERVING SERVING SERVING");
        assertEquals(List.of(), markersOf(3));
    }

    @Test
    void ifAllResultsDifferTheFirstVoterKeepsServing() {
        cluster.node(2).machine = command -> new byte[] {2};
        cluster.node(3).machine = command -> new byte[] {3};
        start("a", "b", "c");
        write(3_000);
        assertServices("SERVING WITHHELD WITHHELD");
        write(PAUSE);
        assertServices("SERVING WITHHELD WITHHELD");
    }

    @Test
    void aDoubtAboutTheBytesOutlastsItsMemberAndEndsWhenAllBytesAreEqual() {
        start("a", "a", "a");
        write(2_000);
        setState(cluster.node(3), "b");
        cluster.lost = sent -> {
            if (sent.frame().message() instanceof Message.ComparisonAnswer answer
                    && sent.frame().sender().node().number() == 3) {
                cluster.node(sent.to().number()).driver.comparison().onAnswer(new NodeId(3), answer.withDoubt(), false);
            }
            return sent.frame().message() instanceof Message.ComparisonAnswer;
        };
        write(PAUSE);
        cluster.lost = sent -> false;
        prepare(cluster.restart(3, 2), "b");
        cluster.run(3_000);
        write(PAUSE);
        assertServices("SERVING SERVING SERVING");

        setState(cluster.node(3), "a");
        write(PAUSE + 1_000);
        setState(cluster.node(3), "b");
        write(PAUSE + 1_000);
        assertServices("SERVING SERVING WITHHELD");
    }

    @Test
    void anUnreachableVoterDoesNotBecomeTheKeeper() {
        start("1", "2", "3");
        cluster.lost = sent -> { // n1 fails right after its answer.
            if (sent.frame().message() instanceof Message.ComparisonAnswer
                    && sent.frame().sender().node().number() == 1) {
                cluster.node(sent.to().number()).reachable = other -> other.number() != 1;
            }
            return false;
        };
        write(PAUSE);
        assertEquals(ServiceState.SERVING, cluster.node(2).driver.serviceState());
        assertTrue(cluster.node(3).driver.status().comparison().toString().contains("n2 keeps serving"));
    }

    @Test
    void ifAllDigestsDifferTheFirstVoterKeepsServing() throws IOException {
        start("1", "2", "3");
        write(3_000);
        assertServices("SERVING WITHHELD WITHHELD");
        assertEquals(List.of("withheld-state"), markersOf(2));
        write(PAUSE);
        assertServices("SERVING WITHHELD WITHHELD");
    }

    @Test
    void aLateAnswerStillCompletesAMajority() {
        start("1", "2", "2");
        cluster.lost = sent -> sent.frame().message() instanceof Message.ComparisonAnswer
                && sent.frame().sender().node().number() == 3;
        write(3_000);
        assertServices("SERVING SERVING SERVING");

        cluster.lost = sent -> false;
        cluster.runUntil("the stop of n1", () -> !cluster.node(1).stops.isEmpty());
    }

    @Test
    void aRunningVoterThatNeverAnswersDelaysTheRulingOnlyBriefly() {
        start("1", "2", "3");
        cluster.lost = sent -> sent.frame().message() instanceof Message.ComparisonAnswer
                && sent.frame().sender().node().number() == 3;
        write(PAUSE / 2);
        assertEquals(ServiceState.WITHHELD, cluster.node(2).driver.serviceState());
    }

    @Test
    void aReturningVoterCorrectsTheChoiceOfTheKeeper() throws IOException {
        start("1", "2", "2");
        cluster.down.add(3);
        cluster.run(3_000);
        write(3_000);
        assertEquals(ServiceState.WITHHELD, cluster.node(2).driver.serviceState());

        cluster.down.clear();
        cluster.run(PAUSE);
        assertServices("STOPPED SERVING SERVING");
        assertEquals(List.of(), markersOf(2));
    }

    @Test
    void aMajorityOfWithholdingMembersResumesBeforeTheKeeperStops() {
        start("1", "2", "3");
        write(3_000);
        setState(cluster.node(3), "2");
        cluster.node(1).submit("second", 1_000);

        cluster.runUntil("the stop of the keeper", () -> !cluster.node(1).stops.isEmpty());

        assertTrue(cluster.nodes.stream()
                .skip(1)
                .noneMatch(node -> node.driver.status().isWithheld()));
    }

    @Test
    void aMajorityThatCannotResumeDoesNotStopTheKeeper() {
        start("1", "2", "3");
        write(3_000);
        setState(cluster.node(3), "2");
        cluster.lost = sent -> sent.frame().message() instanceof Message.WithheldAnswer
                && sent.to().number() != 1;
        write(PAUSE);
        assertServices("SERVING WITHHELD WITHHELD");
    }

    @Test
    void noMemberTakesOverWhileTheKeeperIsDown() {
        start("1", "2", "3");
        restartMarked(1, "1");
        cluster.run(3_000);
        write(PAUSE);
        assertServices("WITHHELD SERVING WITHHELD");

        cluster.down.add(2);
        restartMarked(3, "3");
        cluster.run(3 * PAUSE);
        assertTrue(cluster.node(1).driver.isLeading() || cluster.node(3).driver.isLeading());
        assertEquals(ServiceState.WITHHELD, cluster.node(1).driver.serviceState());
        assertEquals(ServiceState.WITHHELD, cluster.node(3).driver.serviceState());
    }

    @Test
    void ifEveryVoterWithholdsItsStateTheFirstOneTakesOver() {
        start("1", "2", "3");
        write(3_000);
        restartMarked(1, "1");
        cluster.run(10_000);
        assertServices("SERVING WITHHELD WITHHELD");
    }

    @Test
    void aRestartOfAnyMemberKeepsTheFindingUntilTheStatesAgree() {
        start("a", "a", "b");
        write(2_000);
        prepare(cluster.restart(1, 2), "a");
        restartMarked(3, "b");
        cluster.run(PAUSE);
        assertServices("SERVING SERVING WITHHELD");

        setState(cluster.node(3), "a");
        write(PAUSE + 1_000);
        assertServices("SERVING SERVING SERVING");
    }

    @Test
    void ofTwoVotersWithAWitnessTheFirstKeepsServing() {
        cluster.makeWitness(3);
        start("1", "2", "3");
        write(3_000);
        assertServices("SERVING WITHHELD SERVING");
    }

    @Test
    void aLearnerNeverCountsAndFollowsTheKeeper() {
        start("1", "2", "3");
        prepare(cluster.join(4), "2");
        cluster.leader()
                .driver
                .changeMembership(MembershipEdits.basedOn(1).addLearner(new NodeId(4), "d:1"), 5_000, done -> {});
        cluster.run(3_000);
        write(PAUSE);
        assertServices("SERVING WITHHELD WITHHELD WITHHELD");
    }

    @Test
    void membersOfAnotherReleaseNeitherContradictNorAreContradicted() {
        start("1", "1", "1");
        cluster.release = 2;
        prepare(cluster.restart(3, 2), "2");
        cluster.run(3_000);
        write(PAUSE);
        assertServices("SERVING SERVING SERVING");
    }

    @Test
    void noMemberWithholdsItsStateBeforeTheSwitchToTheNewFormats() {
        usesNewFormats = false;
        start("1", "2", "3");
        write(PAUSE);
        assertServices("SERVING SERVING SERVING");

        usesNewFormats = true;
        cluster.run(3_000);
        assertServices("SERVING WITHHELD WITHHELD");
    }

    @Test
    void aGroupIsComparedAfterItsCommandsAndThenNeedsNoTimer() {
        isGroup = true;
        start("a", "a", "a");
        for (int i = 0; i < 5; i++) {
            write(PAUSE + 1_000);
        }
        cluster.nodes.forEach(
                node -> assertEquals(Long.MAX_VALUE, node.driver.comparison().dueMillis()));

        setState(cluster.followers().get(0), "b");
        write(100);
        write(PAUSE + 1_000);
        assertEquals(ServiceState.WITHHELD, cluster.followers().get(0).driver.serviceState());
    }

    @Test
    void aNewReplicaOfAQuietGroupIsCompared() {
        isGroup = true;
        start("a", "a", "a");
        write(PAUSE);
        prepare(cluster.join(4), "b");
        cluster.leader()
                .driver
                .changeMembership(MembershipEdits.basedOn(1).addLearner(new NodeId(4), "d:1"), 5_000, done -> {});
        cluster.run(8_000);
        assertServices("SERVING SERVING SERVING WITHHELD");
    }

    @Test
    void aFollowerThatIsAboutToCloseComparesAtOnce() {
        isGroup = true;
        start("a", "a", "a");
        for (int i = 0; i < 4; i++) {
            write(PAUSE + 1_000);
        }
        write(1_000);
        TurnedNode closing = cluster.followers().get(0);
        setState(closing, "b");
        write(1_000);
        assertTrue(closing.driver.status().comparison().isPending());

        closing.driver.comparison().requestIfCommandsAreNew();
        cluster.run(500);
        assertEquals(ServiceState.WITHHELD, closing.driver.serviceState());
    }
}
