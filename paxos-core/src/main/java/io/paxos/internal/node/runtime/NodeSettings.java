// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.protocol.StartMode;
import io.paxos.model.ClusterId;

/**
 * The settings of a node's runtime. They hold no resource, so several nodes can share them.
 *
 * @param cluster the cluster's name
 * @param plan the members and quorums that are configured for the cluster's first start
 * @param startMode how a new directory becomes part of a cluster
 * @param options the driver's configuration
 * @param submittedCommandsMax maximum number of submitted commands in flight
 * @param submittedBytesMax maximum total size of these commands
 * @param readsMax maximum number of pending reads
 * @param snapshotWritePercentMax maximum share of time spent writing a snapshot
 * @param inboxBytesMax maximum size of the received frames that wait to be processed; further frames are dropped
 */
public record NodeSettings(
        ClusterId cluster,
        FoundingPlan plan,
        StartMode startMode,
        DriverOptions options,
        int submittedCommandsMax,
        long submittedBytesMax,
        int readsMax,
        int snapshotWritePercentMax,
        long inboxBytesMax) {

    /** Whether the node never founds a cluster, so that {@code plan} only names the nodes to contact. */
    public boolean joining() {
        return !startMode.mayFound();
    }
}
