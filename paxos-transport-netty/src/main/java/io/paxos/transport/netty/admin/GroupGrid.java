// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.transport.netty.admin.StatusPage.escape;

import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.LayoutReport;
import io.paxos.transport.netty.internal.report.LayoutReport.HostLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws a table with a row for each host, and a column for each group. Many groups share columns, whose headings link
 * to their groups. Each state has its own symbol, so the table needs no colours.
 */
final class GroupGrid {
    /** Up to this many groups get a column each. */
    static final int SINGLE_COLUMNS_MAX = 64;

    private static final Pattern RANGE = Pattern.compile("/groups-(\\d{1,7})-(\\d{1,7})");
    private static final int SHARED_COLUMNS = 16;
    private static final int UPRIGHT_DIGITS_MAX = 60;

    /** The state of one replica. A shared column shows the last one that occurs in it. */
    private enum Mark {
        VOTER("○", "votes"),
        LEADER("★", "leads"),
        LEAVING("↗", "moves away"),
        ARRIVING("↘", "moves here, or starts"),
        LOST("!", "has lost its vote"),
        FAILED("✕", "has failed");

        final String symbol;
        final String meaning;

        Mark(String symbol, String meaning) {
            this.symbol = symbol;
            this.meaning = meaning;
        }

        String html() {
            return "<i class=" + name().toLowerCase(Locale.ROOT) + ">" + symbol + "</i>";
        }
    }

    /** Consecutive groups, with the state of their replicas by host. */
    private record GridColumn(List<GroupLayout> groups, Map<NodeId, HostLoad> loads, Map<NodeId, Mark> marks) {
        int first() {
            return groups.get(0).number();
        }

        int last() {
            return groups.get(groups.size() - 1).number();
        }
    }

    private final LayoutReport report;
    private final List<GroupLayout> shown;
    private final boolean sharesColumns;
    private final List<GridColumn> columns = new ArrayList<>();

    GroupGrid(LayoutReport report, String path) {
        this.report = report;
        this.shown = select(report, path);
        this.sharesColumns = shown.size() > SINGLE_COLUMNS_MAX;
        int width = sharesColumns ? (shown.size() + SHARED_COLUMNS - 1) / SHARED_COLUMNS : 1;
        for (int start = 0; start < shown.size(); start += width) {
            columns.add(columnOf(shown.subList(start, Math.min(start + width, shown.size()))));
        }
    }

    /** Returns the groups of a {@linkplain #linkTo link}, or all groups for any other path. */
    static List<GroupLayout> select(LayoutReport report, String path) {
        Matcher range = RANGE.matcher(path);
        int first = range.matches() ? Integer.parseInt(range.group(1)) : 0;
        int last = range.matches() ? Integer.parseInt(range.group(2)) : Integer.MAX_VALUE;
        return report.groups().stream()
                .filter(group -> group.number() >= first && group.number() <= last)
                .toList();
    }

    static boolean isPathOfRange(String path) {
        return RANGE.matcher(path).matches();
    }

    /** Returns the relative link to the page with these groups. */
    static String linkTo(int first, int last) {
        return "groups-" + first + "-" + last;
    }

    private GridColumn columnOf(List<GroupLayout> groups) {
        Map<NodeId, Mark> marks = new HashMap<>();
        for (GroupLayout group : groups) {
            Stream.concat(group.replicas().stream(), group.target().stream())
                    .filter(node -> group.state() != GroupLayout.State.STOPPED)
                    .forEach(node ->
                            marks.merge(node, markOf(group, node), BinaryOperator.maxBy(Comparator.naturalOrder())));
        }
        return new GridColumn(groups, report.loads(groups), marks);
    }

    private Mark markOf(GroupLayout group, NodeId node) {
        if (report.hasFailed(group, node)) {
            return Mark.FAILED;
        } else if (group.lostVotes().contains(node)) {
            return Mark.LOST;
        } else if (!group.target().contains(node)) {
            return Mark.LEAVING;
        } else if (!group.voters().contains(node)) {
            return Mark.ARRIVING;
        }
        return report.leaderOf(group).equals(Optional.of(node)) ? Mark.LEADER : Mark.VOTER;
    }

