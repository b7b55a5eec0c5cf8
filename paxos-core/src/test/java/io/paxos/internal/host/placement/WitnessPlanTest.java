// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.assignment;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class WitnessPlanTest {
    /** Twelve groups that are not founded yet, on the full hosts 1 and 2 and the witnesses 3 and 4. */
    private static final Placement PLANNED = withWitnesses(planned(4, 0, 12, 3), 3, 4);

    private static Placement withWitnesses(Placement before, int... witnesses) {
        Placement placement = before;
        for (int host : witnesses) {
            placement = plan(placement, planner -> planner.addWitness(n(host), "", ""));
        }
        return placement;
    }

    private static String refusalOf(Placement placement, Function<PlacementPlanner, Plan> command) {
        return assertThrows(IllegalArgumentException.class, () -> command.apply(new PlacementPlanner(placement)))
                .getMessage();
    }

    @Test
    void witnessesAreAMinorityOfEachGroupAndLeadNone() {
        for (GroupRecord group : PLANNED.groups().values()) {
            assertEquals(1, group.target().stream().filter(PLANNED::isWitness).count(), group::toString);
        }
        for (int host = 1; host <= 4; host++) {
            int number = host;
            long leads = PLANNED.groups().values().stream()
                    .filter(group -> group.target().get(0).equals(n(number)))
                    .count();
            assertEquals(host <= 2 ? 6 : 0, leads);
        }
        Placement withTenant = plan(PLANNED, planner -> planner.createGroup(99));
        assertFalse(withTenant.isWitness(withTenant.groups().get(99).target().get(0)));
    }

    @Test
    void thePlannerRefusesWhatWouldLeaveAQuorumWithoutAState() {
        assertEquals(
                "hosts: each group needs 2 replicas with a state, but only [n1] would be no witnesses; add a full host",
                refusalOf(PLANNED, planner -> planner.drainHost(n(2), false)));
        assertEquals(
                "the witnesses among [n1, n3, n4] would be a quorum, but none of them has the state",
                refusalOf(PLANNED, planner -> planner.pinGroup(1, nodes(1, 3, 4))));
        assertEquals(
                "n3 is a witness, and cannot lead; name it later",
                refusalOf(PLANNED, planner -> planner.pinGroup(1, nodes(3, 1, 2))));
        assertEquals(
                "n3 is a witness, and stores no state; use another host",
                refusalOf(PLANNED, planner -> planner.checkRestore(1, n(3))));
        assertTrue(refusalOf(founded(planned(3, 0, 1, 3)), planner -> planner.addWitness(n(3), "", ""))
                .startsWith("n3 has replicas with a state"));
    }

    @Test
    void thePlacementIgnoresSuchPlansFromAnyPlanner() {
        for (var target : List.of(nodes(1, 3, 4), nodes(3, 1, 2))) {
            var edit = new Plan.GroupEdit(1, Plan.Kind.PIN, target);
            assertSame(
                    PLANNED,
                    PLANNED.after(new Plan(PLANNED.planVersion(), null, List.of(), List.of(), List.of(edit), false)));
        }
        var disguised = new Report.Formatted(assignment(PLANNED, 1, 1), Incarnation.ofWitness(7), new FoundingId(1, 1));
        assertSame(PLANNED, PLANNED.after(reports(disguised)));
    }

    @Test
    void thePlacementRestoresNoGroupOnAWitness() {
        Placement stopped = plan(PLANNED, planner -> planner.stopGroup(1));
        for (NodeId host : stopped.groups().get(1).replicas().keySet()) {
            stopped = accepted(stopped, reports(new Report.Kept(assignment(stopped, 1, host.number()))));
        }
        var edit = new Plan.GroupEdit(1, Plan.Kind.RESTORE, nodes(3));
        assertSame(
                stopped,
                stopped.after(new Plan(stopped.planVersion(), null, List.of(), List.of(), List.of(edit), false)));
    }

    @Test
    void aWitnessNeedsNoCapacityForTheState() {
        Placement running = founded(planned(3, 0, 1, 3));
        var large = new HostUsage(1L << 40, 1L << 40, new TreeMap<>(Map.of(1, 1L << 30)), 0);
        Placement joined = withWitnesses(Placements.withUsage(running, 1, large), 4);
        Placement moving = plan(joined, planner -> planner.pinGroup(1, nodes(1, 2, 4)));

        var small = new HostUsage(1 << 20, 1 << 20, new TreeMap<>(), 0);
        assertEquals(Map.of(), new Capacities(moving, n(4), small).waitingOn(n(4)));
    }

    @Test
    void aHostKeepsItsRoleAndItsSuccessorInheritsIt() {
        assertTrue(plan(PLANNED, planner -> planner.addHost(n(3), "far", "")).isWitness(n(3)));
        Placement replaced = accepted(PLANNED, new PlacementPlanner(PLANNED).replaceHost(n(3), n(5), "", ""));
        assertTrue(replaced.isWitness(n(5)));
    }
}
