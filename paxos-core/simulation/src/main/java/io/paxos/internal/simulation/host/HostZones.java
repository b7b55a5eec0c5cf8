// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Judges the spread over zones, without the code that plans it. The hosts of a run have three zones, or none. */
final class HostZones {
    static final int ZONES = 3;

    private HostZones() {}

    /** Returns whether one zone has the majority of these voters, although this many could survive each zone. */
    static boolean haveAvoidableMajority(List<NodeId> voters, int countMin, Placement placement) {
        List<String> available =
                placement.servingHosts().stream().map(PlannedHost::zone).toList();
        long safeVoters = available.stream()
                .distinct()
                .mapToLong(zone -> Math.min(Collections.frequency(available, zone), countMin / 2))
                .sum();
        List<String> zones = voters.stream()
                .map(voter -> Objects.requireNonNull(placement.hosts().get(voter))
                        .plan()
                        .zone())
                .toList();
        return safeVoters >= countMin
                && zones.stream().anyMatch(zone -> 2 * Collections.frequency(zones, zone) > zones.size());
    }

    /** Returns the groups that the planner should spread better. */
    static List<GroupRecord> exposedGroups(Placement placement) {
        return placement.groups().values().stream()
                .filter(group -> !group.isPinned()
                        && haveAvoidableMajority(group.target(), group.target().size(), placement))
                .toList();
    }
}
