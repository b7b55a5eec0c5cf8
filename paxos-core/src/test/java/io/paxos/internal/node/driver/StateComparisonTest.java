// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.internal.message.Message.ComparisonOrder;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.driver.state.StateComparison;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.node.driver.state.StateDifference.Subject;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * When the members compare, and what they report, with the production pause in virtual time. A state is a text and a
 * count. These members have not switched to the new formats, so none withholds its state.
 */
class StateComparisonTest {
    private static final long PAUSE = StateComparison.PAUSE_MILLIS;

    private TurnedCluster cluster = new TurnedCluster(3);
    private final List<TurnedNode.Sent> sent = new ArrayList<>();
    private Predicate<TurnedNode.Sent> lost = each -> false;

    /** The number of captures of each node, by its number. */
    private final int[] captures = new int[5];

    private TurnedNode prepare(TurnedNode node, String text) {
        node.takesSnapshots = true;
        node.captures = () -> {
            captures[node.self.node().number()]++;
            byte[] state = (text + node.entries.size()).getBytes(UTF_8);
            return out -> out.write(state);
        };
        node.driver.comparison().setPauseMillis(PAUSE);
        return node;
    }

    /** Starts the nodes with these texts, and applies one command. */
    private TurnedNode start(String... texts) {
        TurnedNode leader = startWithoutCommand(texts);
        leader.submit("first", 1_000);
        return leader;
    }

    private TurnedNode startWithoutCommand(String... texts) {
        for (int i = 0; i < texts.length; i++) {
            prepare(cluster.node(i + 1), texts[i]);
        }
        cluster.lost = each -> {
            Message message = each.frame().message();
            if (message instanceof ComparisonOrder || message instanceof ComparisonAnswer) {
                sent.add(each);
            }
            return lost.test(each);
        };
        return cluster.settle();
    }

    private void awaitComparison() {
        cluster.run(PAUSE + 2_000);
    }

    private List<Subject> subjects() {
        return cluster.nodes.stream()
                .map(node -> node.driver.status().stateDifference())
                .map(difference -> difference == null ? null : difference.subject())
                .toList();
    }

    private void assertSubjects(Subject... expected) {
        assertEquals(Arrays.asList(expected), subjects());
        for (TurnedNode node : cluster.running()) {
            assertEquals(List.of(), node.stops);
            assertEquals(List.of(), node.divergences);
            assertTrue(node.driver.isReady());
        }
    }

    private List<String> filesOf(TurnedNode node) throws IOException {
        List<String> files = new ArrayList<>();
        for (String name : node.directory.list()) {
            if (name.startsWith(StateDifference.FILE_PREFIX)) {
                files.add(name + "=" + UTF_8.decode(SmallFiles.read(node.directory, name, 100)));
            }
        }
        return files;
    }

    @Test
    void aMinorityWithOtherBytesIsReportedOnAQuietLogAndKeepsRunning() {
        TurnedNode leader = start("a", "a", "b");
        cluster.run(1_000);
        long slot = leader.driver.status().applied();

        awaitComparison();

        assertSubjects(Subject.BYTES, Subject.BYTES, Subject.BYTES);
        assertEquals(slot, leader.driver.status().applied(), "the comparison writes nothing to the log");
        cluster.nodes.forEach(node -> assertEquals(1, node.differences.size()));
    }

    @Test
    void theSameBytesInAnotherOrderAreNamedAsSuch() {
        start("ab", "ba", "ab");
        awaitComparison();
        assertSubjects(Subject.ORDER, Subject.ORDER, Subject.ORDER);
    }

    @Test
    void membersThatDifferSaveTheirStatesOfOneSlotOnce() throws IOException {
        TurnedNode leader = start("a", "b", "c");
        awaitComparison();
        String name = "compared-state-" + leader.driver.status().applied();

        leader.submit("second", 1_000);
        awaitComparison();

        assertEquals(List.of(name + "=a1"), filesOf(cluster.node(1)));
        assertEquals(List.of(name + "=b1"), filesOf(cluster.node(2)));
        assertEquals(List.of(name + "=c1"), filesOf(cluster.node(3)));
    }

