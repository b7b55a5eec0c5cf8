// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.assignment;
import static io.paxos.internal.host.placement.Placements.formatted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.base.GroupRange;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The sample files are of format level 2. Every later release must read them. */
class SplitUpdateTest {

    private static final long SLOT = 40;
    private static final Placement RUNNING = founded(planned(4, 0, 1, 3));
    private static final List<Integer> HOSTS =
            RUNNING.groups().get(1).target().stream().map(NodeId::number).toList();
    private static final Plan ORDER = new PlacementPlanner(RUNNING).splitGroup(1, 8_192);
    private static final Placement PLANNED = accepted(RUNNING, ORDER);
    private static final Placement CUT = accepted(
            PLANNED,
            new PlacementCommand.Reports(HOSTS.stream()
                    .<Report>map(host -> formatted(PLANNED, 2, host, host))
                    .toList()));
    private static final Placement ONE_FORK = accepted(CUT, reports(forked(0)));
    private static final Placement SPLIT = accepted(ONE_FORK, reports(forked(1)));

    private static Report forked(int index) {
        int host = HOSTS.get(index);
        return new Report.Forked(assignment(PLANNED, 2, host), new Incarnation(host), SLOT);
    }

    private static Report failed(int index) {
        return new Report.SplitFailed(assignment(PLANNED, 2, HOSTS.get(index)), "the disk is full", false);
    }

    private static GroupRange rangeOf(Placement placement, int group) {
        return placement.groups().get(group).range();
    }

    private static void assertCancelled(Placement placement, String reason) {
        assertFalse(placement.groups().containsKey(2));
        assertEquals(GroupRange.settled(placement.revision(), HashSlotRange.ALL), rangeOf(placement, 1));
        assertEquals(reason, placement.groups().get(1).lineage().failure());
    }

    @Test
    void nothingPausesBeforeAllHostsHaveADirectory() {
        assertNull(rangeOf(accepted(PLANNED, reports(formatted(PLANNED, 2, HOSTS.get(0), 1))), 1));
        assertSame(PLANNED, PLANNED.after(reports(forked(0))));
        assertEquals(new GroupRange(CUT.revision(), HashSlotRange.ALL, 8_192, false), rangeOf(CUT, 1));
    }

    @Test
    void aMajorityOfForksFoundsTheChildOnce() {
        assertTrue(ONE_FORK.groups().get(2).isUnborn());
        assertSame(ONE_FORK, ONE_FORK.after(reports(forked(0))));

        assertEquals(GroupRange.settled(SPLIT.revision(), new HashSlotRange(0, 8_192)), rangeOf(SPLIT, 1));
        assertEquals(GroupRange.settled(CUT.revision(), new HashSlotRange(8_192, 8_192)), rangeOf(SPLIT, 2));
        assertEquals(SLOT, SPLIT.groups().get(2).originOfLog().slot());
        assertSame(SPLIT, SPLIT.after(reports(forked(2), failed(2))));
        assertTrue(new PlacementPlanner(SPLIT).cancelSplit(1).isEmpty());
    }

    @Test
    void theForkOfAnotherDirectoryDoesNotCount() {
        var stranger = new Report.Forked(assignment(PLANNED, 2, HOSTS.get(1)), new Incarnation(99), SLOT);

        assertSame(ONE_FORK, ONE_FORK.after(reports(stranger)));
    }

    @Test
    void aFailureOrALaterOrderCancelsTheSplit() {
        Placement failed = accepted(ONE_FORK, reports(failed(2)));
        assertCancelled(failed, "the disk is full");
        assertSame(failed, failed.after(reports(forked(1))));

        int host = HOSTS.get(0);
        assertCancelled(plan(ONE_FORK, planner -> planner.cancelSplit(1)), "an operator has cancelled it");
        assertCancelled(plan(CUT, planner -> planner.replaceHost(n(host))), "one of its hosts is being replaced");
        assertCancelled(
                accepted(ONE_FORK, reports(formatted(PLANNED, 2, host, 99))),
                n(host) + " has lost its directory of the new group");
        String overridden = "a later command has moved or stopped the group";
        assertCancelled(plan(CUT, planner -> planner.stopGroup(1)), overridden);
        assertCancelled(plan(CUT, planner -> planner.drainHost(n(host), false)), overridden);
    }

