// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.AutoJoinCluster.Pod;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Single schedules of automatic joins, in virtual time. */
class AutoJoinSchedulesTest {
    private static final List<NodeId> THREE = AutoJoinCluster.ids(1, 2, 3);
    private static final List<NodeId> FIVE = AutoJoinCluster.ids(1, 2, 3, 4, 5);

    private final AutoJoinCluster cluster = new AutoJoinCluster(new SplittableRandom(1));

    private Pod start(int number, List<NodeId> declared) {
        return cluster.startEmpty(new NodeId(number), declared);
    }

    private List<Pod> found(List<NodeId> voters) {
        voters.forEach(node -> cluster.startEmpty(node, voters));
        cluster.run(6_000);
        assertTrue(cluster.hasSettledOn(cluster.pods));
        return List.copyOf(cluster.pods);
    }

    private void cut(List<Pod> some, List<Pod> others) {
        some.forEach(one -> others.forEach(other -> cluster.cuts.add(Set.of(one, other))));
    }

    /** Starts three empty nodes. The first adopts a founding, and the second is down before it gets the offer. */
    private List<Pod> beginFounding(List<NodeId> voters) {
        List<Pod> begun =
                voters.stream().map(node -> cluster.startEmpty(node, voters)).toList();
        cluster.run(2_600);
        begun.get(1).process = null;
        cluster.run(1_000);
        assertFalse(begun.get(0).status().founding().isNone());
        return begun;
    }

    private Pod replace(Pod lost) {
        cluster.delete(lost);
        return cluster.startEmpty(lost.node(), lost.declared);
    }

    @Test
    void aDirectoryThatIsLostBeforeTheLastMemberStartsDoesNotBlockTheFounding() {
        start(1, THREE);
        Pod lost = start(2, THREE);
        cluster.run(1_000);
        cluster.delete(lost);
        cluster.run(5_000);
        start(3, THREE);
        cluster.run(4_000);
        start(2, THREE);
        cluster.run(6_000);

        assertTrue(cluster.hasSettledOn(cluster.pods));
    }

    @Test
    void emptyNodesWithAShorterListFoundNoClusterBesideRunningVoters() {
        found(FIVE).subList(0, 3).forEach(cluster::delete);
        List<Pod> empty =
                THREE.stream().map(node -> cluster.startEmpty(node, THREE)).toList();
        // The voters need this long to connect again.
        cut(cluster.pods.subList(0, 2), empty);
        cluster.run(2_200);
        cluster.cuts.clear();
        cluster.run(5_000);
        cluster.pods.subList(0, 2).forEach(voter -> voter.process = null);
        cluster.run(5_000);

        for (Pod pod : empty) {
            assertTrue(pod.status().founding().isNone());
            assertEquals(
                    List.of("cannot found a cluster: [n4, n5] belong to one that includes this node, but this node"
                            + " lists only [n1, n2, n3]; correct the list. If that cluster no longer exists,"
                            + " restart this node"),
                    pod.problems());
        }
    }

    @Test
    void aGreetingEndsWhenItsSenderGetsAnotherList() {
        Pod founder = start(1, THREE);
        Pod second = start(2, THREE);
        start(3, THREE);
        cluster.run(2_500);
        cluster.restart(second, FIVE);
        cluster.run(1_000);

        assertTrue(founder.status().founding().isNone());
    }

    @Test
    void aFoundingCompletesAlthoughTheListGrowsMeanwhile() {
        List<Pod> begun = beginFounding(AutoJoinCluster.ids(2, 3, 4));
        cluster.restart(begun.get(0), FIVE);
        cluster.restart(begun.get(2), FIVE);
        start(1, FIVE);
        start(5, FIVE);
        cluster.run(3_000);
        assertEquals(List.of(), begun.get(0).problems());

        cluster.restart(begun.get(1), FIVE);
        cluster.run(15_000);

        assertTrue(cluster.hasSettledOn(cluster.pods));
    }

