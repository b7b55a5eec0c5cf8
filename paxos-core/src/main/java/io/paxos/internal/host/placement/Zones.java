// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Measures how hosts are spread over zones. A host without a zone shares it with no other. */
public final class Zones {
    private Zones() {}

    /** Counts the other hosts in the same zone. */
    public static long neighbours(PlannedHost host, Collection<PlannedHost> hosts) {
        return hosts.stream()
                .filter(other -> !other.node().equals(host.node()))
                .filter(other -> !host.zone().isEmpty() && other.zone().equals(host.zone()))
                .count();
    }

    /** Sums up the neighbours of all hosts. Among sets of one size, the lowest sum is the best spread. */
    public static long crowding(Collection<PlannedHost> hosts) {
        return hosts.stream().mapToLong(host -> neighbours(host, hosts)).sum();
    }

    /** Chooses this many hosts with the best spread. Among equal hosts, the earlier one wins. */
    public static List<PlannedHost> spread(List<PlannedHost> hosts, int count) {
        List<PlannedHost> left = new ArrayList<>(hosts);
        List<PlannedHost> chosen = new ArrayList<>();
        while (chosen.size() < count) {
            PlannedHost next = Collections.min(left, Comparator.comparingLong(host -> neighbours(host, chosen)));
            left.remove(next);
            chosen.add(next);
        }
        return chosen;
    }

    /** Returns the zone that has a majority of several voters, or empty. */
    public static Optional<String> withMajority(Collection<PlannedHost> voters) {
        return voters.stream()
                .filter(voter -> voters.size() > 1 && 2 * (neighbours(voter, voters) + 1) > voters.size())
                .map(PlannedHost::zone)
                .findFirst();
    }

    /** Returns the most voters that group 0 can have on this many hosts. */
    public static int placementVotersMax(int hosts) {
        return hosts >= 5 ? 5 : hosts >= 3 ? 3 : 1;
    }

    /**
     * Returns one of the best sets of voters for group 0. Five survive more single failures than three. But in the
     * zones a, a, a, b and c, only three survive the loss of any zone.
     */
    public static List<PlannedHost> placementVoters(List<PlannedHost> hosts) {
        List<PlannedHost> most = spread(hosts, placementVotersMax(hosts.size()));
        List<PlannedHost> three = most.subList(0, Math.min(3, most.size()));
        return withMajority(most).isPresent() && withMajority(three).isEmpty() ? three : most;
    }
}
