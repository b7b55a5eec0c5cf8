// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.relay.Relay;
import io.paxos.internal.host.relay.RelayMachine;
import io.paxos.internal.host.relay.RelayPorts;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.message.Message;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects the {@link Relay} of a host to its links, its replicas and its platform. */
record HostRelayPorts<N extends HostedNode>(
        HostCore<N> core, HostPlatform<N> platform, Transport transport, WakeWaits wakeWaits) implements RelayPorts {

    @Override
    public void execute(Runnable input) {
        platform.executeInRelay(input);
    }

    @Override
    public Placement placement() {
        return platform.placement();
    }

    @Override
    public void confirmPlacement(Consumer<Boolean> result) {
        platform.confirmPlacement(result);
    }

    @Override
    public @Nullable RelayTarget replica(int group) {
        N replica = core.requestReplica(group);
        return replica == null
                        || replica.failure() != null
                        || replica.failedCommand() != null
                        || replica.isWitness()
                        || replica.status().isWithheld()
                ? null
                : platform.relayTargetOf(replica);
    }

    @Override
    public boolean isDormant(int group) {
        return core.dormant().contains(group);
    }

    @Override
    public boolean hasDormancy() {
        return platform.placement().groups().size() >= core.dormant().settings.replicasMin();
    }

    @Override
    public void afterStart(int group, long millisMax, Runnable input) {
        wakeWaits.add(core.dormant().startOf(group), TimeUnit.MILLISECONDS.toNanos(millisMax), input);
    }

    @Override
    public RelayMachine machine(int group) {
        return platform.relayMachineOf(group);
    }

    @Override
    public boolean isReachable(NodeId host) {
        return transport.isReachable(host);
    }

    @Override
    public boolean writesExchange2() {
        return platform.writesExchange2();
    }

    @Override
    public void send(NodeId to, Message.Relayed message) {
        core.links().sendAsHost(to, message.withSeen(core.commitClock().seenMicros()));
    }

    @Override
    public void flush() {
        core.links().flush();
    }

    @Override
    public void enableExchange() {
        var _ = platform.submit(new PlacementCommand.EnableExchange());
    }
}
