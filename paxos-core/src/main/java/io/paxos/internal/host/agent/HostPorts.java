// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.link.TickGate;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the {@link HostAgent} needs from its host. Only a start and a close may block. */
public interface HostPorts {

    /**
     * How to start a replica. It always starts as a joining node, so it never negotiates a founding.
     *
     * @param cluster the group's own cluster name
     * @param founding the only founding whose frames the replica may receive
     * @param contacts the nodes to ask while the replica has no vote
     * @param isWitness whether the directory is that of a witness
     */
    record ReplicaStart(
            int group,
            String directory,
            ClusterId cluster,
            FoundingId founding,
            FoundingPlan contacts,
            boolean isWitness) {}

    /** The replica must not start before the host has restarted. */
    final class StartRefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public StartRefusedException(String reason) {
            super(reason);
        }
    }

    /** Returns the placement as far as this host has applied it. It never goes back within one process. */
    Placement placement();

    HostedNode placementNode();

    /** Submits a command to group 0. The future completes with any outcome. */
    CompletableFuture<?> submit(PlacementCommand command);

    boolean isReachable(NodeId host);

    CapacitySource capacity();

    /** Runs work that uses the disk on another thread. Runs the agent again afterwards. */
    <T> CompletableFuture<T> runInBackground(Supplier<T> work);

    /** Starts a replica with a new state machine. Called in the background. */
    HostedNode start(ReplicaStart start) throws IOException;

    /** Ends a replica, and waits until it has released its directory. Called in the background. */
    void close(int group, HostedNode replica);

    /** Like {@link #close}, but no peer notices. Returns false if a request has just arrived. */
    boolean tryCloseUnused(DormantTable.Row row, HostedNode replica);

    /** See {@link TickGate#idleState}. */
    TickGate.@Nullable IdleState idleStateOf(int group);

    /** Records that a replica has failed. Returns whether a restart has already failed alike. */
    boolean repeatsFailure(int group, HostedNode replica);

    /** Reports that the group gets a new directory, so verdicts about the old one end. Called in the background. */
    default void onNewDirectory(int group) {}

    /** Reports why the group's replica does not run. The empty string withdraws the report. */
    void onProblem(int group, String problem);

    /** Logs a failure whose text a problem omits, because it can hold the application's data. */
    default void onApplicationFailure(int group, Throwable failure) {}

    /**
     * Reports a directory that the placement does not list, and that the host must not delete. The empty string
     * withdraws the report. Any thread may call this method.
     */
    default void onUnlisted(String directory, String explanation) {}

    /** Reports that a failed replica is being replaced, and the new name of its files. Called in the background. */
    default void onGivenUp(int group, String kept) {}

    /** Reports that the host's role differs from the planned one. The empty string withdraws the report. */
    default void onRoleProblem(String problem) {}

    /** Reports that the host begins to write its copy of the parent's state into a child. */
    default void onFork(int child, Lineage.Origin origin) {}
}
