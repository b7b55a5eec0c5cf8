// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.model.GroupName;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Names the zones whose loss would stop a log. */
public final class ZoneWarnings {
    private static final int GROUPS_NAMED_MAX = 10;

    private ZoneWarnings() {}

    /** Returns a sentence for each risk. A cluster in a single zone gets none, because it makes no promise. */
    public static List<String> of(Placement placement) {
        List<PlannedHost> hosts = placement.servingHosts();
        if (hosts.stream().map(PlannedHost::zone).distinct().count() < 2) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>(describeSpellings(hosts));
        Zones.withMajority(Zones.placementVoters(hosts))
                .ifPresent(zone -> warnings.add("zone " + zone + " has the majority of the placement, so no group could"
                        + " move after its loss; add a host in a third zone"));
        Map<String, List<GroupRecord>> planned = groupsByZone(placement, GroupRecord::target);
        planned.forEach((zone, groups) -> warnings.add(describe(zone, groups) + "; " + remedy(groups, hosts)));
        groupsByZone(placement, GroupRecord::voters).forEach((zone, groups) -> {
            groups.removeIf(group ->
                    Zones.withMajority(placement.plansOf(group.target())).equals(Optional.of(zone)));
            if (!groups.isEmpty()) {
                warnings.add(describe(zone, groups) + ", until the move ends");
            }
        });
        List<NodeId> unknown = hosts.stream()
                .filter(host -> host.zone().isEmpty())
                .map(PlannedHost::node)
                .toList();
        if (!unknown.isEmpty()) {
            warnings.add("hosts " + unknown + " have no zone, so each counts as a zone of its own; set it with"
                    + " host add --zone");
        }
        return Collections.unmodifiableList(warnings);
    }

    /** Plans compare zones exactly, as earlier releases do. A second spelling would hide that a zone has a majority. */
    private static List<String> describeSpellings(List<PlannedHost> hosts) {
        Map<String, Set<String>> spellings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        hosts.forEach(host -> spellings
                .computeIfAbsent(host.zone().strip(), zone -> new TreeSet<>())
                .add(host.zone()));
        return spellings.values().stream()
                .filter(zones -> zones.size() > 1)
                .map(zones -> "the zones " + zones + " differ only in spelling, but count as separate zones; set one"
                        + " spelling with host add --zone")
                .toList();
    }

    private static Map<String, List<GroupRecord>> groupsByZone(
            Placement placement, Function<GroupRecord, List<NodeId>> hostsOf) {
        Map<String, List<GroupRecord>> groups = new TreeMap<>();
        for (GroupRecord group : placement.groups().values()) {
            Zones.withMajority(placement.plansOf(hostsOf.apply(group)))
                    .ifPresent(zone -> groups.computeIfAbsent(zone, key -> new ArrayList<>())
                            .add(group));
        }
        return groups;
    }

    private static String describe(String zone, List<GroupRecord> groups) {
        List<Integer> numbers = groups.stream().map(GroupRecord::number).toList();
        return "zone " + zone + " has the majority of " + GroupName.describeAll(numbers, GROUPS_NAMED_MAX)
                + ", which would stop with it";
    }

    private static String remedy(List<GroupRecord> groups, List<PlannedHost> hosts) {
        int replicas = groups.get(0).target().size();
        if (Zones.withMajority(Zones.spread(hosts, replicas)).isPresent()) {
            return "add a host in another zone";
        }
        return groups.stream().allMatch(GroupRecord::isPinned)
                ? "run group unpin or group move"
                : "once all hosts run and have capacity, repeat host add for one of them";
    }
}
