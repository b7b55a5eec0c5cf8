// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.ReplicaHolds;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.HoldName;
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
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Creates the status of a ready replica whose log begins at slot 5, with the hold "audit" at slot 7. */
final class HolderStatuses {
    static final ReplicaHolds HOLDS = new ReplicaHolds(5, new TreeMap<>(Map.of("audit", 7L)));

    private HolderStatuses() {}

    static DriverStatus of(MemberId self, boolean isLoading) {
        return of(self, isLoading, 9);
    }

    /** @param applied at most 9, which is the last chosen slot */
    static DriverStatus of(MemberId self, boolean isLoading, long applied) {
        return of(self, isLoading, applied, true);
    }

    static DriverStatus unready(MemberId self) {
        return of(self, true, 0, false);
    }

    private static DriverStatus of(MemberId self, boolean isLoading, long applied, boolean isReady) {
        Ballot ballot = new Ballot(1, self);
        var replica = new ReplicaStatus(
                ReplicaStatus.Role.LEADING,
                new FoundingId(1, 1),
                List.of(),
                ballot,
                ballot,
                9,
                9,
                0,
                0,
                0,
                0,
                9,
                List.of());
        var snapshots = new SnapshotStatus(0, 0, false, SnapshotId.NONE, NodeId.NONE, 0, 0, 0, 0, 0);
        var log = new LogStatus(
                5,
                LogIndex.startingAfter(0, 0),
                new TreeMap<>(Map.of(new HoldName("audit"), 7L)),
                0,
                false,
                1_000,
                LogAccount.NONE);
        return new DriverStatus(
                replica,
                self,
                1,
                applied,
                isReady ? ServiceState.SERVING : ServiceState.CATCHING_UP,
                0,
                DiskStatus.HEALTHY,
                0,
                0,
                null,
                4,
                snapshots,
                null,
                ComparisonStatus.NONE,
                0,
                0,
                Map.of(),
                new ClusterView(null, null, List.of(), null, List.of(), List.of(), null, null),
                isLoading,
                0,
                1,
                log);
    }
}
