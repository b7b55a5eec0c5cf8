// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.transport.netty.admin.HostSections.count;
import static io.paxos.transport.netty.admin.StatusPage.escape;

import io.paxos.GroupLayout;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists groups with their voters, zones, lag, size and load. Of many groups, it shows the first ones in a ranking. */
final class GroupFigureTable {
    private static final int RANKED_ROWS = 12;
    private static final List<String> SIZE_UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    /** Each ranking has its own path. Unknown values come last. */
    private enum Ranking {
        LAG("Lag here", "largest lag", figures -> (double) figures.worstLagSlots()),
        SIZE("Size", "largest size", figures -> (double) figures.stateBytes().orElse(-1)),
        LOAD("Writes/s", "most writes", figures -> figures.writesPerSecond().orElse(-1));

        final String heading;
        final String superlative;

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        final ToDoubleFunction<ReplicaFigures> value;

        Ranking(String heading, String superlative, ToDoubleFunction<ReplicaFigures> value) {
            this.heading = heading;
            this.superlative = superlative;
            this.value = value;
        }

        String link() {
            return "groups-by-" + name().toLowerCase(Locale.ROOT);
        }

        static Optional<Ranking> ofPath(String path) {
            return Stream.of(values())
                    .filter(each -> path.equals("/" + each.link()))
                    .findFirst();
        }
    }

    private final LayoutReport report;
    private final Map<Integer, ReplicaFigures> figures;
    private final Set<Integer> fragile;
    private final List<GroupLayout> selected;
    private final Ranking ranking;
    private final boolean isRanked;
    private final Map<NodeId, String> zones = new HashMap<>();

    /** @param figures those of this host's replicas, by group */
    GroupFigureTable(LayoutReport report, Map<Integer, ReplicaFigures> figures, FailureRisks risks, String path) {
        this.report = report;
        this.figures = figures;
        this.fragile = new HashSet<>(risks.reachesPlacement ? risks.fragile : List.of());
        this.selected = GroupGrid.select(report, path);
        this.ranking = Ranking.ofPath(path).orElse(Ranking.LOAD);
        this.isRanked = selected.size() > GroupGrid.SINGLE_COLUMNS_MAX;
        report.hosts().stream()
                .filter(host -> !host.zone().isEmpty())
                .forEach(host -> zones.put(host.node(), host.zone()));
    }

    static boolean isPathOfRanking(String path) {
        return Ranking.ofPath(path).isPresent();
    }

    String section() {
        if (selected.isEmpty()) {
            return "";
        }
        List<GroupLayout> rows = isRanked ? rank() : selected;
        String title = isRanked ? "Groups on " + report.self() + " with the " + ranking.superlative : "Groups";
        return StatusPage.section(
                "full",
                title,
                "<div class=scroll><table class=figures><tr><th>Group<th>State<th class=extra>Voters"
                        + (zones.isEmpty() ? "" : " and zones")
                        + "<th class=number>" + heading(Ranking.LAG) + "<th class=\"number extra\">Slowest follower"
                        + "<th class=number>" + heading(Ranking.SIZE) + "<th class=number>" + heading(Ranking.LOAD)
                        + "<th class=\"number extra\">Hash slots\n"
                        + rows.stream().map(this::row).collect(Collectors.joining())
                        + "</table></div><p class=note>" + note(rows.size()) + "</p>");
    }

    private List<GroupLayout> rank() {
        return selected.stream()
                .filter(group -> figures.containsKey(group.number()))
                .sorted(Comparator.comparingDouble((GroupLayout group) ->
                                ranking.value.applyAsDouble(Objects.requireNonNull(figures.get(group.number()))))
                        .reversed())
                .limit(RANKED_ROWS)
                .toList();
    }

    /** A ranking's path selects all groups, so the page of a range has no such links. */
    private String heading(Ranking column) {
        return isRanked
                        && column != ranking
                        && selected.size() == report.groups().size()
                ? "<a href=" + column.link() + ">" + column.heading + "</a>"
                : column.heading;
    }

    private String note(int rows) {
        return (isRanked
                        ? count(rows) + " of " + count(selected.size())
                                + " groups. The ranges under Placement lead to all of them. "
                        : "")
                + "The leader is bold, and missing voters are struck out. " + report.self()
                + " measures only its own replicas, and knows the followers' lag only where it leads. Lag is in slots."
                + " A dash means unknown.";
    }

    private String row(GroupLayout group) {
        ReplicaFigures own = figures.get(group.number());
        String stopped = report.dormant().contains(group.number()) ? "dormant on " : "not running on ";
        String absence = report.witnesses().contains(report.self()) ? "a witness on " : stopped;
        String cells = own != null
                ? cells(own)
                : "<td colspan=4 class=\"number absent\">"
                        + (group.replicas().contains(report.self()) ? absence : "no replica on ")
                        + report.self();
        return "<tr><th scope=row>" + group.number() + "<td>" + state(group) + "<td class=extra>" + voters(group)
                + cells + "<td class=\"number extra\">"
                + new HashSlotRange(group.firstHashSlot(), group.hashSlotCount()) + "\n";
    }

    private String state(GroupLayout group) {
        if (group.state() == GroupLayout.State.FOUNDING) {
            return "<span class=warn>starting</span>";
        } else if (group.state() == GroupLayout.State.STOPPED) {
            return "<span class=bad>stopped</span>";
        } else if (report.lacksLeader(group)) {
            return "<span class=bad>" + (report.hasMajority(group) ? "no leader" : "no majority in reach") + "</span>";
        }
        String state = group.state() == GroupLayout.State.MOVING ? "moving" : "running";
        return fragile.contains(group.number()) ? "<span class=warn>" + state + ", no spare voter</span>" : state;
    }

    private String voters(GroupLayout group) {
        List<NodeId> missing = report.missingVoters(group);
        Optional<NodeId> leader = report.leaderOf(group);
        StringBuilder html = new StringBuilder();
        for (NodeId voter : group.voters()) {
            String zone = zones.get(voter);
            html.append("<span class=voter>");
            if (missing.contains(voter)) {
                html.append("<s class=bad>" + voter + "</s>");
            } else {
                html.append(leader.equals(Optional.of(voter)) ? "<b class=leader>" + voter + "</b>" : voter);
            }
            html.append(zone == null ? "" : " <small class=zone>" + escape(zone) + "</small>")
                    .append("</span> ");
        }
        return html.isEmpty() ? InfoFields.ABSENT : html.toString();
    }

    private static String cells(ReplicaFigures own) {
        String unknown = InfoFields.ABSENT;
        String lag = own.lagSlots().isEmpty() ? unknown : count(own.lagSlots().getAsLong());
        String slowest = own.slowest()
                .map(follower -> follower.slots() == 0 ? "0" : count(follower.slots()) + " on " + follower.node())
                .orElse(unknown);
        String size =
                own.stateBytes().isEmpty() ? unknown : size(own.stateBytes().getAsLong());
        String load = own.writesPerSecond().isEmpty()
                ? unknown
                : rate(own.writesPerSecond().getAsDouble());
        return "<td class=number>%s<td class=\"number extra\">%s<td class=number>%s<td class=number>%s"
                .formatted(lag, slowest, size, load);
    }

    private static String size(long bytes) {
        double value = (double) bytes;
        int unit = -1;
        while (value >= 1024 && unit < SIZE_UNITS.size() - 1) {
            value /= 1024;
            unit++;
        }
        return unit < 0 ? count(bytes) + " B" : String.format(Locale.ROOT, "%,.1f %s", value, SIZE_UNITS.get(unit));
    }

    private static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
    }
}
