// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.admin.ReplicaFigures.FollowerLag;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Constructed data for the page of n1. Group k lives on host k and the next two hosts. */
final class SampleCluster {
    private final LayoutReport report;
    private final List<String> reasons;

    /** @param zones one word for each host */
    SampleCluster(String zones, int groupCount, int... unreachable) {
        List<NodeId> down = IntStream.of(unreachable).mapToObj(NodeId::new).toList();
        List<HostLayout> hosts = new ArrayList<>();
        for (String zone : zones.split(" ", -1)) {
            int number = hosts.size() + 1;
            Map<String, String> addresses = Map.of("redis", "10.0.0." + number + ":7001");
            hosts.add(new HostLayout(new NodeId(number), zone, HostLayout.State.SERVING, number <= 5, addresses));
        }
        List<GroupLayout> groups = new ArrayList<>();
        for (int number = 1; number <= groupCount; number++) {
            List<NodeId> voters = IntStream.range(number - 1, number + 2)
                    .mapToObj(index -> new NodeId(index % hosts.size() + 1))
                    .sorted(Comparator.comparing(down::contains))
                    .toList();
            groups.add(HostSectionsTest.group(number, voters, voters, List.of()));
        }
        report = new LayoutReport(
                new NodeId(1), 9, hosts, groups, Set.copyOf(down), Set.of(), Map.of(), Map.of(), Set.of());
        reasons = down.isEmpty()
                ? List.of()
                : List.of("hosts " + down + " cannot be reached: start them, or run host drain");
    }

    /** The size grows with the group's number. Every 97th group lags. */
    static Map<Integer, ReplicaFigures> figuresOf(LayoutReport report) {
        Map<Integer, ReplicaFigures> figures = new HashMap<>();
        for (GroupLayout group : report.groups()) {
            int number = group.number();
            if (group.replicas().contains(report.self())) {
                figures.put(
                        number,
                        new ReplicaFigures(
                                OptionalLong.of(number % 97 == 0 ? 13L * number : 0),
                                group.leader()
                                        .filter(report.self()::equals)
                                        .map(self ->
                                                new FollowerLag(group.voters().get(1), number % 2 * 7L)),
                                OptionalLong.of((37L << 20) * number),
                                OptionalDouble.of(number * 919 % 1_000)));
            }
        }
        return figures;
    }

    /** Returns the text on one line, with a bar before each cell. */
    static String textOf(String html) {
        return html.replaceAll("<t[dh][ >]", "|$0")
                .replaceAll("</?(section|h2|p|div|li)\\b", " $0")
                .replaceAll("<[^>]*>", "")
                .replaceAll("\\s+", " ");
    }

    HostSections sections(String path) {
        String peers = String.join(
                "",
                report.hosts().stream()
                        .map(host -> "\npeer_" + host.node() + ":address=10.0.0."
                                + host.node().number() + ":7101")
                        .toList());
        InfoFields info = InfoFields.parse("node:n1\ncluster:orders\nlive:yes\nready:yes" + peers);
        return new HostSections(report, info, reasons, figuresOf(report), path);
    }

    String page(String path) {
        HostSections sections = sections(path);
        AdminSettings settings =
                new AdminSettings("", null, List.of(), List.of(), List.of(), Map::of, null, new AtomicLong());
        return new StatusPage(sections.info(), new ActivityHistory(), settings)
                .html(sections, List.of(), Instant.EPOCH);
    }
}
