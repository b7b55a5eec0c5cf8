// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.host.placement.Placements.inZones;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planWithout;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneWarningsTest {
    @Test
    void clusterThatSurvivesEachZoneOrHasOnlyOneGetsNoWarning() {
        assertEquals(List.of(), ZoneWarnings.of(inZones(2, 3, "a", "a", "a", "b", "c")));
        assertEquals(List.of(), ZoneWarnings.of(inZones(2, 3, "a", "a", "a")));
        assertEquals(List.of(), ZoneWarnings.of(inZones(2, 3, "", "", "")));
        assertEquals(List.of(), ZoneWarnings.of(inZones(2, 1, "a", "b")));
    }

    @Test
    void drainOfTheThirdZoneNamesTheZoneWithTheMajority() {
        Placement drained = plan(inZones(2, 3, "a", "a", "b", "c"), planner -> planner.drainHost(n(4), false));
        assertEquals(
                List.of(
                        "zone a has the majority of the placement, so no group could move after its loss; add a host"
                                + " in a third zone",
                        "zone a has the majority of groups 1, 2, which would stop with it; add a host in another zone"),
                ZoneWarnings.of(drained));
    }

    @Test
    void pinnedGroupIsNamed() {
        Placement pinned = plan(inZones(2, 3, "a", "a", "b", "c"), planner -> planner.pinGroup(2, nodes(1, 2, 3)));
        assertEquals(
                List.of("zone a has the majority of group 2, which would stop with it; run group unpin or group move"),
                ZoneWarnings.of(pinned));
    }

    @Test
    void groupThatAvoidedASilentHostSpreadsWithTheNextPlan() {
        Placement created = planWithout(4, inZones(1, 3, "a", "a", "b", "c"), planner -> planner.createGroup(7));
        assertEquals(
                List.of("zone a has the majority of group 7, which would stop with it; once all hosts run and have"
                        + " capacity, repeat host add for one of them"),
                ZoneWarnings.of(created));
        assertEquals(List.of(), ZoneWarnings.of(plan(created, planner -> planner.addHost(n(1), "", ""))));
    }

    @Test
    void secondSpellingOfAZoneIsNamed() {
        assertEquals(
                List.of("the zones [EU-A, eu-a] differ only in spelling, but count as separate zones; set one spelling"
                        + " with host add --zone"),
                ZoneWarnings.of(inZones(1, 3, "eu-a", "EU-A", "eu-b")));
    }

    @Test
    void hostWithoutAZoneIsNamed() {
        assertEquals(
                List.of("hosts [n3] have no zone, so each counts as a zone of its own; set it with host add --zone"),
                ZoneWarnings.of(inZones(1, 3, "a", "b", "")));
    }

    @Test
    void fiveReplicasSpreadZoneByZone() {
        Placement first = inZones(3, 5, "a", "a", "a", "b", "c");
        assertEquals(
                List.of("zone a has the majority of groups 1, 2, 3, which would stop with it; add a host"
                        + " in another zone"),
                ZoneWarnings.of(first));
        assertEquals(
                List.of("zone a has the majority of groups 1, 2, 3, which would stop with it, until the move ends"),
                ZoneWarnings.of(plan(first, planner -> planner.addHost(n(6), "b", ""))));
    }
}
