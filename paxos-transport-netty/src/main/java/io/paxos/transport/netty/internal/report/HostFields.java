// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.PaxosHost;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes the fields that describe a host. Their names are a promise to operators. */
public final class HostFields {
    /** Redis clients read {@code INFO} often, so it must stay small while a host with many groups is down. */
    private static final int GROUPS_SHOWN_MAX = 100;

    private HostFields() {}

    /** Returns all fields of a host. The role, the members and the slots are those of group 0. */
    public static InfoWriter of(PaxosHost<?> host, ServerHealth health) {
        HostMetrics metrics = HostMetrics.of(host.metrics());
        InfoWriter page =
                NodeFields.of(RunningServers.of(host).placementNode(), health, metrics.counts(), metrics.figures());
        writeGroups(page, LayoutReport.of(host));
        NodeFields.writeReleases(
                page,
                host.runningGroups().stream()
                        .map(group -> group.node().status())
                        .toList());
        return page;
    }

    /** Writes the totals, each host, and the first groups that lack a voter or a leader. */
    public static void writeGroups(InfoWriter page, LayoutReport report) {
        Map<NodeId, LayoutReport.HostLoad> loads = report.loads(report.groups());
        LayoutReport.HostLoad own = loads.getOrDefault(report.self(), new LayoutReport.HostLoad(0, 0));
        List<GroupLayout> impaired = report.impairedGroups();
        page.section("Groups");
        page.field("layout_revision", report.revision());
        page.field("groups", report.groups().size());
        page.field("groups_hosted", own.replicas());
        page.field("groups_led", own.leads());
        page.field("groups_failed", report.failed().size());
        page.field("groups_moving", report.count(GroupLayout.State.MOVING));
        page.field("groups_impaired", impaired.size());
        page.field(
                "groups_without_leader",
                impaired.stream().filter(report::lacksLeader).count());
        for (HostLayout host : report.hosts()) {
            LayoutReport.HostLoad load = Objects.requireNonNull(loads.get(host.node()));
            Map<String, Object> parts = new LinkedHashMap<>();
            parts.put("state", host.state().name().toLowerCase(Locale.ROOT));
            parts.put("reachable", !report.unreachable().contains(host.node()));
            parts.put("replicas", load.replicas());
            parts.put("leads", load.leads());
            if (report.witnesses().contains(host.node())) {
                parts.put("witness", true);
            }
            page.parts("host_" + host.node(), parts);
            if (!host.zone().isEmpty()) {
                page.field("zone_" + host.node(), host.zone()); // A zone may contain the separators of parts.
            }
        }
        for (GroupLayout group : impaired.subList(0, Math.min(GROUPS_SHOWN_MAX, impaired.size()))) {
            Map<String, Object> parts = new LinkedHashMap<>();
            Optional<NodeId> leader = report.leaderOf(group);
            parts.put("leader", leader.isEmpty() && !report.lacksLeader(group) ? "?" : leader); // It is dormant.
            parts.put("voters", group.voters().stream().map(NodeId::toString).collect(Collectors.joining(" ")));
            parts.put("problems", String.join("; ", report.problemsOf(group)));
            page.parts("impaired_" + group.number(), parts);
        }
    }

    /** Returns why the groups tolerate fewer failures than they should, so that no further host may be restarted. */
    public static List<String> restartObstacles(InfoFields host) {
        List<String> obstacles = new ArrayList<>();
        long impaired = host.number("groups_impaired").orElse(0);
        if (impaired > 0) {
            obstacles.add(impaired + (impaired == 1 ? " group lacks" : " groups lack") + " a voter or a leader");
        }
        if (host.number("groups_moving").orElse(0) > 0) {
            obstacles.add("groups are moving");
        }
        return obstacles;
    }
}
