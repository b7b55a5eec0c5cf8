// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import static io.paxos.internal.simulation.fault.MembershipScene.ALPHA;
import static io.paxos.internal.simulation.fault.MembershipScene.destroy;
import static io.paxos.internal.simulation.fault.MembershipScene.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.ChangeOutcome.Reason;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The changes that operators make, under load and with all properties checked. */
@Tag("slow")
class MembershipScenesTest {

    @Test
    void aWipedVoterIsReplacedAndThenCounts() {
        MembershipScene scene = new MembershipScene(3);
        scene.node(3).reinstall();
        scene.complete(scene.node(1), scene.change().voter(scene.node(3)));
        destroy(scene.node(1));
        restart(scene.node(3));
        scene.assertWorks();
    }

    @Test
    void allVotersAreReplacedInOneStepAndThenDestroyed() {
        for (int alpha : new int[] {1, ALPHA, 1_024}) {
            MembershipScene scene = new MembershipScene(3, config -> config.alpha() == alpha);
            scene.complete(scene.node(2), scene.change().onlyVoters(scene.nodes(4, 5, 6)));
            scene.nodes(1, 2, 3, 4).forEach(MembershipScene::destroy);
            scene.assertWorks();
        }
    }

    @Test
    void aRemovedLeaderLearnsOfItsRemovalAndRemembersIt() {
        for (int voters : new int[] {3, 5}) {
            MembershipScene scene = new MembershipScene(voters);
            SimulatedNode leader = scene.leader();
            scene.complete(leader, scene.change().remove(leader));
            scene.await("the removal", () -> scene.hasRole(leader, Role.REMOVED));
            restart(leader);
            scene.await("the removal after a restart", () -> scene.hasRole(leader, Role.REMOVED));
            scene.assertWorks();
        }
    }

    @Test
    void theLeaderOfTwoMayBeDestroyedAsSoonAsItsRemovalIsDone() {
        MembershipScene scene = new MembershipScene(2);
        SimulatedNode leader = scene.leader();
        scene.complete(leader, scene.change().remove(leader));
        destroy(leader);
        scene.cluster.liveMembers().forEach(MembershipScene::restart);
        scene.assertWorks();
    }

    @Test
    void ofTwoSimultaneousRemovalsOneIsDoneAndOneIsRefused() {
        MembershipScene scene = new MembershipScene(5);
        var first = scene.send(scene.node(1), scene.change().remove(scene.node(4)), 10_000);
        var second = scene.send(scene.node(2), scene.change().remove(scene.node(5)), 10_000);
        scene.await("both answers", () -> first.isDone() && second.isDone());
        boolean firstWon = scene.node(5).isMember();
        assertInstanceOf(ChangeOutcome.Done.class, (firstWon ? first : second).join());
        assertEquals(
                Reason.STALE_VERSION,
                assertInstanceOf(ChangeOutcome.Refused.class, (firstWon ? second : first).join())
                        .reason());
        scene.assertWorks();
    }

    @Test
    void aLaggingLearnerIsPromotedOnlyOnceItHasCaughtUp() {
        MembershipScene scene = new MembershipScene(
                3,
                config -> config.alpha() == ALPHA
                        && config.driverOptions().limits().pageSlotsMax() == 2);
        scene.complete(scene.node(1), scene.change().learner(scene.node(4)));
        scene.node(4).crash(false);
        scene.runMillis(3_000);
        // With two slots per round trip, the learner fetches the log more slowly than it grows.
        scene.cluster.conditions().setDelay(30_000, 30_000);
        scene.node(4).start();
        IntendedChange promotion = scene.change().voter(scene.node(4));
        assertOpen(Reason.NOT_CAUGHT_UP, "n4 is ", scene.ask(scene.node(1), promotion, 1_000));
        scene.cluster.conditions().clear();
        scene.complete(scene.node(1), promotion);
        scene.assertWorks();
    }

    @Test
    void theQuorumsChangeToFlexibleSizesAndBack() {
        for (int voters : new int[] {2, 4, 6}) {
            MembershipScene scene = new MembershipScene(voters);
            scene.complete(
                    scene.node(1), scene.change().quorums(new QuorumSystem.FlexibleSizes(voters / 2 + 1, voters / 2)));
            SimulatedNode leader = scene.leader();
            List<SimulatedNode> half = scene.cluster.liveMembers().stream()
                    .filter(node -> node != leader)
                    .limit(voters / 2)
                    .toList();
            half.forEach(node -> node.crash(true));
            long applied = leader.process().appliedSlot();
            scene.await("slots without a majority", () -> leader.process().appliedSlot() > applied + ALPHA);
            half.forEach(SimulatedNode::start);
            scene.complete(leader, scene.change().quorums(new QuorumSystem.Majority()));
            scene.assertWorks();
        }
    }

    @Test
    void aDemotedVoterIsWipedAndItsNewDirectoryIsPromoted() {
        MembershipScene scene = new MembershipScene(3);
        scene.complete(scene.node(1), scene.change().learner(scene.node(3)));
        scene.runMillis(20);
        scene.node(3).reinstall();
        // The leader does not check a forced change, so the asked node alone must find the right directory.
        scene.complete(scene.node(1), scene.change().voter(scene.node(3)).forced());
        destroy(scene.node(2));
        scene.assertWorks();
    }

    @Test
    void aForcedChangeWithoutAQuorumStopsTheClusterUntilTheVotersStart() {
        MembershipScene scene = new MembershipScene(3);
        scene.node(3).crash(false);
        assertOpen(
                Reason.NO_QUORUM, "n3", scene.ask(scene.node(1), scene.change().remove(scene.node(2)), 1_500));
        IntendedChange forced = scene.change().remove(scene.node(2)).forced();
        assertOpen(Reason.CHANGE_IN_PROGRESS, "n3 is not reachable", scene.ask(scene.node(1), forced, 1_500));
        assertEquals(scene.cluster.history().effectiveFrom() - 1, scene.applied(1));
        scene.node(3).start();
        scene.complete(scene.node(1), forced);
        scene.assertWorks();
    }

    @Test
    void aRemovedNodeReturnsOnlyWithANewDirectory() {
        MembershipScene scene = new MembershipScene(3);
        SimulatedNode node = scene.node(3);
        scene.complete(scene.node(1), scene.change().remove(node));
        assertOpen(
                Reason.ALREADY_REMOVED,
                "n3",
                scene.ask(scene.node(1), scene.change().voter(node), 1_000));

        node.reinstall();
        scene.whenever(
                TraceEvent.Applied.class::isInstance,
                () -> assertFalse(
                        scene.hasRole(node, Role.REMOVED), "the new directory only passes the removal in the log"));
        scene.complete(scene.node(1), scene.change().voter(node));
        destroy(scene.node(1));
        scene.assertWorks();
    }

    private static void assertOpen(Reason reason, String text, ChangeOutcome outcome) {
        ChangeOutcome.Open open = assertInstanceOf(ChangeOutcome.Open.class, outcome);
        assertEquals(reason, open.reason(), open.detail());
        assertTrue(open.detail().contains(text), open.detail());
    }
}
