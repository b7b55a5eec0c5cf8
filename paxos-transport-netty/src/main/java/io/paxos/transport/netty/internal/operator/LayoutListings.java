// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static io.paxos.transport.netty.internal.operator.MemberListing.ABSENT;
import static io.paxos.transport.netty.internal.operator.MemberListing.yesOrNo;

import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Lists the hosts or the groups. The version of a listing is the revision of the layout.
 *
 * @param confirmed whether a quorum of group 0 has confirmed that the layout is up to date
 */
record LayoutListings(LayoutReport report, boolean confirmed) {
    MemberListing hosts(Function<NodeId, Optional<String>> addresses) {
        Map<NodeId, LayoutReport.HostLoad> loads = report.loads(report.groups());
        List<Map<String, String>> rows = new ArrayList<>();
        for (HostLayout host : report.hosts()) {
            LayoutReport.HostLoad load = Objects.requireNonNull(loads.get(host.node()));
            Map<String, String> row = new LinkedHashMap<>();
            row.put("host", host.node().toString());
            row.put("state", host.state().name().toLowerCase(Locale.ROOT));
            row.put("zone", host.zone().isEmpty() ? ABSENT : host.zone());
            row.put("address", addresses.apply(host.node()).orElse(ABSENT));
            row.put("reachable", yesOrNo(!report.unreachable().contains(host.node())));
            row.put("replicas", Integer.toString(load.replicas()));
            row.put("leads", Integer.toString(load.leads()));
            long lost = report.groups().stream()
                    .filter(group -> group.lostVotes().contains(host.node()) && !report.hasFailed(group, host.node()))
                    .count();
            row.put(
                    "lost_votes",
                    Long.toString(lost + report.failuresOn(host.node()).count()));
            row.put("placement", host.votesOnPlacement() ? "voter" : "learner");
            row.put("witness", yesOrNo(report.witnesses().contains(host.node())));
            rows.add(row);
        }
        return new MemberListing(summary(), rows);
    }

    MemberListing groups() {
        List<Map<String, String>> rows = new ArrayList<>();
        for (GroupLayout group : report.groups()) {
            int lastSlot = group.firstHashSlot() + group.hashSlotCount() - 1;
            Map<String, String> row = new LinkedHashMap<>();
            row.put("group", Integer.toString(group.number()));
            row.put("state", group.state().name().toLowerCase(Locale.ROOT));
            row.put("slots", group.hashSlotCount() == 0 ? ABSENT : group.firstHashSlot() + "-" + lastSlot);
            row.put("leader", textOf(report.leaderOf(group).stream().toList()));
            row.put("voters", textOf(group.voters()));
            row.put("missing", textOf(report.missingVoters(group)));
            row.put("target", textOf(group.target()));
            row.put("pinned", yesOrNo(group.isPinned()));
            row.put("holds", namesOf(group.holds().reported()));
            row.put("waits_for", namesOf(group.holds().blocking()));
            row.put("abandoned", namesOf(group.holds().abandoned()));
            rows.add(row);
        }
        return new MemberListing(summary(), rows);
    }

    private Map<String, String> summary() {
        Map<String, String> summary = new LinkedHashMap<>();
        summary.put("version", Long.toString(report.revision()));
        summary.put("groups", Integer.toString(report.groups().size()));
        summary.put("moving", Long.toString(report.count(GroupLayout.State.MOVING)));
        summary.put("seen_by", report.self().toString());
        summary.put("confirmed", yesOrNo(confirmed));
        summary.put("library", LibraryVersion.TEXT);
        return summary;
    }

    private static String textOf(List<NodeId> nodes) {
        return nodes.isEmpty() ? ABSENT : nodes.stream().map(NodeId::toString).collect(Collectors.joining(","));
    }

    /** A field must contain no space, but the entry that counts further holds has some. */
    private static String namesOf(Map<NodeId, List<String>> holds) {
        return holds.isEmpty()
                ? ABSENT
                : holds.values().stream()
                        .flatMap(List::stream)
                        .map(name -> name.replace(' ', '_'))
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(","));
    }
}
