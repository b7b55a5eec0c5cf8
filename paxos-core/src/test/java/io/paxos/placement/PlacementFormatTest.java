// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import static io.paxos.placement.Placements.accepted;
import static io.paxos.placement.Placements.assignment;
import static io.paxos.placement.Placements.formatted;
import static io.paxos.placement.Placements.founded;
import static io.paxos.placement.Placements.membership;
import static io.paxos.placement.Placements.n;
import static io.paxos.placement.Placements.nodes;
import static io.paxos.placement.Placements.plan;
import static io.paxos.placement.Placements.planned;
import static io.paxos.placement.Placements.reports;
import static io.paxos.placement.Placements.settled;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.build.GoldenFile;
import io.paxos.model.Ballot;
import io.paxos.model.CorruptValueException;
import io.paxos.model.Founding;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The sample files are of format level 1. Every later release must read them. */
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
                    .toList());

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
                        List.of()));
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
    void aLaterFormatLevelIsNamed() {
        assertEquals(
                "placement: format level 2 is unknown to this release",
                assertThrows(CorruptValueException.class, () -> PlacementCodec.decodeCommand(new byte[] {2, 1}))
                        .getMessage());
    }
}
