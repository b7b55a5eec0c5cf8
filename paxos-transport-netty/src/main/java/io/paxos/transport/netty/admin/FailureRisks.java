// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.LayoutReport;
import io.paxos.transport.netty.internal.report.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes what the loss of one more host or zone would stop, as one host sees it. A log that has stopped already does
 * not count. Replicas that have failed on other hosts are unknown, so the real risk can be higher.
 */
final class FailureRisks {
    /** The number that stands for the placement in a list of groups. */
    static final int PLACEMENT = 0;

    private final Map<NodeId, String> zones = new HashMap<>();
    final SortedMap<NodeId, List<Integer>> byHost = new TreeMap<>();
    final SortedMap<String, List<Integer>> byZone = new TreeMap<>();

    /** The groups that stop if any of their remaining voters fails. All lists are ascending. */
    final List<Integer> fragile = new ArrayList<>();

    /** Without a majority of the placement, the host may be cut off, and its layout may be out of date. */
    final boolean reachesPlacement;

    private int spareHosts = Integer.MAX_VALUE;

    /** @param info reports the lost votes of the placement */
    FailureRisks(LayoutReport report, InfoFields info) {
        report.hosts().stream()
                .filter(host -> !host.zone().isEmpty())
                .forEach(host -> zones.put(host.node(), host.zone()));
        List<NodeId> voters = report.hosts().stream()
                .filter(HostLayout::votesOnPlacement)
                .map(HostLayout::node)
                .toList();
        Voters ofPlacement = new Voters(info);
        List<NodeId> absent = voters.stream()
                .filter(node -> report.unreachable().contains(node) || ofPlacement.hasLostVote(node.toString()))
                .toList();
        reachesPlacement = add(PLACEMENT, voters, absent);
        for (GroupLayout group : report.groups()) {
            add(group.number(), group.voters(), report.missingVoters(group));
        }
    }

    /** Returns whether the log has a majority. */
    private boolean add(int group, List<NodeId> voters, List<NodeId> missing) {
        int spare = voters.size() - missing.size() - (voters.size() / 2 + 1);
        if (spare < 0) {
            return false;
        }
        spareHosts = Math.min(spareHosts, spare);
        if (spare == 0) {
            fragile.add(group);
        }
        Map<String, Integer> votersByZone = new HashMap<>();
        for (NodeId voter : voters) {
            if (missing.contains(voter)) {
                continue;
            }
            if (spare == 0) {
                byHost.computeIfAbsent(voter, key -> new ArrayList<>()).add(group);
            }
            String zone = zones.get(voter);
            if (zone != null && votersByZone.merge(zone, 1, Integer::sum) == spare + 1) {
                byZone.computeIfAbsent(zone, key -> new ArrayList<>()).add(group);
            }
        }
        return true;
    }

    /** Returns how many more hosts may fail, whichever they are. Needs {@link #reachesPlacement}. */
    int spareHosts() {
        return spareHosts;
    }

    long zoneCount() {
        return zones.values().stream().distinct().count();
    }
}
