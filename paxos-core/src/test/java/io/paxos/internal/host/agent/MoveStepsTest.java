// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.assignment;
import static io.paxos.internal.host.placement.Placements.formatted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.membership;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static io.paxos.internal.host.placement.Placements.settled;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.Report;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** In these tests, n1 leads group 1, and n4 should replace n3. */
class MoveStepsTest {
    private static final long TIMEOUT_MILLIS = 100;
    private static final long DEAD_MILLIS = HostAbsences.TIMEOUTS_MAX * TIMEOUT_MILLIS;
    private static final Membership BASE = membership(2, nodes(1, 2, 3), nodes(4));
    private static final MembershipEdits PROMOTION = MembershipEdits.basedOn(2)
            .promote(n(4))
            .onlyWith(new MemberId(n(4), new Incarnation(4)))
            .remove(n(3));

    private final HostAbsences absences = new HostAbsences(TIMEOUT_MILLIS);
    private Placement placement = moving();
    private long knownChosen = 9;
    private List<NodeId> unreachable = List.of();

    private static Placement moving() {
        Placement running = founded(plan(planned(4, 0, 1, 3), planner -> planner.pinGroup(1, nodes(1, 2, 3))));
        Placement moving = plan(running, planner -> planner.pinGroup(1, nodes(1, 2, 4)));
        return accepted(moving, reports(formatted(moving, 1, 4, 4), settled(moving, 1, BASE)));
    }

    private void hold(int host) {
        var report = new Report.Holds(assignment(placement, 1, host), new Incarnation(host), HolderStatuses.HOLDS);
        placement = accepted(placement, reports(report));
    }

    private MembershipEdits next(List<NodeId> answering, long nowMillis) {
        absences.observe(placement.hosts().keySet(), host -> !unreachable.contains(host), nowMillis);
        List<MemberProgress> progress = answering.stream()
                .map(node -> new MemberProgress(node, knownChosen, 0))
                .toList();
        var members = new MembersView(
                MembershipHistory.founded(BASE),
                Map.of(),
                progress,
                Map.of(),
                List.of(),
                MemberReleases.NONE,
                List.of());
        DriverStatus status = HolderStatuses.of(BASE.voters().get(0), false);
        var leader = new LeaderView(status, members, answering::contains, TIMEOUT_MILLIS);
        absences.observeVoters(placement.groups().get(1), leader);
        return MoveSteps.due(placement, placement.groups().get(1), leader, absences).stream()
                .findFirst()
                .orElse(null);
    }

    @Test
    void theLastHolderStaysHoweverLongItIsUnreachableUntilAnOperatorGivesItUp() {
        unreachable = nodes(3);
        hold(3);
        assertNull(next(nodes(1, 2, 4), 0));
        assertNull(next(nodes(1, 2, 4), 1_000 * DEAD_MILLIS));
        placement = plan(placement, planner -> planner.drainHost(n(3), true));
        assertEquals(PROMOTION, next(nodes(1, 2, 4), 1_000 * DEAD_MILLIS));
    }

    @Test
    void holderLeavesOnceAMajorityOfTheOthersHasTheHold() {
        hold(2);
        hold(3);
        assertNull(next(nodes(1, 2, 3, 4), 0));
        hold(1);
        assertEquals(PROMOTION, next(nodes(1, 2, 3, 4), 1));
    }

    @Test
    void learnerIsPromotedOnlyOnceItHasReachedTheFloor() {
        knownChosen = 3;
        assertNull(next(nodes(1, 2, 3, 4), 0));
        knownChosen = 4;
        assertEquals(PROMOTION, next(nodes(1, 2, 3, 4), 1));
    }

    @Test
    void theLastHolderStaysWhileItsReplicaHasFailed() {
        hold(3);
        assertNull(next(nodes(1, 2, 4), 0));
        assertNull(next(nodes(1, 2, 4), 1_000 * DEAD_MILLIS));
    }

    @Test
    void silentVoterIsNoCopyFromTheStartOfAMove() {
        List.of(1, 2, 3).forEach(this::hold);
        assertNull(next(nodes(1, 3, 4), 0));
        assertEquals(PROMOTION, next(nodes(1, 2, 3, 4), 1));
    }

    @Test
    void abandonedHolderLeavesEvenIfAMinorityKeepsTheHold() {
        unreachable = nodes(3);
        hold(2);
        hold(3);
        assertNull(next(nodes(1, 2, 4), 0));
        assertNull(next(nodes(1, 2, 4), DEAD_MILLIS));
        placement = plan(placement, planner -> planner.drainHost(n(3), true));
        assertEquals(PROMOTION, next(nodes(1, 2, 4), DEAD_MILLIS));
    }
}
