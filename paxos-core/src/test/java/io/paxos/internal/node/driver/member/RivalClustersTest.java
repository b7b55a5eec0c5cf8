// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RivalClustersTest {
    private static final MemberId NON_MEMBER = new MemberId(new NodeId(7), new Incarnation(7));
    private static final FoundingId OTHER = new FoundingId(70, 70);

    private final TurnedCluster cluster = new TurnedCluster(1);

    private static void meet(TurnedNode node, FoundingId founding) {
        node.inbox.add(new MessageFrame(founding, 0, NON_MEMBER, 1, new Message.FollowRequest(founding)));
    }

    private TurnedNode restartListingANonMember() {
        cluster.settle();
        cluster.configuredNodes = Set.of(NON_MEMBER.node());
        return cluster.restart(1, 2);
    }

    @Test
    void theOnlyVoterAsksConfiguredNodesBeforeItLeads() {
        TurnedNode node = restartListingANonMember();
        node.turn(cluster.nowMillis);
        assertEquals(List.of("FollowRequest>n7"), node.takeSent());
        cluster.run(900);
        assertFalse(node.driver.isLeading());
        cluster.settle();
    }

    @Test
    void aRefusedNodeIsTheRivalOfAnOnlyVoterAndIsForgottenByAnyOther() {
        TurnedCluster three = new TurnedCluster(3);
        TurnedNode oneOfThree = three.settle();
        TurnedNode only = cluster.settle();
        oneOfThree.refusedFoundings.add(NON_MEMBER.node());
        only.refusedFoundings.add(NON_MEMBER.node());
        three.run(200);
        cluster.run(200);

        assertEquals(List.of(NON_MEMBER.node()), only.driver.status().cluster().rivals());
        assertEquals(List.of(), oneOfThree.driver.status().cluster().rivals());
        assertEquals(List.of(), oneOfThree.refusedFoundings);
    }

    @Test
    void aClusterThatDoesNotListTheAskingNodeAnswersIt() {
        TurnedNode asking = restartListingANonMember();
        asking.turn(cluster.nowMillis);
        Message question = asking.sent.get(0).frame().message();

        TurnedCluster three = new TurnedCluster(3);
        TurnedNode asked = three.settle();
        asked.inbox.add(new MessageFrame(OTHER, 0, NON_MEMBER, 1, question));
        asked.turn(three.nowMillis);
        assertTrue(asked.takeSent().contains("FollowAnswer>n7"));
    }

    @Test
    void bothOnlyVotersRefuseCommandsIfOnlyOneListsTheOther() {
        TurnedNode asking = restartListingANonMember();
        asking.turn(cluster.nowMillis);
        Message question = asking.sent.get(0).frame().message();

        TurnedCluster other = new TurnedCluster(1);
        TurnedNode asked = other.settle();
        asked.sent.clear();
        asked.inbox.add(new MessageFrame(OTHER, 0, NON_MEMBER, 1, question));
        asked.turn(other.nowMillis);
        asking.inbox.add(new MessageFrame(
                OTHER, 0, NON_MEMBER, 1, asked.sent.get(0).frame().message()));
        asking.turn(cluster.nowMillis);

        assertEquals(List.of(RivalClusters.REFUSED), asked.submit("lost", 1_000));
        assertEquals(List.of(RivalClusters.REFUSED), asking.submit("lost", 1_000));
    }

    @Test
    void aConfiguredRivalCountsUntilItReturnsEmpty() {
        TurnedNode node = restartListingANonMember();
        cluster.settle();
        meet(node, OTHER);
        cluster.tick();
        assertEquals(List.of(RivalClusters.REFUSED), node.submit("lost", 1_000));
        cluster.run(30_000);
        assertFalse(node.driver.isLeading() || node.driver.isReady());
        assertTrue(node.driver.status().cluster().rivalReason("member").contains("[n7] belong to another"));
        assertTrue(node.driver.status().cluster().rivalReason("host").endsWith("run `host add`"));
        assertEquals(0, node.limiter.commands());

        meet(node, FoundingId.NONE);
        cluster.settle();
        assertEquals(List.of(), node.applied());
        assertEquals(List.of(), node.stops);
    }

    @Test
    void anUnconfiguredRivalCountsUntilItIsSilent() {
        TurnedNode node = cluster.settle();
        meet(node, OTHER);
        cluster.run(9_000);
        assertFalse(node.driver.isReady());
        cluster.settle();
    }

    @Test
    void aRemovedNodeMayJoinAnotherClusterOfTheSameName() {
        TurnedCluster two = new TurnedCluster(2);
        two.settle();
        TurnedNode kept = two.node(1);
        MemberId removed = two.node(2).self;
        List<ChangeOutcome> outcomes = new ArrayList<>();
        kept.driver.changeMembership(MembershipEdits.basedOn(1).remove(removed.node()), 5_000, outcomes::add);
        two.runUntil("the change ends", () -> !outcomes.isEmpty());
        assertInstanceOf(ChangeOutcome.Done.class, outcomes.get(0));
        two.run(1_000);
        two.down.add(2);
        two.settle();

        MemberId reused = new MemberId(removed.node(), new Incarnation(70));
        kept.inbox.add(new MessageFrame(OTHER, 0, reused, 1, new Message.FollowRequest(OTHER)));
        two.run(1_000);
        assertEquals(List.of(), kept.driver.status().cluster().rivals());
        assertTrue(kept.driver.isReady());
    }

    @Test
    void aClusterWithSeveralVotersIgnoresRivals() {
        TurnedCluster three = new TurnedCluster(3);
        TurnedNode leader = three.settle();
        meet(leader, OTHER);
        three.run(1_000);
        assertTrue(leader.driver.isLeading());
        assertEquals(List.of(), leader.driver.status().cluster().rivals());
    }
}
