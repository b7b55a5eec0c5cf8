// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.assignment;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.placement.Report;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** In these tests, n1 runs the only replica of each group, and the placement knows none of its holds. */
class HostReportsTest {
    private static final MemberId SELF = new MemberId(n(1), new Incarnation(1));
    private static final ClusterId CLUSTER = new ClusterId("orders");

    private final Placement placement = founded(planned(1, 0, 33, 1));
    private final SplittableRandom random = new SplittableRandom(1);
    private final HostReports collected = new HostReports(placement, n(1), random);

    @Test
    void reportContainsTheFirstSlotAndTheHolds() {
        addReplica(1, HolderStatuses.of(SELF, false));
        assertEquals(
                reports(new Report.Holds(assignment(placement, 1, 1), SELF.incarnation(), HolderStatuses.HOLDS)),
                collected.toCommand());
    }

    @Test
    void loadingReplicaReportsNoHolds() {
        addReplica(1, HolderStatuses.of(SELF, true));
        assertNull(collected.toCommand());
    }

    @Test
    void nodeOfAnotherDirectoryReportsNoHolds() {
        addReplica(1, HolderStatuses.of(new MemberId(n(1), new Incarnation(2)), false));
        assertNull(collected.toCommand());
    }

    @Test
    void commandContainsTheHoldsOfAtMost32Groups() {
        placement.groups().keySet().forEach(group -> addReplica(group, HolderStatuses.of(SELF, false)));
        assertEquals(
                32, ((PlacementCommand.Reports) collected.toCommand()).reports().size());
    }

    @Test
    void newOnlyVoterReportsALowerBallotThanTheRemovedLeader() {
        GroupRecord old = placement.groups().get(1);
        Founding founding = old.log().founding();
        Ballot removed = new Ballot(6, new MemberId(n(2), new Incarnation(2)));
        var log = new GroupRecord.Log(founding, founding.membership(), removed, new TreeMap<>());
        collected.addLeader(
                new GroupRecord(
                        1, old.hashSlots(), old.phase(), old.target(), false, log, old.replicas(), Lineage.NONE),
                LeaderViews.of(founding.membership(), List.of(), List.of()));
        assertEquals(reports(new Report.Leads(1, founding.id(), new Ballot(1, SELF))), collected.toCommand());
    }

    @Test
    void aChangeIsSettledOnlyAfterTheLeaderHasAppliedIt() {
        assertFalse(reportsChangeOfSlot9(8));
        assertTrue(reportsChangeOfSlot9(9));
    }

    private boolean reportsChangeOfSlot9(long applied) {
        GroupRecord group = placement.groups().get(1);
        Membership old = group.log().settled();
        var next = new Membership(old.version() + 1, old.voters(), List.of(n(2)), old.quorums(), old.alpha());
        var history = new MembershipHistory(1, 9, next, 10, null);
        collected.addLeader(
                group, LeaderViews.of(HolderStatuses.of(SELF, false, applied), history, List.of(), List.of()));
        return collected.toCommand() instanceof PlacementCommand.Reports all
                && all.reports().stream().anyMatch(Report.Settled.class::isInstance);
    }

    private void addReplica(int group, DriverStatus status) {
        Founding founding = placement.groups().get(group).log().founding();
        var owner = new InspectedJournal.Owner(CLUSTER, SELF, 1, founding, true, false, 1, 1, null);
        var directory =
                new ReplicaDirectory(group, assignment(placement, group, 1).revision(), owner, "");
        // The start of an activated directory needs no files.
        var work = new ReplicaWork(null, new StartingPorts(new FixedStatusNode(status)));
        var replica = new LocalReplica(
                group,
                n(1),
                directory,
                work,
                new StartQueue(HostParts.newBudget(), new RecentStarts(CapacitySource.UNLIMITED, 100, 0)),
                100);
        replica.advance(placement, 0, true, true, random);
        replica.collect(0);
        collected.addReplica(replica);
    }

    /** Starts the node on the calling thread. */
    private record StartingPorts(HostedNode node) implements PlainHostPorts {
        @Override
        public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
            return CompletableFuture.completedFuture(work.get());
        }

        @Override
        public HostedNode start(HostPorts.ReplicaStart start) {
            return node;
        }

        @Override
        public void onProblem(int group, String problem) {
            throw new AssertionError(problem);
        }

        @Override
        public Placement placement() {
            throw new UnsupportedOperationException();
        }

        @Override
        public HostedNode placementNode() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> submit(PlacementCommand command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isReachable(NodeId host) {
            return true;
        }
    }
}