    @Test
    void aFounderThatHasWaitedLongDoesNotHurryTheOthers() {
        List<Pod> old = found(AutoJoinCluster.ids(2, 3, 4, 5, 6));
        old.subList(0, 2).forEach(cluster::delete);
        Pod outsider = start(1, THREE);
        cluster.run(5_000);
        List<Pod> empty = List.of(start(2, THREE), start(3, THREE));
        cut(old.subList(2, 5), empty);
        cluster.run(500);
        cluster.cuts.clear();
        cluster.run(8_000);

        assertTrue(outsider.status().founding().isNone());
    }

    @Test
    void aFounderThatAClusterHasRefusedActivatesNothing() {
        List<Pod> old = found(FIVE);
        old.subList(0, 3).forEach(cluster::delete);
        old.forEach(pod -> pod.process = null);
        List<Pod> begun = beginFounding(THREE);
        List.of(old.get(3), old.get(4), begun.get(0)).forEach(pod -> cluster.restart(pod, FIVE));
        cluster.run(1_000);

        cut(old.subList(3, 5), List.of(begun.get(1)));
        cluster.restart(begun.get(1), FIVE);
        cluster.run(8_000);
        assertEquals(ReplicaStatus.Role.FOUNDING, begun.get(0).status().role());

        cut(old.subList(3, 5), List.of(begun.get(0)));
        cluster.restart(begun.get(0), FIVE);
        cluster.run(500);
        cluster.cuts.clear();
        cluster.run(8_000);
        assertEquals(ReplicaStatus.Role.FOUNDING, begun.get(0).status().role());
    }

    @Test
    void aDirectoryThatIsLostDuringItsWaitDoesNotBlockTheFounding() {
        start(1, THREE);
        start(2, THREE);
        cluster.run(5_000);
        Pod lost = start(3, THREE);
        cluster.run(2_000);
        replace(lost);
        cluster.run(6_000);

        assertTrue(cluster.hasSettledOn(cluster.pods));
    }

    @Test
    void aNodeAdoptsNoFoundingOfAFounderThatItDoesNotList() {
        Pod second = beginFounding(THREE).get(1);
        cluster.restart(second, AutoJoinCluster.ids(2, 3, 4));
        cluster.run(6_000);

        assertTrue(second.status().founding().isNone());
    }

    @Test
    void aFounderReportsARefusalAfterItsSenderHasStopped() {
        Pod leftover = found(THREE).get(2);
        List.copyOf(cluster.pods).forEach(cluster::delete);
        List<Pod> begun = beginFounding(THREE);
        cluster.pods.add(leftover);
        cluster.restart(leftover, THREE);
        cluster.run(500);
        cluster.delete(leftover);
        cluster.run(15_000);

        String problems = begun.get(0).problems().toString();
        assertTrue(problems.contains("If that cluster no longer exists, only restart this node"), problems);
    }

    @Test
    void aVoterKeepsItsVoteWhileTheOnlyVoterThatHearsItRestarts() {
        Map<Boolean, List<Pod>> byLeading = found(THREE).stream()
                .collect(Collectors.partitioningBy(pod -> pod.status().role() == ReplicaStatus.Role.LEADING));
        Pod listener = byLeading.get(false).get(0);
        Pod remote = byLeading.get(false).get(1);
        cut(byLeading.get(true), List.of(remote));
        cluster.startEmpty(remote.node(), THREE);
        cluster.run(5_000);

        listener.process = null;
        cluster.run(3_000);
        cluster.restart(listener, THREE);
        cut(List.of(listener), List.of(remote));
        cluster.run(1_500);
        cluster.cuts.remove(Set.of(listener, remote));
        cluster.run(4_000);

        assertTrue(cluster.voters().contains(remote.directory));
    }

    @Test
    void aFounderReportsADirectoryThatIsLostDuringTheFounding() {
        List<Pod> begun = beginFounding(THREE);
        Pod founder = begun.get(0);
        replace(begun.get(1));
        cluster.run(2_000);

        assertTrue(founder.problems().toString().contains("If each is still founding"), founder.problems()::toString);
    }

    @Test
    void aVoterThatKeepsRestartingBlocksNoReplacement() {
        List<Pod> founders = found(FIVE);
        Pod unstable = founders.get(3);
        Pod successor = replace(founders.get(4));

        for (int i = 0; i < 10; i++) {
            cluster.restart(unstable, FIVE);
            cluster.run(1_000);
            unstable.process = null;
            cluster.run(500);
        }

        assertTrue(cluster.voters().contains(successor.directory));
    }

