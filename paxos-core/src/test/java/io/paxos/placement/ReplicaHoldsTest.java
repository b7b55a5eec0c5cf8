// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import static io.paxos.placement.Placements.accepted;
import static io.paxos.placement.Placements.assignment;
import static io.paxos.placement.Placements.formatted;
import static io.paxos.placement.Placements.founded;
import static io.paxos.placement.Placements.n;
import static io.paxos.placement.Placements.nodes;
import static io.paxos.placement.Placements.plan;
import static io.paxos.placement.Placements.planned;
import static io.paxos.placement.Placements.reports;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.HoldName;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In these tests, group 1 moves from n1, n2 and n3 to n1, n4 and n5. */
class ReplicaHoldsTest {
    private Placement placement = moving();

    private static Placement moving() {
        Placement running = founded(plan(planned(5, 0, 1, 3), planner -> planner.pinGroup(1, nodes(1, 2, 3))));
        Placement moving = plan(running, planner -> planner.pinGroup(1, nodes(1, 4, 5)));
        return accepted(moving, reports(formatted(moving, 1, 4, 4), formatted(moving, 1, 5, 5)));
    }

    private PlacementCommand holds(int host, long incarnation, String... names) {
        return reports(new Report.Holds(
                assignment(placement, 1, host), new Incarnation(incarnation), new ReplicaHolds(List.of(names))));
    }

    private void hold(int host, String... names) {
        placement = accepted(placement, holds(host, host, names));
    }

    private GroupRecord group() {
        return placement.groups().get(1);
    }

    private List<NodeId> removableFor(int promoted) {
        return group().removableVoters(n(promoted), node -> true, node -> true);
    }

    @Test
    void theLastRunningVoterWithAHoldStays() {
        hold(2, "audit");
        assertEquals(nodes(3), removableFor(4));
        assertEquals(List.of(), group().blockingHolds(), "n3 can leave first");
        hold(3, "audit", "cdc");
        assertEquals(nodes(2), removableFor(4));
        hold(2, "outbox");
        assertEquals(nodes(), removableFor(4));
        assertEquals(List.of("audit", "cdc", "outbox"), group().blockingHolds());
    }

    @Test
    void aLearnersHoldCountsOnlyWithItsPromotion() {
        hold(2, "audit");
        hold(5, "audit");
        assertEquals(nodes(3), removableFor(4));
        assertEquals(nodes(2, 3), removableFor(5));
    }

    @Test
    void onlyADeadHostLeavesWithItsHold() {
        hold(2, "audit");
        assertEquals(nodes(3), group().removableVoters(n(4), node -> !node.equals(n(2)), node -> true));
        assertEquals(nodes(3), group().removableVoters(n(4), node -> true, node -> !node.equals(n(2))));
        List<NodeId> running = nodes(1, 3, 4);
        assertEquals(nodes(2, 3), group().removableVoters(n(4), running::contains, running::contains));
    }

    @Test
    void aSilentVotersHoldProtectsNoReader() {
        hold(1, "audit");
        hold(2, "audit");
        assertEquals(nodes(2, 3), removableFor(4));
        assertEquals(nodes(3), group().removableVoters(n(4), node -> !node.equals(n(1)), node -> true));
    }

    @Test
    void aNewDirectoryHasNoHoldsOfTheOldOne() {
        hold(2, "audit");
        placement = accepted(placement, reports(formatted(placement, 1, 2, 22)));
        assertEquals(ReplicaHolds.NONE, placement.replicaOf(1, n(2)).holds());
        assertEquals(placement.revision(), placement.after(holds(2, 2, "audit")).revision());
    }

    @Test
    void oneEntryStandsForAllHoldsBeyondTheLimit() {
        assertEquals(ReplicaHolds.NAMES_MAX + 1, numbered(0, 1_024).names().size());
        assertEquals(numbered(0, 40), numbered(0, 40));
        assertNotEquals(
                numbered(0, 40).names().get(ReplicaHolds.NAMES_MAX),
                numbered(1, 41).names().get(ReplicaHolds.NAMES_MAX));
        assertThrows(IllegalArgumentException.class, () -> new ReplicaHolds(List.of("a\nb")));
    }

    private static ReplicaHolds numbered(int from, int to) {
        return ReplicaHolds.of(
                IntStream.range(from, to).mapToObj(i -> new HoldName("h" + i)).toList());
    }
}