    @Test
    void digestsAndResultsOfAQuietLogAreComparedToo() {
        cluster.nodes.forEach(node ->
                node.machine = command -> new byte[] {(byte) node.self.node().number()});
        start("a", "a", "a");
        awaitComparison();
        assertSubjects(Subject.RESULTS, Subject.RESULTS, Subject.RESULTS);

        cluster.nodes.forEach(
                node -> node.digest = OptionalLong.of(node.self.node().number()));
        cluster.leader().submit("second", 1_000);
        awaitComparison();
        assertSubjects(Subject.DIGEST, Subject.DIGEST, Subject.DIGEST);
        assertEquals(1, captures[1], "a digest replaces the encoded state");
    }

    @Test
    void withoutNewCommandsNothingIsEncoded() throws IOException {
        TurnedNode leader = start("a", "a", "a");
        awaitComparison();
        cluster.down.add(cluster.followers().get(0).self.node().number());
        leader.reachable = node -> !cluster.down.contains(node.number());

        cluster.run(4 * PAUSE);

        assertNoOrderWasRepeated();
        assertEquals(List.of(), filesOf(leader));
        assertEquals("[0, 1, 1, 1, 0]", Arrays.toString(captures));
    }

    /** An idle leader records its time in a slot now and then, so the slot of the orders still rises. */
    private void assertNoOrderWasRepeated() {
        List<TurnedNode.Sent> orders = sent.stream()
                .filter(each -> each.frame().message() instanceof ComparisonOrder)
                .toList();
        assertEquals(orders.stream().distinct().toList(), orders);
    }

    @Test
    void aRestartIsComparedAtOnceAndOnlyTheRestartedMemberEncodes() {
        start("a", "a", "a");
        awaitComparison();
        int number = cluster.followers().get(0).self.node().number();
        TurnedNode leader = cluster.leader();

        prepare(cluster.restart(number, 2), "b");
        cluster.runUntil("the report", () -> !leader.differences.isEmpty());

        assertEquals(1, captures[leader.self.node().number()]);
        assertEquals(2, captures[number]);
    }

    @Test
    void aRestartBeforeTheFirstComparisonNeedsNoRegularPause() {
        startWithoutCommand("a", "a", "a");
        prepare(cluster.restart(3, 2), "b");
        cluster.run(4_000);
        assertSubjects(Subject.BYTES, Subject.BYTES, Subject.BYTES);
    }

    @Test
    void anUpgradeEndsTheReportAndOtherReleasesAreNotCompared() {
        start("a", "a", "b");
        awaitComparison();

        cluster.release = 2;
        prepare(cluster.restart(3, 2), "another format");
        awaitComparison();

        assertEquals(3, captures[3]);
        assertSubjects(null, null, null);
    }

    @Test
    void underLoadAllMembersHashTheSameSlotThreeTimesEarlyAndThenOncePerPause() {
        TurnedNode leader = start("a", "a", "a");
        for (long end = cluster.nowMillis + 2 * PAUSE; cluster.nowMillis < end; cluster.run(20)) {
            leader.submit("more", 1_000);
        }

        assertEquals("[0, 4, 4, 4, 0]", Arrays.toString(captures));
        assertEquals(
                4 * 6,
                sent.stream()
                        .filter(each -> each.frame().message() instanceof ComparisonAnswer)
                        .count());
        assertSubjects(null, null, null);
    }

    @Test
    void aLaggingMemberHashesTheOrderedSlotWithinAPageOfLaterOnes() {
        TurnedNode leader = start("a", "a", "a");
        TurnedNode slow = cluster.followers().get(0);
        cluster.run(PAUSE - 2_000);
        sent.clear();
        lost = each -> each.to().equals(slow.self.node())
                && !(each.frame().message() instanceof ComparisonOrder
                        || each.frame().message() instanceof Message.Heartbeat);
        for (int i = 0; i < 30; i++) {
            leader.submit("more", 1_000);
            cluster.run(100);
        }
        lost = each -> false;
        cluster.run(2_000);

        long firstOrdered = ((ComparisonOrder) sent.get(0).frame().message()).slot();
        ComparisonAnswer firstAnswer = sent.stream()
                .filter(each -> each.frame().sender().equals(slow.self))
                .map(each -> (ComparisonAnswer) each.frame().message())
                .findFirst()
                .orElseThrow();
        assertEquals(firstOrdered, firstAnswer.slot());
        assertSubjects(null, null, null);
    }