    @Test
    void aVoterThatCrashesBeforeEachDeclarationBlocksNoReplacement() {
        List<Pod> followers = found(FIVE).stream()
                .filter(pod -> pod.status().role() != ReplicaStatus.Role.LEADING)
                .toList();
        Pod successor = replace(followers.get(0));
        Pod unstable = followers.get(1);

        for (int i = 0; i < 15; i++) {
            cluster.restart(unstable, FIVE);
            cut(
                    List.of(unstable),
                    cluster.pods.stream().filter(pod -> !pod.equals(unstable)).toList());
            cluster.run(50);
            cluster.cuts.clear();
            cluster.run(200);
            unstable.process = null;
            cluster.run(1_000);
        }

        assertTrue(cluster.voters().contains(successor.directory));
    }

    @Test
    void gapsInTheGreetingsDoNotPreventTheFounding() {
        Pod founder = start(1, THREE);
        start(2, THREE);
        Pod remote = start(3, THREE);

        for (int i = 0; i < 4; i++) {
            cluster.run(2_000);
            cut(List.of(founder), List.of(remote));
            cluster.run(650);
            cluster.cuts.clear();
        }

        assertEquals(3, cluster.voters().size());
    }

    @Test
    void aNodeThatReturnsAndThenLosesItsDirectoryBlocksNoFounding() {
        start(1, THREE);
        Pod second = start(2, THREE);
        cluster.run(1_000);
        second.process = null;
        cluster.run(2_000);
        start(3, THREE);
        cluster.run(10_000);
        cluster.restart(second, THREE);
        cluster.run(1_000);
        replace(second);
        cluster.run(30_000);
        assertTrue(
                cluster.hasSettledOn(cluster.pods),
                () -> cluster.pods.get(0).problems().toString());
    }

    @Test
    void aLongSeriesOfLostDirectoriesBlocksNoFounding() {
        start(1, THREE);
        start(3, THREE);
        Pod second = start(2, THREE);
        for (int i = 0; i < 270; i++) {
            cluster.run(300);
            second = replace(second);
        }
        cluster.run(30_000);
        assertTrue(
                cluster.hasSettledOn(cluster.pods),
                () -> cluster.pods.get(0).problems().toString());
    }

    @Test
    void aFounderWaitsAgainForNodesThatReturn() {
        List<Pod> old = found(AutoJoinCluster.ids(2, 3, 4, 5, 6));
        old.subList(0, 2).forEach(cluster::delete);
        Pod outsider = start(1, THREE);
        Pod second = start(2, THREE);
        cut(old.subList(2, 5), List.of(second));
        cluster.run(500);
        second.process = null;
        cluster.run(10_000);
        cluster.cuts.clear();
        Pod third = start(3, THREE);
        cut(old.subList(2, 5), List.of(third));
        cluster.run(500);
        third.process = null;
        cluster.run(10_000);
        cluster.restart(second, THREE);
        cluster.restart(third, THREE);
        cut(old.subList(2, 5), List.of(second, third));
        cluster.run(500);
        cluster.cuts.clear();
        cluster.run(8_000);
        assertTrue(
                outsider.status().founding().isNone(), () -> outsider.problems().toString());
    }

    @Test
    void aStalledReplacementDelaysNoOther() {
        List<Pod> founders = found(FIVE);
        Pod stalled = replace(founders.get(3));
        stalled.process.applyStuck = true;
        Pod healthy = replace(founders.get(4));

        for (int i = 0; i < 100; i++) {
            founders.get(0).process.submit("command " + i, 2_000);
            cluster.run(100);
        }

        assertTrue(cluster.voters().contains(healthy.directory));
        assertFalse(cluster.voters().contains(stalled.directory));
    }

    /** Lists five nodes on three voters, and returns the new ones at the moment at which they become learners. */
    private List<Pod> beginGrowth(List<Pod> voters) {
        restartInTurn(voters, FIVE);
        List<Pod> joining = List.of(start(4, FIVE), start(5, FIVE));
        runUntil(() -> !learners().isEmpty());
        assertEquals(AutoJoinCluster.ids(4, 5), learners());
        return joining;
    }

