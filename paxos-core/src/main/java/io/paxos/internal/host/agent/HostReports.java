// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.GroupRecord.Phase;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.placement.ReplicaHolds;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.host.placement.Report;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Collects the facts that one placement lacks about this host. A lost report is simply collected again. */
final class HostReports {
    /** Maximum number of reports in one command. */
    private static final int REPORTS_MAX = 512;

    /** Maximum number of reports about holds in one command. Each can exceed 1 KiB. */
    private static final int HOLD_REPORTS_MAX = 32;

    private final Placement placement;
    private final NodeId self;
    private final RandomGenerator random;
    private final List<Report> reports = new ArrayList<>();
    private boolean holdsAllVotes = true;
    private int holdReports;
    private int postponedReports;

    HostReports(Placement placement, NodeId self, RandomGenerator random) {
        this.placement = placement;
        this.self = self;
        this.random = random;
    }

    void addReplica(LocalReplica local) {
        GroupRecord group = placement.groups().get(local.group);
        ReplicaRecord replica = placement.replicaOf(local.group, self);
        if (group == null || replica == null) {
            return;
        }
        var assignment = new Report.Assignment(group.number(), self, replica.assignment());
        ReplicaDirectory directory = local.directory();
        boolean isCurrent = directory != null && directory.isListedIn(group, self);
        InspectedJournal.Owner owner = directory != null && isCurrent ? directory.owner() : null;
        if (group.phase() == Phase.STOPPED) {
            if (local.isAbsent()) {
                reports.add(new Report.Kept(assignment));
            }
        } else if (group.phase() == Phase.RESTORING) {
            if (owner != null && owner.founding() != null) {
                reports.add(new Report.Restored(assignment, owner.founding()));
            }
        } else if (owner != null && !owner.member().incarnation().equals(replica.incarnation())) {
            holdsAllVotes = false;
            var foundingId = new FoundingId(random.nextLong(1, Long.MAX_VALUE), random.nextLong());
            reports.add(new Report.Formatted(assignment, owner.member().incarnation(), foundingId));
        } else {
            HostRecord host = placement.hosts().get(self);
            holdsAllVotes &=
                    isCurrent && !group.hasLostVote(self) && host != null && local.isCheckedAfter(host.replaceOrder());
            holdsAllVotes &= group.phase() != Phase.RUNNING || !local.condition.needsProof();
            addHolds(group, assignment, replica, local.node());
        }
    }

    private void addHolds(
            GroupRecord group, Report.Assignment assignment, ReplicaRecord replica, @Nullable HostedNode node) {
        if (node == null) {
            return;
        }
        DriverStatus status = node.status();
        long firstIntactSlot = Math.max(status.log().firstSlot(), node.lastDamagedSlot() + 1);
        ReplicaHolds holds = ReplicaHolds.of(firstIntactSlot, status.log().holds());
        // A new replica may still install a snapshot while it loads, so its holds cover no reader yet.
        if (group.holds().needsReport(self, holds)
                && !status.loading()
                && status.self().incarnation().equals(replica.incarnation())) {
            if (holdReports++ < HOLD_REPORTS_MAX) {
                reports.add(new Report.Holds(assignment, replica.incarnation(), holds));
            } else {
                postponedReports++;
            }
        }
    }

    void add(@Nullable Report report) {
        if (report != null) {
            reports.add(report);
        }
    }

    /** Adds what the leader of a running group knows. */
    void addLeader(GroupRecord group, LeaderView leader) {
        GroupRecord.Log log = Objects.requireNonNull(group.log());
        MembershipHistory history = leader.history();
        // The leaving replica is deleted after this report, but the skip of an earlier command may need its notice.
        boolean isApplied = leader.status().applied() >= history.lastChangeSlot();
        if (history.isComplete() && history.current().version() > log.settled().version() && isApplied) {
            reports.add(new Report.Settled(group.number(), log.founding().id(), history.current()));
        }
        Ballot ballot = leader.status().replica().leader();
        if (log.isLaterLeader(ballot)) {
            reports.add(new Report.Leads(group.number(), log.founding().id(), ballot));
        }
    }

    /** Returns how many facts the placement lacks, including those that must wait for a later command. */
    int count() {
        return reports.size() + postponedReports;
    }

    /** Adds the facts about the host itself. While it is being replaced, first add all of its replicas. */
    void addHost(
            DriverStatus placementNode,
            SortedMap<String, String> addresses,
            UsageMeter usage,
            FailedReplicas failures) {
        HostRecord host = placement.hosts().get(self);
        MembersView members = placementNode.cluster().members();
        if (host == null || members == null) {
            return;
        }
        boolean lacksVote = members.history().voterNodes().contains(self)
                && !members.history().current().isVoter(placementNode.self());
        if (host.isBeingReplaced() && holdsAllVotes && !lacksVote) {
            reports.add(new Report.Replaced(self, host.replaceOrder()));
        }
        SortedMap<String, String> services =
                HostRecord.servicesOf(addresses.isEmpty() ? host.addresses() : addresses, usage.wantedIn(host));
        failures.addTo(services);
        if (!host.services().equals(services)) {
            reports.add(new Report.Advertised(self, services));
        }
    }

    /** Returns the command, or null if the placement lacks nothing. */
    @Nullable
    PlacementCommand toCommand() {
        return reports.isEmpty()
                ? null
                : new PlacementCommand.Reports(reports.subList(0, Math.min(reports.size(), REPORTS_MAX)));
    }
}