    String html() {
        String back = shown.size() == report.groups().size() ? "" : " <a href=.>Show all groups</a>";
        if (shown.isEmpty()) {
            return "<p class=note>No groups." + back + "</p>";
        }
        int digits = columns.size()
                * Integer.toString(shown.get(shown.size() - 1).number()).length();
        String style = sharesColumns ? "shared" : digits > UPRIGHT_DIGITS_MAX ? "dense" : "single";
        StringBuilder html = new StringBuilder(legend() + "<div class=scroll><table class=\"groups " + style + "\">");
        html.append("<tr><th>Host<th class=number>Leads<th class=number>Replicas");
        columns.forEach(column -> html.append("<th scope=col class=group>").append(heading(column)));
        html.append("\n<tr class=leaderless><th scope=row colspan=3>Without a leader");
        for (GridColumn column : columns) {
            long count = column.groups.stream().filter(report::lacksLeader).count();
            html.append("<td>").append(count == 0 ? "" : "<i class=failed>▲" + (sharesColumns ? count : "") + "</i>");
        }
        Map<NodeId, HostLoad> totals = report.loads(report.groups());
        report.hosts().forEach(host -> appendRow(html, host, Objects.requireNonNull(totals.get(host.node()))));
        return html + "</table></div><p class=note>As " + report.self()
                + " sees it. A failed replica appears only on the page of its host." + back + "</p>";
    }

    private String heading(GridColumn column) {
        if (sharesColumns) {
            return "<a href=%s>%d–<br>%d</a>"
                    .formatted(linkTo(column.first(), column.last()), column.first(), column.last());
        }
        GroupLayout group = column.groups.get(0);
        return group.isPinned() ? "<span><u>" + group.number() + "</u></span>" : "<span>" + group.number() + "</span>";
    }

    private void appendRow(StringBuilder html, HostLayout host, HostLoad total) {
        boolean isReachable = !report.unreachable().contains(host.node());
        html.append(isReachable ? "\n<tr>" : "\n<tr class=down>")
                .append("<th scope=row>")
                .append(host.node());
        if (!host.zone().isEmpty()) {
            html.append(" <small class=zone>").append(escape(host.zone())).append("</small>");
        }
        if (host.state() != HostLayout.State.SERVING) {
            html.append(" <small class=warn>" + host.state().name().toLowerCase(Locale.ROOT) + "</small>");
        }
        html.append(isReachable ? "" : " <small class=bad>unreachable</small>");
        html.append("<th class=number>")
                .append(total.leads())
                .append("<th class=number>")
                .append(total.replicas());
        columns.forEach(column -> html.append("<td>").append(cell(column, host.node())));
    }

    private String cell(GridColumn column, NodeId node) {
        Mark mark = column.marks.get(node);
        if (mark == null) {
            return "";
        }
        HostLoad load = Objects.requireNonNull(column.loads.get(node));
        if (!sharesColumns) {
            return (load.leads() > 0 && mark != Mark.LEADER ? Mark.LEADER.html() : "") + mark.html();
        }
        return "<b>" + load.leads() + "</b>/" + load.replicas() + (mark.compareTo(Mark.LEADER) > 0 ? mark.html() : "");
    }

    private String legend() {
        return Stream.of(Mark.values())
                .filter(mark -> !sharesColumns || mark.compareTo(Mark.LEADER) > 0)
                .map(mark -> "<span>" + mark.html() + " " + mark.meaning + "</span>")
                .collect(Collectors.joining(
                        " ",
                        "<p class=\"note marks\">"
                                + (sharesColumns
                                        ? "<span><b>2</b>/6: the host leads 2 of its 6 groups in the range</span> "
                                        : ""),
                        (sharesColumns ? "" : " <span><u>underlined</u> groups are pinned</span>") + "</p>"));
    }
}