    private void restartInTurn(List<Pod> voters, List<NodeId> list) {
        for (Pod voter : voters) {
            cluster.restart(voter, list);
            cluster.run(2_000);
        }
    }

    private void runUntil(BooleanSupplier condition) {
        for (long end = cluster.nowMillis + 20_000; !condition.getAsBoolean(); cluster.tick()) {
            assertTrue(cluster.nowMillis < end, "the condition never holds");
        }
    }

    private List<NodeId> learners() {
        return cluster.history.current().learners();
    }

    private ChangeOutcome change(Pod through, UnaryOperator<MembershipEdits> edits) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        var request =
                edits.apply(MembershipEdits.basedOn(cluster.history.current().version()));
        through.process.driver.changeMembership(request, 10_000, outcomes::add);
        runUntil(() -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }

    @Test
    void anAbandonedGrowthLeavesNoLearner() {
        List<Pod> voters = found(THREE);
        beginGrowth(voters).forEach(cluster::delete);
        cluster.run(10_000);
        assertEquals(AutoJoinCluster.ids(4, 5), learners());

        restartInTurn(voters, THREE);
        cluster.run(6_000);

        assertEquals(List.of(), learners());
        assertTrue(cluster.hasSettledOn(voters));
    }

    @Test
    void anAbandonedGrowthLeavesNoLearnerIfAllVotersRestartAtOnce() {
        List<Pod> voters = found(THREE);
        beginGrowth(voters).forEach(cluster::delete);
        cluster.run(2_000);

        voters.forEach(voter -> cluster.restart(voter, THREE));
        cluster.run(10_000);

        assertEquals(List.of(), learners());
        assertTrue(cluster.hasSettledOn(voters));
    }

    @Test
    void aLearnerStaysIfTheOperatorHasAddedItAgainWhileAVoterWasDown() {
        List<Pod> voters = found(THREE);
        beginGrowth(voters).forEach(cluster::delete);
        cluster.run(2_000);
        voters.getLast().process = null;
        voters.subList(0, 2).forEach(voter -> cluster.restart(voter, THREE));
        runUntil(() -> learners().isEmpty());
        cluster.run(2_000);
        assertInstanceOf(
                ChangeOutcome.Done.class, change(voters.getFirst(), edits -> edits.addLearner(new NodeId(4), "")));

        cluster.restart(voters.getLast(), THREE);
        cluster.run(10_000);

        assertEquals(AutoJoinCluster.ids(4), learners());
    }

    @Test
    void aLearnerStaysWhileTheListsOmitItOnlyBriefly() {
        List<Pod> voters = found(THREE);
        beginGrowth(voters).forEach(cluster::delete);
        cluster.run(2_000);
        long waitMillis = 4 * Timing.DEFAULT.electionTimeoutMaxMillis();

        voters.forEach(voter -> cluster.restart(voter, THREE));
        cluster.run(waitMillis - AutoJoinCluster.TICK_MILLIS);
        assertTrue(cluster.hasSettledOn(voters), "the voters could have removed the learners");
        voters.forEach(voter -> cluster.restart(voter, FIVE));
        cluster.run(10_000);

        assertEquals(AutoJoinCluster.ids(4, 5), learners());
    }

    @Test
    void aVoterThatIsConnectedButSilentIsRemovedWithOneCommand() {
        List<Pod> voters = found(THREE);
        NodeId paused = voters.getLast().node();
        cluster.delete(voters.getLast());
        voters.subList(0, 2).forEach(voter -> voter.process.reachable = _ -> true);
        cluster.run(10_000);

        assertInstanceOf(ChangeOutcome.Done.class, change(voters.getFirst(), edits -> edits.remove(paused)));
    }

