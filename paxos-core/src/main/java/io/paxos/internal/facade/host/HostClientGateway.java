// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.ClusterLayout;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.routed.HostRelay;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.runtime.request.WildcardHosts;
import io.paxos.internal.transport.TransportExtensions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Implements the {@link GroupGateways} of a host. */
public record HostClientGateway(RunningHost<?> host) implements GroupGateways {
    @Override
    public Optional<SessionGateway> group(int number) {
        return host.group(number).map(group -> group.node().gateway);
    }

    @Override
    public Optional<SessionGateway> runningGroup(int number) {
        return host.runtime.group(number).map(group -> group.node().gateway);
    }

    @Override
    public void runAtEnd(int group, SessionGateway replica, Runnable action) {
        host.runtime
                .group(group)
                .map(NodeHandle::node)
                .filter(node -> node.gateway == replica)
                .ifPresentOrElse(node -> node.runtime().runAtEnd(action), action);
    }

    @Override
    public int commandBytesMax() {
        return host.runtime.configuration.commandBytesMax();
    }

    @Override
    public SessionGateway placement() {
        return host.runtime.placementNode().gateway;
    }

    @Override
    public CompletableFuture<ClusterLayout> confirmedLayout() {
        return host.runtime
                .placementNode()
                .read(ReadLevel.LINEARIZABLE, () -> true)
                .thenApply(confirmed -> host.layout());
    }

    @Override
    public boolean hasTransactions() {
        return host.runtime.placement().hasExchange();
    }

    @Override
    public CompletableFuture<Optional<String>> prepareTransactions(Duration timeout) {
        CompletableFuture<Optional<String>> obstacle = new CompletableFuture<>();
        HostRelay relay = host.runtime.relay;
        relay.executeInExchange(() -> relay.port()
                .loadRoutes(
                        true,
                        relay.port().nowMillis() + timeout.toMillis(),
                        routes -> relay.runCallback(() -> obstacle.complete(Optional.empty())),
                        refusal -> relay.runCallback(() -> obstacle.complete(Optional.of(refusal.detail())))));
        return obstacle;
    }

    @Override
    public ClusterLayout layout() {
        return host.layout();
    }

    @Override
    public long layoutSlot() {
        // The status lags behind the machine, but it knows the slot of a snapshot.
        return Math.max(
                host.runtime.placementSlot(),
                host.runtime.placementNode().runtime().status().applied());
    }

    @Override
    public void advertiseClientAddress(String address) {
        String member = TransportExtensions.of(
                        host.runtime.placementNode().configuration().transport())
                .advertisedAddress()
                .orElse("");
        String resolved =
                WildcardHosts.resolve(new NodeAddress(member, address)).client();
        if (!resolved.isEmpty()) {
            host.advertise(CLIENT_SERVICE, resolved, false);
        }
    }

    @Override
    public Runnable register(EndpointStatus endpoint) {
        return placement().register(endpoint);
    }
}
