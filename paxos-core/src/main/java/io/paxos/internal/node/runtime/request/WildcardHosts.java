// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.node.apply.NodeAddress;
import java.util.Set;

/** Keeps a node from advertising an address such as {@code 0.0.0.0:7001}, to which no client can connect. */
public final class WildcardHosts {

    private static final Set<String> WILDCARDS = Set.of("0.0.0.0:", "[::]:", "[0:0:0:0:0:0:0:0]:");

    private WildcardHosts() {}

    /**
     * Replaces a wildcard host in the client address with the host of the member address, which other nodes connect to.
     * If the member address has no host, or the result is too long, the client address becomes empty.
     */
    public static NodeAddress resolve(NodeAddress address) {
        String clientHost = hostWithColon(address.client());
        if (!WILDCARDS.contains(clientHost)) {
            return address;
        }
        String host = hostWithColon(address.member());
        String client = host + address.client().substring(clientHost.length());
        return new NodeAddress(
                address.member(), host.isEmpty() || client.length() > NodeAddress.LENGTH_MAX ? "" : client);
    }

    private static String hostWithColon(String address) {
        return address.substring(0, address.lastIndexOf(':') + 1);
    }
}
