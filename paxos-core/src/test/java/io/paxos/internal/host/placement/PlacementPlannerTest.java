// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planWithout;
import static io.paxos.internal.host.placement.Placements.planned;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class PlacementPlannerTest {

    private static IntSummaryStatistics perHost(Placement placement, BiPredicate<GroupRecord, NodeId> counts) {
        return placement.hosts().keySet().stream()
                .filter(placement::isServing)
                .mapToInt(host -> (int) placement.groups().values().stream()
                        .filter(group -> counts.test(group, host))
                        .count())
                .summaryStatistics();
    }

    private static void assertBalanced(Placement placement) {
        IntSummaryStatistics replicas =
                perHost(placement, (group, host) -> group.target().contains(host));
        IntSummaryStatistics leaders =
                perHost(placement, (group, host) -> group.target().get(0).equals(host));
        assertTrue(replicas.getMax() - replicas.getMin() <= 1, () -> "replicas " + replicas);
        assertTrue(leaders.getMax() - leaders.getMin() <= 1, () -> "leaders " + leaders);
    }

    private static long moves(Placement before, Placement after) {
        return after.groups().values().stream()
                .mapToLong(group -> group.target().stream()
                        .filter(host ->
                                !before.groups().get(group.number()).target().contains(host))
                        .count())
                .sum();
    }

    @Property(tries = 60, seed = "44")
    void addingAndDrainingKeepTheBalanceWithFewMoves(
            @ForAll @IntRange(min = 3, max = 20) int hosts, @ForAll @IntRange(min = 1, max = 90) int groups) {
        Placement first = founded(planned(hosts, 0, groups, 3));
        assertBalanced(first);

        Placement grown = plan(first, planner -> planner.addHost(n(hosts + 1), "", ""));
        assertBalanced(grown);
        assertEquals(3 * groups / (hosts + 1), moves(first, grown), "only the new host's share moves");
        assertTrue(new PlacementPlanner(grown).addHost(n(hosts + 1), "", "").isEmpty());

        Placement drained = plan(grown, planner -> planner.drainHost(n(1), false));
        assertBalanced(drained);
        assertTrue(new PlacementPlanner(drained).drainHost(n(1), false).isEmpty());
    }

    @Test
    void theLargestClusterIsBalancedAndItsPlanFitsIntoOneCommand() {
        Placement largest = planned(100, 0, 4_096, 5);
        assertBalanced(largest);
        List<PlannedHost> hosts =
                largest.hosts().values().stream().map(HostRecord::plan).toList();
        assertTrue(
                PlacementCodec.encode(PlacementPlanner.firstPlan(largest.settings(), hosts, true)).length < 250 << 10);
        assertThrows(IllegalArgumentException.class, () -> new PlacementPlanner(largest).addHost(n(101), "", ""));
    }

    @Test
    void theGroupsOwnEveryHashSlotOnce() {
        int next = 0;
        for (GroupRecord group : planned(3, 0, 7, 3).groups().values()) {
            assertEquals(next, group.hashSlots().first());
            assertTrue(Math.abs(group.hashSlots().count() - HashSlots.COUNT / 7) <= 1);
            next += group.hashSlots().count();
        }
        assertEquals(HashSlots.COUNT, next);
    }

    @Test
    void zonesCountMoreThanBalance() {
        Placement twoZones = founded(planned(4, 2, 12, 3));
        Placement threeZones = plan(twoZones, planner -> planner.addHost(n(5), "far", ""));
        for (GroupRecord group : threeZones.groups().values()) {
            assertEquals(
                    3,
                    group.target().stream()
                            .map(host -> threeZones.hosts().get(host).plan().zone())
                            .distinct()
                            .count());
        }
    }

    @Test
    void aCancelledAdditionMovesNoData() {
        Placement first = founded(planned(6, 0, 12, 3));
        Placement grown = plan(first, planner -> planner.addHost(n(7), "", ""));
        assertEquals(0, moves(first, plan(grown, planner -> planner.drainHost(n(7), false))));
    }

    @Test
    void aSuccessorTakesExactlyTheReplicasOfItsPredecessor() {
        Placement first = founded(planned(6, 3, 12, 3));
        Placement next = plan(first, planner -> planner.replaceHost(n(3), n(8), "", "10.0.0.8:7101"));
        assertEquals(6, moves(first, next));
        assertEquals("z0", next.hosts().get(n(8)).plan().zone());
        assertTrue(new PlacementPlanner(next).replaceHost(n(3), n(8), "", "").isEmpty());
    }

    @Test
    void aPinnedGroupLeavesOnlyADrainedHost() {
        Placement pinned = plan(founded(planned(4, 0, 8, 3)), planner -> planner.pinGroup(1, nodes(4, 2, 1)));
        Placement grown = plan(pinned, planner -> planner.addHost(n(5), "", ""));
        assertEquals(nodes(4, 2, 1), grown.groups().get(1).target());
        GroupRecord drained =
                plan(grown, planner -> planner.drainHost(n(2), false)).groups().get(1);
        assertEquals(nodes(4, 3, 1), drained.target());
        assertTrue(drained.isPinned());
    }

    @Test
    void aMistypedHostIsRefusedButADrainedOneIsNot() {
        PlacementPlanner afterDrain =
                new PlacementPlanner(plan(planned(4, 0, 1, 3), planner -> planner.drainHost(n(4), false)));
        assertTrue(afterDrain.drainHost(n(4), false).isEmpty());
        assertEquals(
                "n44 is not one of the hosts [n1, n2, n3]",
                assertThrows(IllegalArgumentException.class, () -> afterDrain.drainHost(n(44), false))
                        .getMessage());
        assertThrows(IllegalArgumentException.class, () -> afterDrain.replaceHost(n(44), n(1), "", ""));
    }

    @Test
    void aNewGroupAvoidsSilentHosts() {
        Placement created = planWithout(4, planned(4, 0, 1, 3), planner -> planner.createGroup(50));
        assertEquals(
                Set.copyOf(nodes(1, 2, 3)), Set.copyOf(created.groups().get(50).target()));
    }

    @Test
    void aGroupWithHashSlotsIsNotGivenToATenant() {
        PlacementPlanner planner = new PlacementPlanner(planned(3, 0, 2, 3));
        assertEquals(
                "group 2 owns hash slots; the free numbers are 3 to 1000000",
                assertThrows(IllegalArgumentException.class, () -> planner.createGroup(2))
                        .getMessage());
        assertEquals(1, planner.createGroup(3).edits().size());
    }

    private static long replicasOn(int host, Placement placement) {
        return placement.groups().values().stream()
                .filter(group -> group.target().contains(n(host)))
                .count();
    }

    @Test
    void noPlanSendsAReplicaToASilentHost() {
        Placement first = founded(planned(4, 0, 8, 1));
        assertEquals(2, replicasOn(1, planWithout(1, first, planner -> planner.drainHost(n(4), false))));
        assertEquals(2, replicasOn(1, planWithout(1, first, planner -> planner.replaceHost(n(4), n(5), "", ""))));

        Placement pinned = plan(first, planner -> planner.pinGroup(1, nodes(2)));
        pinned = plan(pinned, planner -> planner.pinGroup(5, nodes(2)));
        assertEquals(0, replicasOn(1, planWithout(1, pinned, planner -> planner.unpinGroup(1))));
    }

    @Test
    void aGroupWithASilentVoterKeepsItsRunningOnes() {
        Placement grown = planWithout(2, founded(planned(3, 0, 12, 3)), planner -> planner.addHost(n(4), "", ""));
        assertEquals(
                List.of(12L, 6L, 12L, 6L),
                List.of(replicasOn(1, grown), replicasOn(2, grown), replicasOn(3, grown), replicasOn(4, grown)));
    }

    @Test
    void aHostThatIsStillJoiningKeepsItsShare() {
        Placement grown = planWithout(4, founded(planned(3, 0, 10, 3)), planner -> planner.addHost(n(4), "", ""));
        assertBalanced(planWithout(4, grown, planner -> planner.addHost(n(5), "", "")));
    }

    @Test
    void aRepeatedDrainAvoidsATargetThatHasDied() {
        Placement draining = plan(founded(planned(4, 0, 4, 1)), planner -> planner.drainHost(n(4), false));
        assertEquals(nodes(1), draining.groups().get(4).target());
        Placement repeated = planWithout(1, draining, planner -> planner.drainHost(n(4), false));
        assertEquals(nodes(2), repeated.groups().get(4).target());
    }
}
