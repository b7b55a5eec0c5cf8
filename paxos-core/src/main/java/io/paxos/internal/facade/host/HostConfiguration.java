// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.StateMachine;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.host.HostSettings;
import io.paxos.internal.host.agent.AgentSettings;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.relay.RelaySettings;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The checked settings of a {@code HostBuilder}.
 *
 * @param commandBytesMax the limit of a command, with the settings that {@code eachReplica} gives to group 0
 * @param relayExecutor completes the relay's futures. They never run inline, because all groups would wait
 * @param commitClocks creates the clock of a start
 */
public record HostConfiguration<M extends StateMachine>(
        IntFunction<M> stateMachines,
        ClusterId cluster,
        NodeId node,
        Path directory,
        Transport transport,
        PlacementSettings settings,
        boolean mayFormat,
        boolean join,
        OptionalInt meteredGroupsMax,
        long stateBytesMax,
        @Nullable ToLongFunction<? super M> stateBytes,
        int leaderTaskCount,
        List<NodeId> localReaders,
        int commandBytesMax,
        Duration submitTimeout,
        @Nullable Executor relayExecutor,
        Supplier<CommitClock> commitClocks,
        HostSettings coreSettings,
        Nodes nodes) {

    /** Creates the builders of the host's nodes. They still lack their transport and state machine. */
    public interface Nodes {
        /** The result formats no directory unless the host has never belonged to a cluster. */
        CheckedConfiguration placement(boolean isNewHost, Transport link, StateMachine machine);

        /** The result also lacks its directory. */
        CheckedConfiguration replica(
                HostPorts.ReplicaStart start, Path files, Transport link, @Nullable StateMachine machine);
    }

    public AgentSettings agentSettings() {
        return coreSettings.agent();
    }

    public RelaySettings relaySettings() {
        return coreSettings.relay();
    }

    public long backlogBytesMax() {
        return coreSettings.backlogBytesMax();
    }
}
