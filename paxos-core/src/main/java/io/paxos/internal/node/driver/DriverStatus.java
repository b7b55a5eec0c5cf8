// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.node.driver.member.ClusterView;
import io.paxos.internal.node.driver.read.LoadTracker;
import io.paxos.internal.node.driver.read.LogStatus;
import io.paxos.internal.node.driver.state.ComparisonStatus;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.driver.state.SnapshotStatus;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.MemberId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of a driver and its replica at one moment.
 *
 * @param replica the core's status
 * @param self this member
 * @param boot how often this node has started on its data directory
 * @param applied the last applied slot
 * @param service whether the node can serve. The runtime adds its stops and stalls
 * @param oldestUnforcedMillis age of the oldest unforced write, or 0
 * @param disk the disk's health
 * @param submittedCommands locally submitted commands that are neither applied nor discarded
 * @param submittedBytes their total size
 * @param refusedBy the last member that refused this one as not part of its cluster, or null
 * @param floor the slot up to which snapshots replace the log
 * @param snapshots the snapshot status
 * @param divergence the currently reported difference from another member, or null
 * @param comparison the findings of the comparison by the clock
 * @param heartbeatGapMillis longest time between two heartbeats of the leader within the last ten seconds
 * @param heartbeatsLate heartbeats since startup that were more than one interval late
 * @param dropped unmodifiable counts of dropped frames, by reason
 * @param cluster what this node knows about the members
 * @param loading whether reads that ask no leader still wait; see {@link LoadTracker}
 * @param divergences comparisons since startup in which a majority of the voters had another hash
 * @param fencingToken see {@link Driver#fencingToken}
 * @param log the readable log and its holds
 */
public record DriverStatus(
        ReplicaStatus replica,
        MemberId self,
        long boot,
        long applied,
        ServiceState service,
        long oldestUnforcedMillis,
        DiskStatus disk,
        int submittedCommands,
        long submittedBytes,
        @Nullable MemberId refusedBy,
        long floor,
        SnapshotStatus snapshots,
        @Nullable Divergence divergence,
        ComparisonStatus comparison,
        long heartbeatGapMillis,
        long heartbeatsLate,
        Map<DropReason, Long> dropped,
        ClusterView cluster,
        boolean loading,
        long divergences,
        long fencingToken,
        LogStatus log) {

    public @Nullable StateDifference stateDifference() {
        return comparison.difference();
    }

    /** Returns whether this member answers nothing from its state, because a comparison has contradicted it. */
    public boolean isWithheld() {
        return comparison.reasonToWithhold() != null;
    }

    public boolean ready() {
        return service.isReady();
    }
}
