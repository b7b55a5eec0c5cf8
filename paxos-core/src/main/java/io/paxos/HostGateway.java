// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.util.Optional;

/** What an endpoint for remote clients needs from a {@link PaxosHost}. Thread-safe. No method blocks. */
public interface HostGateway {
    /** The service under which {@link HostLayout#addresses} lists a host's endpoint for {@code PaxosClient}. */
    String CLIENT_SERVICE = "client";

    ClusterId cluster();

    NodeId node();

    /** Returns the gateway of the group's running replica, or empty. Each start of a replica has its own. */
    Optional<ClientGateway> group(int number);

    ClusterLayout layout();

    /** Stores the endpoint's address in the layout, unless the application has advertised one. */
    void advertiseClientAddress(String address);

    /** Adds an endpoint's problems to the host's health, until the result is run. */
    Runnable register(EndpointStatus endpoint);
}
