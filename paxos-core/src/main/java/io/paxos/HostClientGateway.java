// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.util.Optional;

/** Implements the {@link HostGateway} of a host. */
record HostClientGateway(PaxosHost<?> host) implements HostGateway {
    @Override
    public ClusterId cluster() {
        return host.cluster();
    }

    @Override
    public NodeId node() {
        return host.node();
    }

    @Override
    public Optional<ClientGateway> group(int number) {
        return host.group(number).map(group -> group.node().clients());
    }

    @Override
    public ClusterLayout layout() {
        return host.layout();
    }

    @Override
    public void advertiseClientAddress(String address) {
        host.advertise(CLIENT_SERVICE, address, false);
    }

    @Override
    public Runnable register(EndpointStatus endpoint) {
        return host.placementNode().clients().register(endpoint);
    }
}
