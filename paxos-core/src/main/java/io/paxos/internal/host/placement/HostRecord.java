// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A host in the placement.
 *
 * @param replaceOrder the revision in which an operator allowed the host's new directories to vote, or 0
 * @param services the addresses at which clients reach the host, by the name of the service. Two services are
 *     reserved for the {@link HostUsage} and the {@link FailedReplicas}
 */
public record HostRecord(PlannedHost plan, long replaceOrder, SortedMap<String, String> services) {
    /** Maximum number of services of one host. */
    static final int SERVICES_MAX = 8;

    /**
     * Precedes the usage of a host that knows version 2 of the exchange. Release 0.4.0 reads it as a number's sign.
     * It advertises its usage again without the sign, so a rollback withdraws the statement.
     */
    private static final String EXCHANGE_2_SIGN = "+";

    public HostRecord {
        services = checkedCopy(services);
    }

    /** Returns an unmodifiable copy, or throws if a name or an address cannot be stored. */
    public static SortedMap<String, String> checkedCopy(Map<String, String> services) {
        AllowedRange.require("services", services.size(), 0, SERVICES_MAX);
        services.forEach((name, address) -> {
            PlannedHost.requireWord("service", name, PlannedHost.NAME_LENGTH_MAX);
            PlannedHost.requireWord("address", address, PlannedHost.ADDRESS_LENGTH_MAX);
        });
        return Collections.unmodifiableSortedMap(new TreeMap<>(services));
    }

    public NodeId node() {
        return plan.node();
    }

    public boolean isBeingReplaced() {
        return replaceOrder != 0;
    }

    /** Returns the addresses for clients, without the reserved services. */
    public SortedMap<String, String> addresses() {
        SortedMap<String, String> addresses = new TreeMap<>(services);
        addresses.remove(HostUsage.SERVICE);
        addresses.remove(FailedReplicas.SERVICE);
        return addresses;
    }

    /** After a rollback, release 0.4.0 may keep an outdated report as an address. That one does not count. */
    public FailedReplicas failures() {
        return FailedReplicas.parse(knowsExchange2() ? services.get(FailedReplicas.SERVICE) : null);
    }

    public HostUsage usage() {
        return HostUsage.parse(services.get(HostUsage.SERVICE));
    }

    /** Returns whether the release that last ran on the host knows version 2 of the exchange. */
    public boolean knowsExchange2() {
        return services.getOrDefault(HostUsage.SERVICE, "").startsWith(EXCHANGE_2_SIGN);
    }

    /** Returns the services that store these addresses and this usage. The usage is omitted if no service is free. */
    public static SortedMap<String, String> servicesOf(SortedMap<String, String> addresses, HostUsage usage) {
        SortedMap<String, String> services = new TreeMap<>(addresses);
        if (services.size() < SERVICES_MAX) {
            services.put(HostUsage.SERVICE, EXCHANGE_2_SIGN + usage.toText());
        }
        return services;
    }
}
