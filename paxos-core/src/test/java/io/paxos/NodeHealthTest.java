// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.HealthReport;
import io.paxos.internal.facade.NodeReports;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.facade.node.HealthReasons;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.member.ClusterView;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.node.driver.read.LogStatus;
import io.paxos.internal.node.driver.state.ComparisonStatus;
import io.paxos.internal.node.driver.state.SnapshotStatus;
import io.paxos.internal.node.runtime.report.StallReport;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeHealthTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(7));
    private static final Ballot OTHERS = new Ballot(3, new MemberId(new NodeId(2), new Incarnation(8)));

    private static final SnapshotStatus NO_SNAPSHOTS =
            new SnapshotStatus(0, 0, false, SnapshotId.NONE, NodeId.NONE, 0, 0, 0, 0, 0);

    private static NodeStatus follower(boolean ready, DiskStatus disk) {
        return follower(ready, disk, 9, 0, NO_SNAPSHOTS);
    }

    /** Returns the status of a follower that has applied slot 9. */
    private static NodeStatus follower(
            boolean ready, DiskStatus disk, long knownChosen, long floor, SnapshotStatus snapshots) {
        ReplicaStatus replica = new ReplicaStatus(
                ReplicaStatus.Role.FOLLOWER,
                new FoundingId(1, 1),
                List.of(),
                OTHERS,
                OTHERS,
                knownChosen,
                knownChosen,
                0,
                0,
                0,
                0,
                knownChosen,
                List.of());
        ServiceState service =
                ready ? ServiceState.SERVING : disk.mayVote() ? ServiceState.FETCHING_STATE : ServiceState.DISK_FULL;
        DriverStatus driver = new DriverStatus(
                replica,
                SELF,
                1,
                9,
                service,
                812,
                disk,
                0,
                0,
                null,
                floor,
                snapshots,
                null,
                ComparisonStatus.NONE,
                0,
                0,
                Map.of(),
                new ClusterView(null, null, List.of(), null, List.of(), List.of(), null, null),
                false,
                0,
                0,
                new LogStatus(
                        floor + 1, LogIndex.startingAfter(0, 0), new TreeMap<>(), 0, false, 1_000, LogAccount.NONE));
        return new DetailedStatus(
                new NodeReports(driver, service, List.of(), List.of(), StallReport.NONE, 0, Set.of()));
    }

    private static NodeHealth healthOf(NodeStatus status) {
        return new HealthReport(true, status.isReady(), HealthReasons.of(DetailedStatus.of(status), "member"));
    }

    @Test
    void missingStateIsReportedWithTheSnapshotProgress() {
        SnapshotStatus fetching =
                new SnapshotStatus(0, 0, false, new SnapshotId(40, 900, 7), new NodeId(2), 300, 1_000, 0, 0, 0);
        NodeStatus status = follower(false, DiskStatus.HEALTHY, 40, 40, fetching);
        assertEquals(
                List.of("the local log begins after slot 40, and the state machine is at slot 9: 300 of 900 bytes of a"
                        + " snapshot came from n2"),
                healthOf(status).reasons());
    }

    @Test
    void healthyNodeReportsNoReason() {
        assertEquals("live, ready", healthOf(follower(true, DiskStatus.HEALTHY)).toString());
    }

    @Test
    void aSlowDiskIsAReasonAlthoughTheNodeIsReady() {
        DetailedStatus slow = DetailedStatus.of(
                follower(true, new DiskStatus(false, true, List.of("disk slow: oldest write 812 ms"))));
        assertEquals(
                "live, ready: disk slow: oldest write 812 ms", healthOf(slow).toString());
        assertFalse(slow.isFitToLead());
        assertTrue(slow.mayVote());
        assertTrue(slow.toString().contains("disk slow: oldest write 812 ms"), slow::toString);
    }

    @Test
    void aFullDiskIsTheReasonForNotBeingReady() {
        DiskStatus full = new DiskStatus(false, false, List.of("disk full: data/n1 has 12 of 67108864 bytes"));
        assertEquals(
                "live, not ready: disk full: data/n1 has 12 of 67108864 bytes",
                healthOf(follower(false, full)).toString());
        assertFalse(DetailedStatus.of(follower(false, full)).mayVote());
    }
}
