// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.inZones;
import static io.paxos.internal.host.placement.Placements.membership;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The voters of group 0 use as many zones as possible. */
class PlacementZonesTest {
    private final List<NodeId> down = new ArrayList<>();

    private static Membership membersOf(Placement placement, List<NodeId> voters) {
        List<NodeId> learners = new ArrayList<>(placement.hosts().keySet());
        learners.removeAll(voters);
        return membership(2, voters, learners);
    }

    private List<MembershipEdits> due(Placement placement, List<NodeId> voters, List<NodeId> wiped) {
        List<NodeId> answering = new ArrayList<>(placement.hosts().keySet());
        answering.removeAll(down);
        return PlacementMembers.due(placement, LeaderViews.of(membersOf(placement, voters), answering, wiped));
    }

    private static boolean isSettled(Placement placement, List<NodeId> voters) {
        return PlacementMembers.isSettled(placement, MembershipHistory.founded(membersOf(placement, voters)));
    }

    /** Carries out the most urgent change until none is due, and returns the zones of the voters. */
    private String zonesAfterChanges(Placement placement, int... first) {
        TreeSet<NodeId> voters = new TreeSet<>(nodes(first));
        for (int step = 0; !due(placement, List.copyOf(voters), List.of()).isEmpty(); step++) {
            assertTrue(step < 8, "the changes do not end");
            assertFalse(isSettled(placement, List.copyOf(voters)));
            for (MembershipEdits.Edit edit :
                    due(placement, List.copyOf(voters), List.of()).get(0).edits()) {
                assertTrue(
                        edit.kind() == MembershipEdits.EditKind.PROMOTE
                                ? voters.add(edit.node())
                                : voters.remove(edit.node()));
            }
        }
        assertEquals(down.isEmpty(), isSettled(placement, List.copyOf(voters)));
        return String.join(
                "",
                voters.stream()
                        .map(voter -> placement.hosts().get(voter).plan().zone())
                        .sorted()
                        .toList());
    }

    @Test
    void hostInANewZoneTakesAVoteFromTheFullestZone() {
        assertEquals("abc", zonesAfterChanges(inZones(1, 3, "a", "a", "b", "c"), 1, 2, 3));
    }

    @Test
    void threeVotersAreBetterThanFiveWithAMajorityInOneZone() {
        assertEquals("abc", zonesAfterChanges(inZones(1, 3, "a", "a", "a", "b", "c"), 1, 2, 3, 4, 5));
    }

    @Test
    void fiveVotersStayIfThreeAreNoBetter() {
        assertEquals("aaabb", zonesAfterChanges(inZones(1, 3, "a", "a", "a", "b", "b"), 1, 2, 3, 4, 5));
    }

    @Test
    void growthToSevenHostsSpreadsAllFiveVoters() {
        assertEquals("aabcd", zonesAfterChanges(inZones(1, 3, "a", "a", "a", "a", "b", "c", "d"), 1, 2, 3, 4, 5));
    }

    @Test
    void changedZoneMovesAVote() {
        Placement changed = plan(inZones(1, 3, "a", "b", "c", "c"), planner -> planner.addHost(n(3), "a", ""));
        assertEquals("abc", zonesAfterChanges(changed, 1, 2, 3));
    }

    @Test
    void stepFromFiveVotersToThreeKeepsAllZones() {
        Placement drained = plan(inZones(1, 3, "b", "c", "a", "a", "b"), planner -> planner.drainHost(n(5), false));
        assertEquals("abc", zonesAfterChanges(drained, 1, 2, 3, 4, 5));
    }

    @Test
    void silentHostGetsNoVoteForItsZone() {
        down.add(n(4));
        assertEquals("aab", zonesAfterChanges(inZones(1, 3, "a", "a", "b", "c"), 1, 2, 3));
    }

    @Test
    void placementDoesNotGrowWhileTheFifthVoterIsAbsent() {
        down.add(n(5));
        Placement placement = inZones(1, 3, "a", "b", "c", "b", "c");
        assertEquals("abc", zonesAfterChanges(placement, 1, 2, 3));
        assertEquals("abc", zonesAfterChanges(placement, 1, 2, 3, 4));
    }

    @Test
    void absentHostOfTheThirdZoneCausesNoEndlessGrowth() {
        down.add(n(6));
        assertEquals("aab", zonesAfterChanges(inZones(1, 3, "a", "a", "a", "a", "b", "c"), 1, 2, 5));
    }

    @Test
    void drainComesBeforeTheReplacementOfTheDrainedHost() {
        Placement replacing = plan(inZones(1, 3, "", "", "", ""), planner -> planner.replaceHost(n(3)));
        MembershipEdits unchanged = MembershipEdits.basedOn(2).forHosts();
        assertEquals(List.of(unchanged.replace(n(3))), due(replacing, nodes(1, 2, 3), nodes(3)));

        Placement draining = plan(replacing, planner -> planner.drainHost(n(3), false));
        assertEquals(
                List.of(unchanged.promote(n(4)).demote(n(3)), unchanged.replace(n(3))),
                due(draining, nodes(1, 2, 3), nodes(3)));
    }
}
