// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.assignment;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static io.paxos.internal.host.placement.Placements.settled;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.Report;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** In these tests, n1 leads group 1. The hosts n7 and n8 are witnesses. */
class WitnessMoveTest {
    private static final long TIMEOUT_MILLIS = 100;
    private static final long DEAD_MILLIS = HostAbsences.TIMEOUTS_MAX * TIMEOUT_MILLIS;

    private final HostAbsences absences = new HostAbsences(TIMEOUT_MILLIS);
    private Placement placement;
    private MembershipHistory history;
    private List<NodeId> wiped = List.of();
    private List<NodeId> fullDisks = List.of();

    private static MemberId member(NodeId host) {
        return new MemberId(host, host.number() >= 7 ? Incarnation.ofWitness(1) : new Incarnation(host.number()));
    }

    private static Membership membership(long version, List<NodeId> voters, List<NodeId> learners) {
        List<MemberId> members = voters.stream().map(WitnessMoveTest::member).toList();
        return new Membership(version, members, learners, new QuorumSystem.Majority(), 8);
    }

    /** Founds the group on the voters, and begins its move. The new hosts are learners. */
    private void move(List<NodeId> voters, List<NodeId> target) {
        placement = plan(planned(6, 0, 1, voters.size()), planner -> planner.addWitness(n(7), "", ""));
        placement = plan(placement, planner -> planner.addWitness(n(8), "", ""));
        pin(voters);
        pin(target);
        List<NodeId> learners =
                target.stream().filter(host -> !voters.contains(host)).toList();
        history = MembershipHistory.founded(membership(2, voters, learners));
        placement = accepted(placement, reports(settled(placement, 1, history.current())));
    }

    private void pin(List<NodeId> hosts) {
        placement = plan(placement, planner -> planner.pinGroup(1, hosts));
        for (NodeId host : hosts) {
            var assignment = assignment(placement, 1, host.number());
            placement = placement.after(
                    reports(new Report.Formatted(assignment, member(host).incarnation(), new FoundingId(1, 1))));
        }
    }

    /** Leaves the change to the target incomplete. */
    private void interruptMove(List<NodeId> voters, List<NodeId> target) {
        move(voters, target);
        history = new MembershipHistory(1, 5, membership(3, target, List.of()), 13, history.current());
    }

    private void drain(int host, boolean isAbandoned) {
        placement = plan(placement, planner -> planner.drainHost(n(host), isAbandoned));
    }

    /** All hosts are reachable, so only a replica can be silent. */
    private List<MembershipEdits> due(List<NodeId> answering, long nowMillis) {
        List<MemberProgress> progress =
                answering.stream().map(node -> new MemberProgress(node, 9, 0)).toList();
        var members = new MembersView(history, Map.of(), progress, Map.of(), wiped, MemberReleases.NONE, fullDisks);
        var leader = new LeaderView(HolderStatuses.of(member(n(1)), false), members, host -> true, TIMEOUT_MILLIS);
        GroupRecord group = placement.groups().get(1);
        absences.observe(placement.hosts().keySet(), host -> true, nowMillis);
        absences.observeVoters(group, leader);
        return MoveSteps.due(placement, group, leader, absences);
    }

    private static MembershipEdits forced() {
        return MembershipEdits.basedOn(3).forced();
    }

    private static MembershipEdits promotion(int host) {
        return MembershipEdits.basedOn(2).promote(n(host)).onlyWith(member(n(host)));
    }

    @Test
    void aDrainedVoterLeavesByForceOnlyOnceItCountsAsDead() {
        interruptMove(nodes(1, 2, 7), nodes(1, 3, 7));
        drain(3, false);

        assertEquals(List.of(), due(nodes(7), 0));
        assertEquals(List.of(), due(nodes(7), DEAD_MILLIS - 1));
        assertEquals(List.of(forced().remove(n(3))), due(nodes(7), DEAD_MILLIS));
    }

    @Test
    void aWipedVoterLeavesEvenIfOnlyThePlacementKnowsItsNewDirectory() {
        interruptMove(nodes(1, 2, 3), nodes(1, 3, 7));
        var wipe = new Report.Formatted(assignment(placement, 1, 3), new Incarnation(33), new FoundingId(1, 1));
        placement = accepted(placement, reports(wipe));
        assertEquals(List.of(), due(nodes(3, 7), 0));

        placement = plan(placement, planner -> planner.replaceHost(n(3)));
        assertEquals(List.of(forced().remove(n(3))), due(nodes(3, 7), 0));
    }

