// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.MemberStatus;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;

/** Checks the address with which an operator adds a host. */
public record HostAddressCheck(HostRuntime<?> runtime) {
    /** Returns the address, or throws {@link IllegalArgumentException}. */
    public String checked(NodeId host, String address) {
        Transport transport = runtime.configuration.transport();
        if (!address.isEmpty()) {
            TransportExtensions.of(transport).checkAddress(address);
            requireUnused(host, address);
        } else if (!runtime.placement().hosts().containsKey(host)
                && TransportExtensions.of(transport)
                        .addressedNodes()
                        .filter(known -> !known.contains(host))
                        .isPresent()) {
            throw new IllegalArgumentException("the new host " + host + " needs an address");
        }
        return address;
    }

    private void requireUnused(NodeId host, String address) {
        for (MemberStatus other : runtime.placementNode().status().membership().members()) {
            if (other.address().isEmpty() || !runtime.isReachable(other.node())) {
                continue;
            }
            String running = other.address().get();
            if (!other.node().equals(host) && running.equals(address)) {
                throw new IllegalArgumentException(
                        other.node() + " runs at " + address + "; check the address of " + host);
            }
            if (other.node().equals(host) && !running.equals(address) && !isPlannedAt(host, address)) {
                throw new IllegalArgumentException(host + " already runs at " + running + ", not at " + address
                        + "; name that address, or give the new host another id");
            }
        }
    }

    private boolean isPlannedAt(NodeId host, String address) {
        HostRecord known = runtime.placement().hosts().get(host);
        return known == null || known.plan().address().equals(address);
    }
}