    @Test
    void aListedVoterIsNotRemovedWhileItRunsWithoutAutomaticJoinsOrOnANewDirectory() {
        List<Pod> voters = found(THREE);
        Pod last = voters.getLast();
        cluster.restart(last, THREE, StartMode.JOIN);
        cluster.run(10_000);
        assertInstanceOf(ChangeOutcome.Refused.class, change(voters.getFirst(), edits -> edits.remove(last.node())));

        replace(last).process.applyStuck = true;
        cluster.run(10_000);

        assertTrue(cluster.voters().contains(last.directory));
        assertInstanceOf(ChangeOutcome.Refused.class, change(voters.getFirst(), edits -> edits.remove(last.node())));
    }

    @Test
    void anAbandonedGrowthCanBeginAgainOnTheSameDirectories() {
        List<Pod> voters = found(THREE);
        List<Pod> joining = beginGrowth(voters);
        cut(joining, voters);
        restartInTurn(voters, THREE);
        cluster.cuts.clear();
        cluster.run(8_000);
        assertEquals(List.of(), learners());

        restartInTurn(voters, FIVE);
        cluster.run(15_000);

        assertTrue(cluster.hasSettledOn(cluster.pods));
    }

    @Test
    void aLearnerOfTheOperatorStaysAlsoIfItWasListed() {
        List<Pod> voters = found(THREE);
        Pod reader = start(4, THREE);
        cluster.restart(reader, THREE, StartMode.JOIN);
        assertInstanceOf(
                ChangeOutcome.Done.class, change(voters.getFirst(), edits -> edits.addLearner(reader.node(), "")));
        restartInTurn(voters, AutoJoinCluster.ids(1, 2, 3, 4));
        restartInTurn(voters, THREE);
        cluster.run(65_000);

        cluster.delete(reader);
        cluster.run(10_000);

        assertEquals(List.of(reader.node()), learners());
    }

    @Test
    void aDemotedVoterStays() {
        List<Pod> voters = found(FIVE);
        NodeId last = voters.getLast().node();
        assertInstanceOf(
                ChangeOutcome.Done.class,
                change(voters.getFirst(), edits -> edits.demote(last).forced()));
        restartInTurn(voters.subList(0, 4), AutoJoinCluster.ids(1, 2, 3, 4));
        cluster.run(10_000);

        assertEquals(List.of(last), learners());
    }

    @Test
    void aDeadVoterIsRemovedWithOneCommandAndMayJoinAgain() {
        List<Pod> voters = found(THREE);
        NodeId dead = voters.getLast().node();
        assertInstanceOf(ChangeOutcome.Refused.class, change(voters.getFirst(), edits -> edits.remove(dead)));

        cluster.delete(voters.getLast());

        assertInstanceOf(ChangeOutcome.Done.class, change(voters.getFirst(), edits -> edits.remove(dead)));
        assertTrue(cluster.hasSettledOn(voters.subList(0, 2)));
        start(3, THREE);
        cluster.run(10_000);
        assertTrue(cluster.hasSettledOn(cluster.pods));
    }

    @Test
    void anOldDirectoryThatReturnsDuringItsReplacementKeepsItsVote() {
        List<Pod> voters = found(THREE);
        Pod old = voters.getLast();
        old.process = null;
        Pod successor = start(3, THREE);
        runUntil(() -> cluster.running().stream().anyMatch(pod -> !pod.process.admissions.isEmpty()));
        cut(List.of(successor), voters);

        cluster.restart(old, THREE);
        cluster.run(1_500);
        cluster.cuts.clear();
        cluster.run(8_000);

        assertEquals(voters.stream().map(pod -> pod.directory).toList(), cluster.voters());
    }

    @Test
    void anOperatorsLearnerMayRestartAfterAVoterHasListedItByMistake() {
        List<Pod> voters = found(THREE);
        Pod reader = start(4, THREE);
        cluster.restart(reader, THREE, StartMode.JOIN);
        assertInstanceOf(
                ChangeOutcome.Done.class, change(voters.getFirst(), edits -> edits.addLearner(reader.node(), "")));
        restartInTurn(voters.subList(0, 1), AutoJoinCluster.ids(1, 2, 3, 4));
        restartInTurn(voters.subList(0, 1), THREE);
        cluster.run(5_000);

        reader.process = null;
        cluster.run(5_000);
        cluster.restart(reader, THREE, StartMode.JOIN);
        cluster.run(5_000);

        assertEquals(List.of(reader.node()), learners());
    }
}
