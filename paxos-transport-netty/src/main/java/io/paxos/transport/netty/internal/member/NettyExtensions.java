// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.util.Optional;

/** The extensions of the Netty transport. */
public interface NettyExtensions extends TransportExtensions {

    /** Returns the extensions of the Netty transport, or of a wrapper of it. */
    static NettyExtensions of(Transport transport) {
        return (NettyExtensions) transport.extensions();
    }

    /** Returns the cluster's secret, which the other ports of the node use too. Empty for any other transport. */
    static Optional<SecretSource> secretOf(Transport.Extensions extensions) {
        return extensions instanceof TransportExtensions known && known.ofNetwork() instanceof NettyExtensions netty
                ? netty.secret()
                : Optional.empty();
    }

    Optional<SecretSource> secret();

    /** Declares the host on which the node will serve clients, for {@link #isOnLoopback}. */
    void useClientHost(String host);

    /** Returns whether the open connections to and from a peer use TLS. */
    ConnectionSecurity security(NodeId peer);

    NettyTransportCounters counters();
}