    @Test
    void aLostOrderIsRepeatedSoon() {
        start("a", "b", "c");
        lost = each -> each.frame().message() instanceof ComparisonOrder && sent.size() <= 2;
        cluster.run(PAUSE + 4_000);
        assertSubjects(Subject.BYTES, Subject.BYTES, Subject.BYTES);
    }

    @Test
    void aSlowEncodingLengthensThePause() {
        TurnedNode leader = start("a", "a", "a");
        awaitComparison();
        var slow = new ComparisonAnswer(
                leader.driver.status().applied(),
                1,
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                false,
                1_000);
        leader.driver.comparison().onAnswer(cluster.followers().get(0).self.node(), slow, false);
        leader.submit("second", 1_000);

        cluster.run(79_000);
        assertEquals(1, captures[1]);
        cluster.run(2_000);
        assertEquals(2, captures[1]);
    }

    @Test
    void aSnapshotAndAComparisonNeverHoldCapturesAtOnce() {
        start("a", "a", "a");
        TurnedNode hashing = cluster.followers().get(0);
        TurnedNode writing = cluster.followers().get(1);
        hashing.snapshotsStuck = true;
        writing.snapshotsStuck = true;
        writing.driver.snapshots().takeNow();
        awaitComparison();
        hashing.driver.snapshots().takeNow();
        cluster.run(1_000);
        assertEquals("[0, 1, 1, 1, 0]", Arrays.toString(captures));

        hashing.snapshotsStuck = false;
        writing.snapshotsStuck = false;
        cluster.run(1_000);

        assertEquals(
                hashing.driver.status().applied(),
                hashing.driver.status().snapshots().slot());
        assertEquals(2, captures[writing.self.node().number()]);
    }

    @Test
    void aFailingEncoderStopsNoNode() {
        start("a", "a", "b");
        cluster.node(1).captures = () -> out -> {
            throw new IllegalStateException("a bug");
        };
        awaitComparison();
        assertSubjects(null, Subject.BYTES, Subject.BYTES);
    }

    @Test
    void withoutAutomaticSnapshotsNoStateIsCaptured() {
        cluster = new TurnedCluster(3, cluster.options.with(new SnapshotOptions(0, 0, 0, 100, 4, 0, 1_000, 100)));
        start("a", "a", "b");
        awaitComparison();
        assertEquals("[0, 0, 0, 0, 0]", Arrays.toString(captures));
        assertSubjects(null, null, null);
    }

    @Test
    void aLearnerIsComparedUntilItIsRemoved() {
        TurnedNode leader = start("a", "a", "a");
        prepare(cluster.join(4), "b");
        leader.driver.changeMembership(MembershipEdits.basedOn(1).addLearner(new NodeId(4), "d:1"), 5_000, done -> {});
        awaitComparison();
        assertSubjects(Subject.BYTES, Subject.BYTES, Subject.BYTES, Subject.BYTES);

        leader.driver.changeMembership(MembershipEdits.basedOn(2).remove(new NodeId(4)), 5_000, done -> {});
        cluster.run(5_000);
        assertEquals(Arrays.asList(null, null, null), subjects().subList(0, 3));
    }

    @Test
    void aWitnessIsLeftOut() {
        cluster = new TurnedCluster(3);
        cluster.makeWitness(3);
        start("a", "b", "c");
        awaitComparison();
        sent.clear();
        cluster.run(4 * PAUSE);

        assertNotNull(cluster.node(1).driver.status().stateDifference());
        assertNull(cluster.node(3).driver.status().stateDifference());
        assertEquals(0, captures[3]);
        assertNoOrderWasRepeated();
    }
}
