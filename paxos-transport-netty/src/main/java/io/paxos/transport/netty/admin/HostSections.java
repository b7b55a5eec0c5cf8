// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.transport.netty.admin.StatusPage.banner;
import static io.paxos.transport.netty.admin.StatusPage.escape;
import static io.paxos.transport.netty.admin.StatusPage.section;
import static io.paxos.transport.netty.admin.StatusPage.tile;

import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes the parts of the status page that only a host has.
 *
 * @param reasons those of the health
 * @param figures those of this host's replicas, by group
 * @param path the path of the request, which can select or rank the groups
 */
record HostSections(
        LayoutReport report, InfoFields info, List<String> reasons, Map<Integer, ReplicaFigures> figures, String path) {
    private static final int REASONS_SHOWN_MAX = 4;
    private static final int REASON_LENGTH_MAX = 300;
    private static final int ROWS_MAX = 6;
    private static final int GROUPS_NAMED_MAX = 8;

    /** Returns whether the path is that of a page with some of the groups. */
    static boolean isPathOfGroups(String path) {
        return GroupGrid.isPathOfRange(path) || GroupFigureTable.isPathOfRanking(path);
    }

    String html() {
        FailureRisks risks = new FailureRisks(report, info);
        return summary(risks)
                + tiles(risks)
                + problems()
                + nextFailures(risks)
                + section("full", "Placement", new GroupGrid(report, path).html())
                + new GroupFigureTable(report, figures, risks, path).section();
    }

    private String summary(FailureRisks risks) {
        List<String> lines = new ArrayList<>();
        if (!risks.reachesPlacement && !report.hosts().isEmpty() && info.isYes("live")) {
            lines.add(report.self()
                    + " may be cut off. This page may be out of date, and groups may serve on other hosts.");
        }
        reasons.stream()
                .limit(REASONS_SHOWN_MAX)
                .map(text -> text.length() > REASON_LENGTH_MAX ? text.substring(0, REASON_LENGTH_MAX) + "…" : text)
                .forEach(lines::add);
        if (reasons.size() > REASONS_SHOWN_MAX) {
            lines.add("The link \"ready\" shows all " + reasons.size() + " reasons.");
        }
        if (!info.isYes("ready")) {
            return banner("bad", info.isYes("live") ? "Not ready" : "Stopped", lines);
        }
        if (risks.reachesPlacement && !risks.fragile.isEmpty()) {
            return banner("warn", "Ready, but one more host failure can stop " + worstCase(risks), lines);
        }
        if (lines.isEmpty() && report.impairedGroups().isEmpty()) {
            String duty = report.witnesses().contains(report.self()) ? "votes as a witness" : "serves commands";
            return banner("good", "Ready", List.of("This host " + duty + " and reaches all hosts."));
        }
        return banner("warn", "Ready, with warnings", lines.isEmpty() ? List.of("Groups need attention.") : lines);
    }

    private String worstCase(FailureRisks risks) {
        int most = risks.byHost.values().stream()
                .mapToInt(logs -> withoutPlacement(logs).size())
                .max()
                .orElse(0);
        return most == 0 ? "the placement" : amountOf(most);
    }

    private String amountOf(int groups) {
        return groups == 1 ? "1 group" : (groups == report.groups().size() ? "all " : "") + count(groups) + " groups";
    }

    private static List<Integer> withoutPlacement(List<Integer> logs) {
        return logs.stream().filter(group -> group != FailureRisks.PLACEMENT).toList();
    }

    private String tiles(FailureRisks risks) {
        int hosts = report.hosts().size();
        return tile(
                        "Hosts",
                        styled(
                                report.unreachable().isEmpty() ? "" : "warn",
                                share(hosts - report.unreachable().size(), hosts)),
                        "reachable from " + report.self())
                + groupsTile(risks)
                + toleranceTile(risks)
                + tile("Moving", count(report.count(GroupLayout.State.MOVING)), "groups change their hosts");
    }

    private String groupsTile(FailureRisks risks) {
        int all = report.groups().size();
        long led = report.groups().stream()
                .filter(group -> !report.lacksLeader(group))
                .count();
        int fragile = withoutPlacement(risks.fragile).size();
        String note = report.dormant().isEmpty() ? "have a leader" : "are dormant or have a leader";
        if (!risks.reachesPlacement) {
            note += " that " + report.self() + " can confirm";
        } else if (fragile > 0) {
            note += ", "
                    + styled("warn", "but " + count(fragile) + (fragile == 1 ? " has" : " have") + " no spare voter");
        }
        return tile("Groups", styled(led < all ? "bad" : fragile > 0 ? "warn" : "", share(led, all)), note);
    }

    private String toleranceTile(FailureRisks risks) {
        String title = "Host failures tolerated";
        if (!risks.reachesPlacement) {
            return tile(title, "unknown", "without a majority of the placement");
        }
        String hosts = styled(risks.spareHosts() == 0 ? "warn" : "", count(risks.spareHosts()));
        if (risks.zoneCount() == 0) {
            return tile(title, hosts, "before a group loses its majority");
        } else if (risks.byZone.isEmpty()) {
            return tile(title, hosts, "any one zone may fail");
        }
        String zones = risks.byZone.size() == 1
                ? "zone " + escape(risks.byZone.firstKey())
                : risks.byZone.size() + " of the zones";
        return tile(title, hosts, styled("warn", zones + " must not fail"));
    }

    private static String styled(String style, String html) {
        return style.isEmpty() ? html : "<span class=" + style + ">" + html + "</span>";
    }

    private static String share(long part, long whole) {
        return count(part) + " of " + count(whole);
    }

    static String count(long number) {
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
        List<String> rows = groupsByProblem.entrySet().stream()
                .map(entry -> entry.getKey() + "<td>" + links(entry.getValue()))
                .toList();
        return table("Groups that need attention", "Problem<th>Groups", rows, "Further problems, marked below: ");
    }

    /** Failures with the same result share a row. The worst one comes first. */
    private String nextFailures(FailureRisks risks) {
        if (!risks.reachesPlacement) {
            return "";
        }
        Map<List<Integer>, List<String>> causes = new LinkedHashMap<>();
        risks.byHost.forEach((host, groups) ->
                causes.computeIfAbsent(groups, key -> new ArrayList<>()).add(host.toString()));
        if (risks.zoneCount() > 1) { // a cluster in one zone does not try to survive its loss
            risks.byZone.forEach((zone, groups) ->
                    causes.computeIfAbsent(groups, key -> new ArrayList<>()).add("zone " + escape(zone)));
        }
        List<String> rows = causes.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> -entry.getKey().size()))
                .map(entry -> anyOf(entry.getValue()) + "<td>" + victims(entry.getKey()))
                .toList();
        return table(
                "One more failure", "The loss of<th>Would stop", rows, "Further cases, which stop no more groups: ");
    }

    private static String anyOf(List<String> causes) {
        int last = causes.size() - 1;
        return last == 0 ? causes.get(0) : String.join(", ", causes.subList(0, last)) + " or " + causes.get(last);
    }

    private String victims(List<Integer> logs) {
        List<Integer> groups = withoutPlacement(logs);
        List<String> parts = new ArrayList<>();
        if (!groups.isEmpty()) {
            parts.add(amountOf(groups.size()) + (groups.size() < report.groups().size() ? ": " + links(groups) : ""));
        }
        if (groups.size() < logs.size()) {
            parts.add("the placement, so that no group could move");
        }
        return String.join(", and ", parts);
    }

    private static String table(String title, String headings, List<String> rows, String beforeHiddenCount) {
        if (rows.isEmpty()) {
            return "";
        }
        int hidden = rows.size() - ROWS_MAX;
        return section(
                "full",
                title,
                "<table class=problems><tr><th>" + headings + "\n"
                        + rows.stream()
                                .limit(ROWS_MAX)
                                .map(row -> "<tr><td>" + row + "\n")
                                .collect(Collectors.joining())
                        + "</table>" + (hidden > 0 ? "<p class=note>" + beforeHiddenCount + hidden + "</p>" : ""));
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
            rows.append("<tr><th scope=row>%s<td>%s<td>%s<td>%s<td>%s<td>%s\n"
                    .formatted(
                            host.node(),
                            host.zone().isEmpty() ? InfoFields.ABSENT : escape(host.zone()),
                            host.votesOnPlacement() ? "yes" : "no",
                            escape(info.parts("releases").text(host.node().toString())),
                            escape(info.parts("peer_" + host.node()).text("address")),
                            services.isEmpty() ? InfoFields.ABSENT : escape(services)));
        }
        return section(
                "full",
                "Hosts",
                "<div class=scroll><table><tr><th>Host<th>Zone<th>Votes on the placement<th>Release"
                        + "<th>Address<th>For clients\n" + rows
                        + "</table></div><p class=note>The lowest agreed release of the"
                        + " groups on this host is " + escape(info.text("agreed_release")) + ".</p>");
    }
}
