// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.transport.netty.admin.StatusPage.banner;
import static io.paxos.transport.netty.admin.StatusPage.escape;
import static io.paxos.transport.netty.admin.StatusPage.section;
import static io.paxos.transport.netty.admin.StatusPage.tile;

import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.transport.netty.admin.report.InfoFields;
import io.paxos.transport.netty.admin.report.LayoutReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes the parts of the status page that only a host has.
 *
 * @param path the path of the request, which can select the groups of the grid
 */
record HostSections(LayoutReport report, InfoFields info, String path) {
    private static final int REASONS_LENGTH_MAX = 400;
    private static final int PROBLEMS_SHOWN_MAX = 8;
    private static final int GROUPS_NAMED_MAX = 8;

    String html() {
        return summary() + tiles() + problems() + section("full", "Placement", new GroupGrid(report, path).html());
    }

    private String summary() {
        String reasons = info.reasons();
        if (reasons.length() > REASONS_LENGTH_MAX) {
            reasons = reasons.substring(0, REASONS_LENGTH_MAX) + "… (the page ready has all reasons)";
        }
        if (!info.isYes("ready")) {
            return banner("bad", info.isYes("live") ? "Not ready" : "Stopped", List.of(reasons));
        }
        if (reasons.isEmpty() && report.impairedGroups().isEmpty()) {
            return banner("good", "Ready", List.of("This host serves commands and reaches all hosts."));
        }
        return banner("warn", "Ready, with warnings", List.of(reasons.isEmpty() ? "Groups need attention." : reasons));
    }

    private String tiles() {
        int hosts = report.hosts().size();
        long led = report.groups().stream()
                .filter(group -> report.leaderOf(group).isPresent())
                .count();
        LayoutReport.HostLoad own =
                report.loads(report.groups()).getOrDefault(report.self(), new LayoutReport.HostLoad(0, 0));
        return tile("Hosts", share(hosts - report.unreachable().size(), hosts), "reachable")
                + tile("Groups", share(led, report.groups().size()), "have a leader")
                + tile("This host", share(own.leads(), own.replicas()), "of its groups are led here")
                + tile("Moving", count(report.count(GroupLayout.State.MOVING)), "groups change their hosts");
    }

    private static String share(long part, long whole) {
        return count(part) + " of " + count(whole);
    }

    private static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Groups with the same problem share a row. */
    private String problems() {
        Map<String, List<Integer>> groupsByProblem = new LinkedHashMap<>();
        for (GroupLayout group : report.impairedGroups()) {
            groupsByProblem
                    .computeIfAbsent(String.join("; ", report.problemsOf(group)), key -> new ArrayList<>())
                    .add(group.number());
        }
        if (groupsByProblem.isEmpty()) {
            return "";
        }
        String rows = groupsByProblem.entrySet().stream()
                .limit(PROBLEMS_SHOWN_MAX)
                .map(entry -> "<tr><td>" + entry.getKey() + "<td>" + links(entry.getValue()) + "\n")
                .collect(Collectors.joining());
        int hidden = groupsByProblem.size() - PROBLEMS_SHOWN_MAX;
        return section(
                "full",
                "Groups that need attention",
                "<table class=problems><tr><th>Problem<th>Groups\n" + rows + "</table>"
                        + (hidden > 0 ? "<p class=note>Further problems, marked below: " + hidden + "</p>" : ""));
    }

    private static String links(List<Integer> groups) {
        String named = groups.stream()
                .limit(GROUPS_NAMED_MAX)
                .map(group -> "<a href=" + GroupGrid.linkTo(group, group) + ">" + group + "</a>")
                .collect(Collectors.joining(", "));
        int more = groups.size() - GROUPS_NAMED_MAX;
        return more > 0 ? named + " and " + count(more) + " more" : named;
    }

    String addresses() {
        StringBuilder rows = new StringBuilder();
        for (HostLayout host : report.hosts()) {
            String services = new TreeMap<>(host.addresses())
                    .entrySet().stream()
                            .filter(service -> !service.getKey().startsWith(".")) // only for the other hosts
                            .map(service -> service.getKey() + " " + service.getValue())
                            .collect(Collectors.joining(", "));
            rows.append("<tr><th scope=row>%s<td>%s<td>%s<td>%s<td>%s\n"
                    .formatted(
                            host.node(),
                            host.zone().isEmpty() ? InfoFields.ABSENT : escape(host.zone()),
                            host.votesOnPlacement() ? "voter" : "learner",
                            escape(info.parts("peer_" + host.node()).text("address")),
                            services.isEmpty() ? InfoFields.ABSENT : escape(services)));
        }
        return section(
                "full",
                "Hosts",
                "<div class=scroll><table><tr><th>Host<th>Zone<th>In group 0<th>Address<th>For clients\n" + rows
                        + "</table></div>");
    }
}