    @Test
    void aPlanThatHasSeenACancelledChildDoesNotCreateItAgain() {
        Plan drain = new PlacementPlanner(CUT).drainHost(n(HOSTS.get(0)), false);
        Placement failed = accepted(CUT, reports(failed(1)));

        assertSame(failed, failed.after(drain));
    }

    @Test
    void impossibleSplitsAreRefusedWithTheirReason() {
        assertEquals(
                "cannot split group 1: its hash slots are 0-16383, so a split at 0 would leave a group without any",
                refusalOf(new PlacementPlanner(RUNNING), planner -> planner.splitGroup(1, 0)));
        assertEquals(
                "cannot split group 1: another split of it is in progress",
                refusalOf(new PlacementPlanner(CUT), planner -> planner.splitGroup(1, 5)));
        assertEquals(
                "cannot split group 1: its host " + n(HOSTS.get(0)) + " does not answer",
                refusalOf(new PlacementPlanner(RUNNING, host -> false), planner -> planner.splitUntil(2)));
        assertEquals(
                "a split is still creating group 2; wait for it, or cancel it",
                refusalOf(new PlacementPlanner(CUT), planner -> planner.pinGroup(2, nodes(1, 2, 3))));
        assertEquals(
                "a split has created group 2; use another number",
                refusalOf(new PlacementPlanner(SPLIT), planner -> planner.createGroup(2)));
        assertEquals(8_192, new PlacementPlanner(CUT).boundaryOf(1));
        assertTrue(new PlacementPlanner(CUT).splitGroup(1, 8_192).isEmpty());
        assertTrue(new PlacementPlanner(SPLIT).splitGroup(1, 8_192).isEmpty());
    }

    private static String refusalOf(PlacementPlanner planner, Function<PlacementPlanner, Plan> command) {
        return assertThrows(IllegalArgumentException.class, () -> command.apply(planner))
                .getMessage();
    }

    @Test
    void aSeriesContinuesFromThePlacementAloneAndEndsWithTheSpread() {
        Placement wanted = plan(SPLIT, planner -> planner.splitUntil(3));
        assertEquals(3, wanted.groupsWanted());
        assertTrue(wanted.groups().get(3).isUnborn());
        assertTrue(new PlacementPlanner(wanted).continueSplits().isEmpty());
        assertTrue(new PlacementPlanner(wanted).splitUntil(3).isEmpty());

        Report.Assignment child = assignment(wanted, 3, HOSTS.get(0));
        Placement crashed = accepted(wanted, reports(new Report.SplitFailed(child, "it has crashed", true)));
        assertEquals(
                List.of(new Plan.SplitOrder(1, 3, 4_096)),
                new PlacementPlanner(crashed).continueSplits().splits());

        Placement failed = accepted(wanted, reports(new Report.SplitFailed(child, "the disk is full", false)));
        for (Placement ended : List.of(failed, plan(wanted, planner -> planner.cancelSplit(1)))) {
            Placement spread = plan(ended, PlacementPlanner::continueSplits);
            assertEquals(0, spread.groupsWanted());
            assertEquals(2, spread.groups().size());
            assertEquals(
                    4,
                    spread.owners().stream()
                            .flatMap(group -> group.target().stream())
                            .distinct()
                            .count());
        }
    }

    @Test
    void splitsKeepTheirEncoding() throws IOException {
        Map<String, PlacementCommand> commands =
                Map.of("plan-split.hex", ORDER, "reports-split.hex", reports(forked(0), failed(1)));
        for (Map.Entry<String, PlacementCommand> each : commands.entrySet()) {
            byte[] sample = GoldenFile.read("placement", each.getKey());
            assertArrayEquals(sample, PlacementCodec.encode(each.getValue()));
            assertEquals(each.getValue(), PlacementCodec.decodeCommand(sample));
        }
        byte[] snapshot = GoldenFile.read("placement", "snapshot-split.hex");
        assertArrayEquals(snapshot, PlacementCodec.encode(ONE_FORK));
        assertEquals(ONE_FORK, PlacementCodec.decodePlacement(snapshot));
        assertEquals(SPLIT, PlacementCodec.decodePlacement(PlacementCodec.encode(SPLIT)));
    }
}
