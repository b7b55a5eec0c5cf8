// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that has stored the log, but not applied it, gets neither a vote nor the leadership. */
class LaggingStateMachineTest {
    private static final long TIMEOUT_MILLIS = TurnedCluster.TIMING.electionTimeoutMaxMillis();
    private static final long BEHIND_MILLIS = ApplyLag.BEHIND_TIMEOUTS * TIMEOUT_MILLIS;
    private static final long FAR_BEHIND_MILLIS = ApplyLag.FAR_BEHIND_TIMEOUTS * TIMEOUT_MILLIS;
    private static final NodeId N4 = new NodeId(4);
    private static final MembershipEdits ADD_N4 = MembershipEdits.basedOn(1).add(N4, "d:1");

    private final TurnedCluster cluster = new TurnedCluster(
            3, DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000), 16);
    private final TurnedNode leader = cluster.settle();

    private ChangeOutcome change(TurnedNode through, MembershipEdits request) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        through.driver.changeMembership(request, 5_000, outcomes::add);
        cluster.runUntil("an outcome", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    private void assertWaitsFor(TurnedNode node, TurnedNode through, MembershipEdits request) {
        var open = assertInstanceOf(ChangeOutcome.Open.class, change(through, request));
        long stored = node.driver.status().replica().knownChosen();
        assertEquals(leader.driver.status().replica().knownChosen(), stored);
        assertEquals(
                new ChangeOutcome.Open(
                        ChangeOutcome.Reason.NOT_CAUGHT_UP, node.self.node() + " is " + stored + " slots behind"),
                open);
    }

    private static List<Notice> transfersOf(TurnedNode node) {
        return node.notices.stream()
                .filter(Notice.TransferFinished.class::isInstance)
                .toList();
    }

    @Test
    void newVoterWaitsUntilItHasApplied() {
        TurnedNode added = cluster.join(4);
        added.applyStuck = true;
        assertWaitsFor(added, leader, ADD_N4);
        assertWaitsFor(added, cluster.followers().get(0), ADD_N4);

        added.applyStuck = false;
        assertInstanceOf(ChangeOutcome.Done.class, change(leader, ADD_N4));
    }

    @Test
    void learnerThatHangsLaterIsNotPromoted() {
        TurnedNode added = cluster.join(4);
        change(leader, MembershipEdits.basedOn(1).addLearner(N4, "d:1"));
        cluster.run(TIMEOUT_MILLIS);
        added.applyStuck = true;
        leader.submit("x", 5_000);
        cluster.run(3 * TIMEOUT_MILLIS);

        var open = assertInstanceOf(
                ChangeOutcome.Open.class,
                change(leader, MembershipEdits.basedOn(2).promote(N4)));
        assertEquals(ChangeOutcome.Reason.NOT_CAUGHT_UP, open.reason());
    }

    @Test
    void replacedVoterWaitsUntilItHasApplied() {
        TurnedNode lost = cluster.followers().get(0);
        TurnedNode wiped = cluster.join(lost.self.node().number());
        wiped.applyStuck = true;
        MembershipEdits replacement = MembershipEdits.basedOn(1).replace(wiped.self.node());
        assertWaitsFor(wiped, leader, replacement);

        wiped.applyStuck = false;
        assertInstanceOf(ChangeOutcome.Done.class, change(leader, replacement));
    }

    @Test
    void reportOfAnEarlierDirectoryDoesNotCount() {
        cluster.join(4);
        change(leader, MembershipEdits.basedOn(1).addLearner(N4, "d:1"));
        cluster.run(TIMEOUT_MILLIS);
        cluster.lost = sent -> sent.frame().message() instanceof Message.MemberState;
        TurnedNode wiped = cluster.join(4);
        wiped.applyStuck = true;

        assertWaitsFor(wiped, leader, MembershipEdits.basedOn(2).promote(N4));
    }

    @Test
    void forcedChangeDoesNotWait() {
        cluster.join(4).applyStuck = true;
        assertInstanceOf(ChangeOutcome.Done.class, change(leader, ADD_N4.forced()));
    }

    @Test
    void newVoterMayLagAsFarAsTheLeader() {
        TurnedNode added = cluster.join(4);
        change(leader, MembershipEdits.basedOn(1).addLearner(N4, "d:1"));
        cluster.run(TIMEOUT_MILLIS);
        cluster.nodes.forEach(node -> node.applyStuck = true);
        leader.submit("x", 60_000);
        cluster.run(FAR_BEHIND_MILLIS);

        change(leader, MembershipEdits.basedOn(2).promote(N4));
        assertTrue(leader.driver.status().cluster().membership().isVoter(added.self));
    }

    @Test
    void leaderWhoseStateMachineHangsTransfersLeadership() {
        leader.applyStuck = true;
        cluster.followers().get(0).submit("x", 60_000);
        cluster.run(FAR_BEHIND_MILLIS - 100);
        assertSame(leader, cluster.leader());

        cluster.run(400);
        assertNotSame(leader, cluster.leader());
    }

    @Test
    void laggingFollowerIsNoSuccessor() {
        TurnedNode slow = cluster.followers().get(0);
        NodeId target = slow.self.node();
        slow.applyStuck = true;
        leader.submit("x", 60_000);
        cluster.run(BEHIND_MILLIS + 200);
        leader.driver.transferLeadership(target);
        assertEquals(
                List.of(new Notice.TransferFinished(target, Notice.TransferFinished.Result.NO_SUCCESSOR)),
                transfersOf(leader));

        slow.applyStuck = false;
        cluster.run(BEHIND_MILLIS + 200);
        leader.driver.transferLeadership(target);
        cluster.run(200);
        assertSame(slow, cluster.leader());
    }

    @Test
    void oneSlowCommandOnAllNodesMovesNoLeader() {
        cluster.nodes.forEach(node -> node.applyStuck = true);
        leader.submit("slow", 60_000);
        cluster.run(2 * FAR_BEHIND_MILLIS);
        cluster.followers().forEach(node -> node.applyStuck = false);
        cluster.run(TIMEOUT_MILLIS);
        leader.applyStuck = false;
        cluster.run(FAR_BEHIND_MILLIS);

        assertSame(leader, cluster.leader());
        assertEquals(List.of(), transfersOf(leader));
    }

    @Test
    void laggingNodesStillElectALeader() {
        cluster.nodes.forEach(node -> node.applyStuck = true);
        leader.submit("slow", 60_000);
        cluster.run(2 * FAR_BEHIND_MILLIS);
        cluster.down.add(leader.self.node().number());
        cluster.run(3 * TIMEOUT_MILLIS);

        assertEquals(
                ReplicaStatus.Role.LEADING,
                cluster.leader().driver.status().replica().role());
    }
}
