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
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.agent.AbandonedHoldWarnings;
import io.paxos.internal.model.HoldName;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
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

    private static ReplicaHolds holds(long firstSlot, long slot, String... names) {
        SortedMap<HoldName, Long> slots = new TreeMap<>();
        Arrays.stream(names).forEach(name -> slots.put(new HoldName(name), slot));
        return ReplicaHolds.of(firstSlot, slots);
    }

    private PlacementCommand report(int host, long incarnation, ReplicaHolds holds) {
        return reports(new Report.Holds(assignment(placement, 1, host), new Incarnation(incarnation), holds));
    }

    private void hold(int host, ReplicaHolds holds) {
        placement = accepted(placement, report(host, host, holds));
    }

    private void hold(int host, String... names) {
        hold(host, holds(1, 7, names));
    }

    private GroupRecord group() {
        return placement.groups().get(1);
    }

    private List<NodeId> removableFor(int promoted) {
        return group().holds().removableVoters(n(promoted), node -> false, node -> true);
    }

    @Test
    void theLastRunningVoterWithAHoldStays() {
        hold(2, "audit");
        assertEquals(nodes(3), removableFor(4));
        assertEquals(Map.of(), group().holds().blocking(), "n3 can leave first");
        hold(3, "audit", "cdc");
        assertEquals(nodes(), removableFor(4));
        hold(2, "outbox");
        assertEquals(nodes(), removableFor(4));
        assertEquals(
                Map.of(n(2), List.of("outbox"), n(3), List.of("audit", "cdc")),
                group().holds().blocking());
    }

    @Test
    void aLearnersHoldCountsOnlyWithItsPromotion() {
        hold(2, "audit");
        hold(5, "audit");
        assertEquals(nodes(3), removableFor(4));
        assertEquals(nodes(2, 3), removableFor(5));
    }

    @Test
    void holdsThatAreSplitOverTwoLearnersAreNamed() {
        hold(2, "audit", "cdc");
        hold(3, "outbox");
        hold(4, "audit");
        hold(5, "cdc");
        assertEquals(
                Map.of(n(2), List.of("audit", "cdc"), n(3), List.of("outbox")),
                group().holds().blocking());
        hold(5, "audit", "cdc");
        assertEquals(Map.of(), group().holds().blocking());
    }

    @Test
    void aHoldFromTheStartOfALaterLogCoversNoReader() {
        hold(2, holds(1, 7, "audit"));
        hold(4, holds(342, 342, "audit"));
        assertEquals(nodes(3), removableFor(4));
        hold(4, holds(342, 343, "audit"));
        assertEquals(nodes(2, 3), removableFor(4));
        hold(4, holds(342, 342, "audit"));
        hold(2, holds(1, 342, "audit"));
        assertEquals(nodes(2, 3), removableFor(4));
        hold(2, holds(342, 7, "audit"));
        assertEquals(nodes(2, 3), removableFor(4), "n2 has lost the same entries");
    }

    @Test
    void anAdvancingReaderIsReportedOnlyIfItChangesTheCover() {
        assertFalse(group().holds().needsReport(n(2), ReplicaHolds.NONE));
        assertTrue(group().holds().needsReport(n(2), holds(1, 7, "audit")));
        hold(2, holds(1, 7, "audit"));
        hold(4, holds(342, 342, "audit"));
        assertFalse(group().holds().needsReport(n(2), holds(100, 341, "audit")));
        assertTrue(group().holds().needsReport(n(2), holds(100, 342, "audit")));
        assertTrue(group().holds().needsReport(n(4), holds(342, 343, "audit")));
        assertTrue(group().holds().needsReport(n(2), ReplicaHolds.NONE));
    }

    @Test
    void aDeadHostStaysWithItsHold() {
        hold(2, "audit");
        assertEquals(nodes(3), removableFor(4));
        assertEquals(nodes(3), removableWhileN2IsDead());
    }

    @Test
    void aDeadVoterStaysWhileItsRemovalWouldLeaveAHoldOnAMinority() {
        hold(1, "audit");
        hold(2, "audit");
        assertEquals(nodes(3), removableWhileN2IsDead());
        hold(4, "audit");
        assertEquals(nodes(2, 3), removableWhileN2IsDead(), "the successor has the hold");
        hold(4, ReplicaHolds.NONE);
        hold(1, ReplicaHolds.NONE);
        assertEquals(nodes(3), removableWhileN2IsDead(), "only the dead voter has the hold");
    }

    private List<NodeId> removableWhileN2IsDead() {
        return group().holds().removableVoters(n(4), n(2)::equals, nodes(1, 3)::contains);
    }

    @Test
    void aMoveKeepsAHoldOnAMajority() {
        List.of(1, 2, 3).forEach(host -> hold(host, "audit"));
        assertEquals(
                nodes(),
                group().holds().removableVoters(n(4), n(1)::equals, nodes(2, 3)::contains),
                "a dead voter is no copy");
        assertEquals(nodes(2, 3), removableFor(4));
        settle(2, nodes(1, 3, 4), nodes(5));
        assertEquals(nodes(), removableFor(5));
        assertEquals(Map.of(n(3), List.of("audit")), group().holds().blocking());
        hold(4, "audit");
        assertEquals(nodes(3), removableFor(5));
    }

    @Test
    void aReaderThatMovesBackIsReported() {
        hold(2, holds(1, 400, "audit"));
        hold(4, holds(342, 400, "audit"));
        assertTrue(group().holds().needsReport(n(2), holds(1, 7, "audit")));
        assertTrue(group().holds().needsReport(n(4), holds(342, 342, "audit")));
    }

    @Test
    void aHoldWhoseEntriesAreLostDelaysNoMoveAndIsAbandoned() {
        hold(2, "audit");
        assertTrue(group().holds().needsReport(n(2), holds(8, 7, "audit")));
        hold(2, holds(7, 7, "audit"));
        assertEquals(nodes(3), removableFor(4));
        hold(2, new ReplicaHolds(8, numbered(0, 40).slots()));
        assertEquals(nodes(3), removableFor(4), "the summary may include intact holds");
        hold(2, holds(8, 7, "audit"));
        assertEquals(nodes(2, 3), removableFor(4));
        settle(2, nodes(1, 3, 4), nodes(5));
        assertEquals(Map.of(n(2), List.of("audit")), group().log().abandonedHolds());
    }

    @Test
    void aSecondLossOnOneHostIsAddedToTheFirst() {
        hold(2, "audit");
        placement = accepted(placement, reports(formatted(placement, 1, 2, 22)));
        placement = accepted(placement, report(2, 22, holds(1, 7, "cdc")));
        settle(2, nodes(1, 3, 4), nodes(5));
        assertEquals(Map.of(n(2), List.of("audit", "cdc")), group().log().abandonedHolds());
    }

    @Test
    void onlyANewDirectoryClearsTheHolds() {
        hold(2, "audit");
        placement = accepted(placement, reports(formatted(placement, 1, 2, 2)));
        assertEquals(holds(1, 7, "audit"), placement.replicaOf(1, n(2)).holds());
        placement = accepted(placement, reports(formatted(placement, 1, 2, 22)));
        assertEquals(ReplicaHolds.NONE, placement.replicaOf(1, n(2)).holds());
        assertEquals(
                placement.revision(),
                placement.after(report(2, 2, holds(1, 7, "audit"))).revision());
    }

    @Test
    void oneEntryStandsForAllHoldsBeyondTheLimit() {
        assertEquals(ReplicaHolds.NAMES_MAX + 1, numbered(0, 1_024).slots().size());
        assertEquals(List.of(), numbered(0, 40).notCoveredBy(numbered(0, 40)));
        assertEquals(1, numbered(0, 40).notCoveredBy(numbered(0, 39)).size());
        assertThrows(IllegalArgumentException.class, () -> new ReplicaHolds(1, new TreeMap<>(Map.of("a\nb", 1L))));
    }

    private static ReplicaHolds numbered(int from, int to) {
        return holds(
                1, 7, IntStream.range(from, to).mapToObj(i -> "h" + (1_000 + i)).toArray(String[]::new));
    }

    @Test
    void aHoldThatAllLearnersCoverIsNotNamed() {
        hold(2, "audit", "cdc");
        hold(3, "outbox");
        hold(4, "audit");
        hold(5, "audit");
        assertEquals(
                Map.of(n(2), List.of("cdc"), n(3), List.of("outbox")),
                group().holds().blocking());
    }

    private void settle(long version, List<NodeId> voters, List<NodeId> learners) {
        placement = accepted(placement, reports(settled(placement, 1, membership(version, voters, learners))));
    }

    @Test
    void holdsThatLeaveWithTheirLastVoterAreRecordedUntilTheNextMove() {
        hold(2, "audit", "cdc", "outbox");
        hold(1, "cdc");
        hold(4, "outbox");
        settle(2, nodes(1, 3, 4), nodes(5));
        settle(3, nodes(1, 4, 5), nodes());
        placement = plan(placement, planner -> planner.pinGroup(1, nodes(5, 4, 1)));
        assertEquals(Map.of(n(2), List.of("audit")), group().log().abandonedHolds());

        placement = plan(placement, planner -> planner.pinGroup(1, nodes(1, 2, 4)));
        assertEquals(Map.of(), group().log().abandonedHolds());
    }

    @Test
    void onlyVotersKeepOrAbandonAHold() {
        hold(2, "audit");
        hold(5, "audit", "cdc");
        settle(2, nodes(1, 3, 4), nodes(5));
        assertEquals(Map.of(n(2), List.of("audit")), group().log().abandonedHolds());
    }

    @Test
    void aNewTargetDuringAMoveKeepsTheAbandonedHolds() {
        hold(2, "audit");
        settle(2, nodes(1, 3, 4), nodes(5));
        placement = plan(placement, planner -> planner.pinGroup(1, nodes(1, 3, 4)));
        assertEquals(Map.of(n(2), List.of("audit")), group().log().abandonedHolds());
    }

    @Test
    void theOnlyHolderTrimsItsLogWithoutAReport() {
        hold(2, holds(1, 7, "audit"));
        assertFalse(group().holds().needsReport(n(2), holds(342, 342, "audit")));
    }

    @Test
    void theEntryForFurtherHoldsHasTheirLowestSlot() {
        SortedMap<HoldName, Long> slots = new TreeMap<>();
        for (long slot = 100; slot < 140; slot++) {
            slots.put(new HoldName("h" + slot), slot);
        }
        SortedMap<String, Long> reported = ReplicaHolds.of(1, slots).slots();
        assertEquals(100L + ReplicaHolds.NAMES_MAX, reported.get(reported.firstKey()));
    }

    @Test
    void holdsOfALostDirectoryCauseOneWarning() {
        AbandonedHoldWarnings warnings = new AbandonedHoldWarnings();
        hold(2, "audit");
        assertEquals(List.of(), warnings.poll(placement));
        placement = accepted(placement, reports(formatted(placement, 1, 2, 22)));
        assertEquals(
                List.of("group 1 has abandoned the holds [audit] of n2; no other voter keeps their entries,"
                        + " so check their readers"),
                warnings.poll(placement));
        hold(1, "cdc");
        assertEquals(List.of(), warnings.poll(placement));
    }
}
