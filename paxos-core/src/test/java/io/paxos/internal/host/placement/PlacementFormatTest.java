// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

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
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.build.GoldenFile;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Founding;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The sample files are of format levels 1 and 2. Every later release must read them. */
class PlacementFormatTest {
    private static final Placement RUNNING = founded(planned(4, 2, 2, 3));
    private static final Founding FOUNDING = RUNNING.groups().get(1).log().founding();

    private static final PlacementCommand REPORTS = reports(
            formatted(RUNNING, 1, 1, 11),
            settled(RUNNING, 1, membership(2, nodes(1, 2, 3), nodes(4))),
            new Report.Leads(1, FOUNDING.id(), new Ballot(3, new MemberId(n(2), new Incarnation(2)))),
            new Report.Kept(assignment(RUNNING, 1, 2)),
            new Report.Restored(assignment(RUNNING, 1, 2), FOUNDING),
            new Report.Replaced(n(3), 9),
            new Report.Advertised(n(1), new TreeMap<>(Map.of("client", "a:1", "redis", "a:2"))),
            new Report.Holds(
                    assignment(RUNNING, 1, 2),
                    new Incarnation(2),
                    new ReplicaHolds(5, new TreeMap<>(Map.of("audit", 7L, "cdc", 9L)))));

    private static final Plan PLAN = new Plan(
            7,
            new PlacementSettings(2, 3, 8),
            List.of(new PlannedHost(n(5), "b", "10.0.0.5:7101", PlannedHost.Goal.ABANDON)),
            nodes(3),
            Arrays.stream(Plan.Kind.values())
                    .map(kind -> new Plan.GroupEdit(2, kind, nodes(3, 1)))
                    .toList(),
            false);

    private static Placement placement() {
        Placement placement = accepted(RUNNING, REPORTS);
        var lost = new ReplicaHolds(1, new TreeMap<>(Map.of("lost", 3L)));
        placement = accepted(
                placement,
                reports(
                        new Report.Holds(assignment(RUNNING, 1, 3), new Incarnation(3), lost),
                        formatted(RUNNING, 1, 3, 33)));
        placement = plan(placement, planner -> planner.createGroup(8));
        placement = plan(placement, planner -> planner.createGroup(9));
        placement = plan(placement, planner -> planner.deleteGroup(8));
        placement = plan(placement, planner -> planner.stopGroup(2));
        placement = accepted(
                placement,
                new Plan(
                        placement.planVersion(),
                        null,
                        List.of(new PlannedHost(n(9), "", "", PlannedHost.Goal.DRAIN)),
                        List.of(),
                        List.of(),
                        false));
        return plan(placement, planner -> planner.replaceHost(n(3)));
    }

    private static byte[] sample(String name) throws IOException {
        return GoldenFile.read("placement", name);
    }

    @Test
    void commandsKeepTheirEncoding() throws IOException {
        assertArrayEquals(sample("plan-v1.hex"), PlacementCodec.encode(PLAN));
        assertArrayEquals(sample("reports-v1.hex"), PlacementCodec.encode(REPORTS));
        assertEquals(PLAN, PlacementCodec.decodeCommand(sample("plan-v1.hex")));
        assertEquals(REPORTS, PlacementCodec.decodeCommand(sample("reports-v1.hex")));
    }

    @Test
    void theSnapshotKeepsItsEncoding() throws IOException {
        assertArrayEquals(sample("snapshot-v1.hex"), PlacementCodec.encode(placement()));
        assertEquals(
                placement().toString(),
                PlacementCodec.decodePlacement(sample("snapshot-v1.hex")).toString());
    }

    @Test
    void theExchangeRaisesTheLevelOfTheSnapshot() {
        PlacementCommand enable = PlacementCodec.decodeCommand(new byte[] {2, 3});
        Placement enabled = RUNNING.after(enable);

        assertArrayEquals(new byte[] {2, 3}, PlacementCodec.encode(new PlacementCommand.EnableExchange()));
        assertEquals(2, PlacementCodec.encode(enabled)[0]);
        assertEquals(enabled, PlacementCodec.decodePlacement(PlacementCodec.encode(enabled)));
        assertEquals(enabled, enabled.after(enable));
    }

    @Test
    void witnessesAndASeriesOfSplitsKeepTheirEncoding() throws IOException {
        Placement series = plan(RUNNING.after(new PlacementCommand.EnableExchange()), planner -> planner.splitUntil(5));
        Plan addition = new PlacementPlanner(series).addWitness(n(9), "c", "10.0.0.9:7101");
        Placement placement = accepted(series, addition);

        assertArrayEquals(sample("plan-witness.hex"), PlacementCodec.encode(addition));
        assertEquals(addition, PlacementCodec.decodeCommand(sample("plan-witness.hex")));
        assertArrayEquals(sample("snapshot-witness.hex"), PlacementCodec.encode(placement));
        assertEquals(placement, PlacementCodec.decodePlacement(sample("snapshot-witness.hex")));
    }

    @Test
    void aLaterFormatLevelIsNamed() {
        assertEquals(
                "placement: format level 3 is unknown to this release",
                assertThrows(CorruptValueException.class, () -> PlacementCodec.decodeCommand(new byte[] {3, 1}))
                        .getMessage());
    }

    @Test
    void aLargePlanKeepsItsEncoding() throws IOException {
        List<Plan.GroupEdit> edits = List.of(
                new Plan.GroupEdit(16_384, Plan.Kind.PIN, nodes(3, 1)),
                new Plan.GroupEdit(1_000_000, Plan.Kind.STOP, nodes()));
        Plan large = new Plan(7, null, List.of(), List.of(), edits, true);

        assertArrayEquals(sample("plan-v2.hex"), PlacementCodec.encode(large));
        assertEquals(large, PlacementCodec.decodeCommand(sample("plan-v2.hex")));
    }

    @Test
    void onlyLevel2ExceedsTheLimitOfEarlierReleases() {
        Placement full = planned(1, 0, 4_096, 1);
        Plan growth = new PlacementPlanner(full).createGroup(5_000);
        Placement large = accepted(full, growth);

        assertEquals(1, PlacementCodec.encode(full)[0]);
        assertEquals(1, PlacementCodec.encode(new PlacementPlanner(full).stopGroup(1))[0]);
        assertEquals(2, PlacementCodec.encode(growth)[0]);
        assertEquals(2, PlacementCodec.encode(large)[0]);
        assertEquals(
                large.groups(),
                PlacementCodec.decodePlacement(PlacementCodec.encode(large)).groups());
        assertEquals(
                1,
                full.after(new Plan(1, null, List.of(), List.of(), growth.edits(), false))
                        .revision());
        assertEquals(List.of(5_000), large.groupsChangedSince(full));
        assertEquals(
                List.of(5_000),
                plan(large, planner -> planner.deleteGroup(5_000)).groupsChangedSince(large));
    }

    @Test
    void theLargestPlanFitsIntoOneCommand() {
        var settings = new PlacementSettings(PlacementSettings.GROUPS_MAX, 5, 8);
        Plan first = PlacementPlanner.firstPlan(settings, planned(5, 0, 1, 5).servingHosts(), true);
        Placement grown = plan(accepted(Placement.EMPTY, first), planner -> planner.addHost(n(6), "", ""));

        assertEquals(208, PlacementCodec.encode(first).length / 1_024);
        assertEquals(
                5 * 16_384 / 6,
                grown.groups().values().stream()
                        .filter(group -> group.target().contains(n(6)))
                        .count());
    }
}
