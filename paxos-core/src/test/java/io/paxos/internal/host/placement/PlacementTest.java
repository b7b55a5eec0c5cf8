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
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementTest {
    /** Group 1 runs on n1, n2 and n3. n4 is free. */
    private final Placement running = founded(planned(4, 0, 1, 3));

    private final Placement moving = plan(running, planner -> planner.pinGroup(1, nodes(1, 2, 4)));

    private static GroupRecord group(Placement placement) {
        return placement.groups().get(1);
    }

    private static List<NodeId> replicas(Placement placement) {
        return List.copyOf(group(placement).replicas().keySet());
    }

    @Test
    void aReportOfUsageShowsThatItsHostKnowsVersion2OfTheExchange() {
        Placement first = Placements.withUsage(planned(2, 0, 1, 1), 1, HostUsage.UNKNOWN);

        assertEquals(
                List.of(true, false),
                first.hosts().values().stream().map(HostRecord::knowsExchange2).toList());
    }

    @Test
    void theLastReportFoundsAGroupAndNoLaterOneDoes() {
        Placement first = planned(3, 0, 1, 3);
        Placement two = accepted(first, reports(formatted(first, 1, 1, 1), formatted(first, 1, 2, 2)));
        assertNull(group(two).log());
        assertEquals(nodes(3), group(two).unreportedHosts());

        Placement all = accepted(two, reports(formatted(first, 1, 3, 3)));
        Founding founding = new Founding(new FoundingId(1, 3), membership(1, nodes(1, 2, 3), nodes()));
        assertEquals(founding, group(all).log().founding());

        Placement wiped = accepted(all, reports(formatted(first, 1, 3, 33)));
        assertEquals(founding, group(wiped).log().founding());
        assertTrue(group(wiped).hasLostVote(n(3)));
        assertFalse(group(wiped).hasLostVote(n(2)));
    }

    @Test
    void aNewGroupGetsAnotherHostWhenOneIsDrained() {
        Placement first = planned(4, 0, 1, 3);
        Placement drained = plan(first, planner -> planner.drainHost(n(3), false));
        assertEquals(nodes(1, 2, 4), replicas(drained));
        assertEquals(nodes(1, 2, 4), List.copyOf(drained.hosts().keySet()));
        assertSame(drained, drained.after(reports(formatted(first, 1, 3, 3))));
    }

    @Test
    void aCancelledMoveKeepsTheReplicaUntilAVersionWithoutItIsSettled() {
        Placement cancelled = plan(moving, planner -> planner.pinGroup(1, nodes(1, 2, 3)));
        assertEquals(nodes(1, 2, 3, 4), replicas(cancelled));
        assertSame(cancelled, cancelled.after(reports(settled(running, 1, membership(1, nodes(1, 2, 3), nodes())))));

        Placement learner = accepted(cancelled, reports(settled(running, 1, membership(2, nodes(1, 2, 3), nodes(4)))));
        assertEquals(nodes(1, 2, 3, 4), replicas(learner));
        Placement removed = accepted(learner, reports(settled(running, 1, membership(3, nodes(1, 2, 3), nodes()))));
        assertEquals(nodes(1, 2, 3), replicas(removed));
        assertTrue(group(removed).isAtTarget());
    }

    @Test
    void aRemovedVoterThatIsATargetAgainGetsANewAssignment() {
        Placement cancelled = plan(moving, planner -> planner.pinGroup(1, nodes(1, 2, 3)));
        Placement overtaken = accepted(cancelled, reports(settled(running, 1, membership(3, nodes(1, 2, 4), nodes()))));
        assertEquals(new ReplicaRecord(overtaken.revision(), Incarnation.NONE), overtaken.replicaOf(1, n(3)));
        assertSame(overtaken, overtaken.after(reports(formatted(running, 1, 3, 3))));
    }

    @Test
    void reportsOfAnotherFoundingOrAnOlderBallotAreIgnored() {
        FoundingId founding = group(running).log().founding().id();
        MemberId leader = new MemberId(n(2), new Incarnation(2));
        Placement led = accepted(running, reports(new Report.Leads(1, founding, new Ballot(5, leader))));
        FoundingId other = new FoundingId(9, 9);
        assertSame(
                led,
                led.after(reports(
                        new Report.Leads(1, founding, new Ballot(4, leader)),
                        new Report.Leads(1, other, new Ballot(6, leader)),
                        new Report.Settled(1, other, membership(2, nodes(4), nodes())))));
    }

    @Test
    void aNewVoterWithALowerBallotReplacesARemovedLeader() {
        Placement first = founded(planned(2, 0, 1, 1));
        FoundingId founding = group(first).log().founding().id();
        Report ofOldVoter = new Report.Leads(1, founding, new Ballot(6, new MemberId(n(1), new Incarnation(1))));
        Ballot lower = new Ballot(1, new MemberId(n(2), new Incarnation(2)));
        Placement pinned = plan(accepted(first, reports(ofOldVoter)), planner -> planner.pinGroup(1, nodes(2)));
        Placement moved = accepted(pinned, reports(settled(first, 1, membership(3, nodes(2), nodes()))));

        Placement led = accepted(moved, reports(new Report.Leads(1, founding, lower)));

        assertEquals(lower, group(led).log().leader());
        assertSame(led, led.after(reports(ofOldVoter)));
    }

    @Test
    void anOvertakenOrInvalidPlanChangesNothing() {
        assertSame(moving, moving.after(new PlacementPlanner(running).pinGroup(1, nodes(4, 3, 2))));
        for (Plan.GroupEdit edit : List.of(
                new Plan.GroupEdit(1, Plan.Kind.PIN, nodes(1, 2, 9)),
                new Plan.GroupEdit(1, Plan.Kind.PIN, nodes(1, 1, 2)),
                new Plan.GroupEdit(1, Plan.Kind.PIN, nodes(1, 2)),
                new Plan.GroupEdit(1, Plan.Kind.DELETE, nodes()),
                new Plan.GroupEdit(1, Plan.Kind.RESTORE, nodes(1)),
                new Plan.GroupEdit(2, Plan.Kind.STOP, nodes()))) {
            assertSame(
                    running,
                    running.after(new Plan(1, null, List.of(), List.of(), List.of(edit), false)),
                    edit::toString);
        }
        assertSame(running, running.after(new Plan(1, running.settings(), List.of(), List.of(), List.of(), false)));
    }

    @Test
    void aRestoreWaitsForEveryHostThatIsNotAbandoned() {
        Placement stopped = plan(running, planner -> planner.stopGroup(1));
        Placement kept = accepted(
                stopped,
                reports(new Report.Kept(assignment(running, 1, 1)), new Report.Kept(assignment(running, 1, 2))));
        Placement drained = plan(kept, planner -> planner.drainHost(n(3), false));
        assertThrows(IllegalArgumentException.class, () -> new PlacementPlanner(drained).restoreGroup(1, n(1)));

        Placement abandoned = plan(drained, planner -> planner.drainHost(n(3), true));
        Placement restoring = plan(abandoned, planner -> planner.restoreGroup(1, n(1)));
        Founding founding = new Founding(new FoundingId(7, 7), membership(1, nodes(1), nodes()));
        assertSame(restoring, restoring.after(reports(new Report.Restored(assignment(running, 1, 1), founding))));
        assertSame(restoring, restoring.after(reports(new Report.Kept(assignment(restoring, 1, 1)))));

        Report restored = new Report.Restored(assignment(restoring, 1, 1), founding);
        Placement done = accepted(restoring, reports(restored));
        assertEquals(founding, group(done).log().founding());
        assertEquals(nodes(1, 2, 4), replicas(done));
        assertSame(done, done.after(reports(restored)));
    }

    @Test
    void onlyTheCurrentOrderEndsAReplacement() {
        Placement first = plan(running, planner -> planner.replaceHost(n(3)));
        Placement second = plan(first, planner -> planner.replaceHost(n(3)));
        assertSame(second, second.after(reports(new Report.Replaced(n(3), first.revision()))));
        assertFalse(accepted(second, reports(new Report.Replaced(n(3), second.revision())))
                .isBeingReplaced(n(3)));
    }
}
