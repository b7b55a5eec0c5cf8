// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.ClusterLayout;
import io.paxos.HostGateway;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What an endpoint for remote clients needs from a {@code PaxosHost}. Thread-safe. No method blocks. */
public interface GroupGateways extends HostGateway {
    /**
     * The service under which {@link io.paxos.HostLayout#addresses} lists a host's endpoint for {@code PaxosClient}.
     */
    String CLIENT_SERVICE = "client";

    /**
     * Returns the gateway of the group's running replica, or empty. Each start of a replica has its own. The call
     * starts a dormant replica, but does not wait for it.
     */
    Optional<SessionGateway> group(int number);

    /** Like {@link #group}, but does not count as a use. See {@code HostBuilder.dormantAfter}. */
    default Optional<SessionGateway> runningGroup(int number) {
        return group(number);
    }

    /** Runs a quick action when a replica from {@link #group} has ended, or at once if it no longer runs. */
    void runAtEnd(int group, SessionGateway replica, Runnable action);

    /** Returns the gateway of group 0, which identifies the cluster. It accepts no commands of clients. */
    SessionGateway placement();

    /** Returns the size of the largest command that the groups accept. A single group can have another limit. */
    default int commandBytesMax() {
        return placement().commandBytesMax();
    }

    ClusterLayout layout();

    /** Returns an applied slot of group 0 that includes each earlier {@link #layout}, or 0 if it is unknown. */
    default long layoutSlot() {
        return 0;
    }

    /** Returns a layout with all changes that were complete before the call. Fails if group 0 has no quorum. */
    CompletableFuture<ClusterLayout> confirmedLayout();

    /** Returns whether the groups may run transactions and send messages. Once true, it stays true. */
    default boolean hasTransactions() {
        return false;
    }

    /**
     * Enables transactions if all hosts support them, and brings the {@link #layout} up to date.
     *
     * @return empty after success. Otherwise the obstacle at the timeout, such as the hosts that need an upgrade
     */
    default CompletableFuture<Optional<String>> prepareTransactions(Duration timeout) {
        return CompletableFuture.completedFuture(Optional.of("this host runs no transactions"));
    }

    /**
     * Stores the endpoint's address in the layout, unless the application has advertised one. A wildcard becomes the
     * host of the transport.
     */
    void advertiseClientAddress(String address);

    /** Adds an endpoint's problems to the host's health, until the result is run. */
    Runnable register(EndpointStatus endpoint);

    /** Returns the library's own object. Throws an {@link IllegalArgumentException} for any other implementation. */
    static GroupGateways of(HostGateway gateway) {
        return OwnTypes.require(GroupGateways.class, gateway, "clients()");
    }
}
