// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.Application;
import io.paxos.driver.DriverOptions;
import io.paxos.journal.Journal;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingPlan;
import io.paxos.snapshot.SnapshotStore;
import io.paxos.transport.Transport;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The components and settings of a node's runtime.
 *
 * @param cluster the cluster's name
 * @param plan the members and quorums that are configured for the cluster's first start
 * @param journal an open journal, which the runtime closes
 * @param snapshots an open snapshot store
 * @param transport a transport that the runtime starts and closes
 * @param application the state machine
 * @param options the driver's configuration
 * @param submittedCommandsMax maximum number of submitted commands in flight
 * @param submittedBytesMax maximum total size of these commands
 * @param readsMax maximum number of pending reads
 * @param snapshotWritePercentMax maximum share of time spent writing a snapshot
 * @param inboxBytesMax maximum size of the received frames that wait to be processed; further frames are dropped
 * @param completionExecutor completes the futures of commands; null selects a thread of the library
 * @param listener receives the node's events
 * @param joining whether the node joins a running cluster, in which case {@code plan} only names the nodes to contact
 * @param diskFreeBytes measures the usable space of the data directory
 */
public record NodeComponents(
        ClusterId cluster,
        FoundingPlan plan,
        Journal journal,
        SnapshotStore snapshots,
        Transport transport,
        Application application,
        DriverOptions options,
        int submittedCommandsMax,
        long submittedBytesMax,
        int readsMax,
        int snapshotWritePercentMax,
        long inboxBytesMax,
        @Nullable Executor completionExecutor,
        RuntimeListener listener,
        boolean joining,
        Supplier<OptionalLong> diskFreeBytes) {

    /** Creates the components for one of the cluster's initial members. The free disk space is reported as unknown. */
    public NodeComponents(
            ClusterId cluster,
            FoundingPlan plan,
            Journal journal,
            SnapshotStore snapshots,
            Transport transport,
            Application application,
            DriverOptions options,
            int submittedCommandsMax,
            long submittedBytesMax,
            int readsMax,
            int snapshotWritePercentMax,
            long inboxBytesMax,
            @Nullable Executor completionExecutor,
            RuntimeListener listener) {
        this(
                cluster,
                plan,
                journal,
                snapshots,
                transport,
                application,
                options,
                submittedCommandsMax,
                submittedBytesMax,
                readsMax,
                snapshotWritePercentMax,
                inboxBytesMax,
                completionExecutor,
                listener,
                false,
                OptionalLong::empty);
    }
}
