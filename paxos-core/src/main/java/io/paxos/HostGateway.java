// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What an endpoint for remote clients needs from a {@link PaxosHost}. Thread-safe. No method blocks. */
public interface HostGateway {
    /** The service under which {@link HostLayout#addresses} lists a host's endpoint for {@code PaxosClient}. */
    String CLIENT_SERVICE = "client";

    /** Returns the gateway of the group's running replica, or empty. Each start of a replica has its own. */
    Optional<ClientGateway> group(int number);

    /** Runs a quick action when a replica from {@link #group} has ended, or at once if it no longer runs. */
    void runAtEnd(int group, ClientGateway replica, Runnable action);

    /** Returns the gateway of group 0, which identifies the cluster. It accepts no commands of clients. */
    ClientGateway placement();

    ClusterLayout layout();

    /** Returns a layout with all changes that were complete before the call. Fails if group 0 has no quorum. */
    CompletableFuture<ClusterLayout> confirmedLayout();

    /**
     * Stores the endpoint's address in the layout, unless the application has advertised one. A wildcard becomes the
     * host of the transport.
     */
    void advertiseClientAddress(String address);

    /** Adds an endpoint's problems to the host's health, until the result is run. */
    Runnable register(EndpointStatus endpoint);
}