    @Test
    void aDeadVoterStaysUntilAnOperatorGivesItUp() {
        interruptMove(nodes(1, 2, 7), nodes(1, 3, 7));
        assertEquals(List.of(), due(nodes(7), 0));
        assertEquals(List.of(), due(nodes(7), DEAD_MILLIS));
        wiped = nodes(3);
        assertEquals(List.of(), due(nodes(7), DEAD_MILLIS));

        placement = plan(placement, planner -> planner.replaceHost(n(3)));
        assertEquals(List.of(forced().remove(n(3))), due(nodes(7), DEAD_MILLIS));
        wiped = nodes();
        assertEquals(List.of(), due(nodes(7), DEAD_MILLIS));
    }

    @Test
    void anAbandonedVoterLeavesByForceOnlyWhileItIsSilentAndTheChangeWaits() {
        interruptMove(nodes(1, 2, 7), nodes(1, 3, 7));
        drain(3, true);
        assertEquals(List.of(), due(nodes(3, 7), 0));
        assertEquals(List.of(forced().remove(n(3))), due(nodes(7), 0));

        history = MembershipHistory.founded(history.current());
        assertEquals(List.of(), due(nodes(7), 0));
    }

    @Test
    void withoutAWitnessNoVoterLeavesByForce() {
        interruptMove(nodes(1, 2, 4), nodes(1, 3, 4));
        drain(3, true);
        assertEquals(List.of(), due(nodes(4), 0));
    }

    @Test
    void twoLostVotersLeaveTogetherWithTheWitnessThatWouldBeOneTooMany() {
        interruptMove(nodes(1, 2, 4, 7, 8), nodes(1, 2, 3, 7, 8));
        drain(2, true);
        drain(3, true);
        assertEquals(List.of(forced().remove(n(2)).remove(n(3)).remove(n(7))), due(nodes(7, 8), 0));
    }

    @Test
    void aNewWitnessReplacesOnlyAWitness() {
        move(nodes(1, 2, 7), nodes(1, 3, 8));
        assertEquals(List.of(promotion(8).remove(n(7))), due(nodes(7, 8), 0));
    }

    @Test
    void aRestoredGroupGetsItsSecondStateBeforeItsWitness() {
        move(nodes(1, 2, 4), nodes(1, 3, 7));
        history = MembershipHistory.founded(membership(3, nodes(1), nodes(3, 7)));
        placement = accepted(placement, reports(settled(placement, 1, history.current())));
        assertEquals(List.of(MembershipEdits.basedOn(3).promote(n(3)).onlyWith(member(n(3)))), due(nodes(3, 7), 0));
    }

    private void hold(int host) {
        var hold = new Report.Holds(assignment(placement, 1, host), new Incarnation(host), HolderStatuses.HOLDS);
        placement = accepted(placement, reports(hold));
    }

    @Test
    void aHolderWithAFullDiskIsNotDead() {
        move(nodes(1, 2, 7), nodes(1, 3, 7));
        hold(1);
        hold(2);
        fullDisks = nodes(2);
        assertEquals(List.of(), due(nodes(3, 7), 0));
        assertEquals(List.of(), due(nodes(3, 7), DEAD_MILLIS));
    }

    @Test
    void theLastHolderStaysUntilAnOperatorGivesItUp() {
        move(nodes(1, 2, 7), nodes(1, 3, 7));
        hold(2);
        assertEquals(List.of(), due(nodes(3, 7), 0));
        assertEquals(List.of(), due(nodes(3, 7), DEAD_MILLIS));
        drain(2, true);
        assertEquals(List.of(promotion(3).remove(n(2))), due(nodes(3, 7), DEAD_MILLIS));
    }

    @Test
    void anInterruptedMoveKeepsTheLastHolderToo() {
        interruptMove(nodes(1, 2, 7), nodes(1, 3, 7));
        hold(3);
        drain(3, false);
        assertEquals(List.of(), due(nodes(7), 0));
        assertEquals(List.of(), due(nodes(7), DEAD_MILLIS));
        drain(3, true);
        assertEquals(List.of(forced().remove(n(3))), due(nodes(7), DEAD_MILLIS));
    }

    @Test
    void theHoldOfAStoppedReaderKeepsARunningVoterButNoDeadOne() {
        move(nodes(1, 2, 7), nodes(1, 3, 7));
        hold(1);
        hold(2);
        assertEquals(List.of(), due(nodes(2, 3, 7), 0));
        assertEquals(List.of(), due(nodes(3, 7), 0));
        assertEquals(List.of(promotion(3).remove(n(2))), due(nodes(3, 7), DEAD_MILLIS));
    }
}
