// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.Metric;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.internal.base.Markup;
import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.admin.ActivityHistory.SeenLeader;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.Voters;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Writes the status page from the fields of a node. The page has no scripts and loads no other files. */
record StatusPage(InfoFields info, ActivityHistory history, AdminSettings settings) {
    private static final String STYLE =
            Markup.readResource(StatusPage.class.getResourceAsStream("status.css"), "status.css");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Writes the page of a node with these metrics. */
    String html(List<Metric> metrics, Instant now) {
        return html(escape(info.role()), sections(metrics, now), now);
    }

    /**
     * Writes the page of a host.
     *
     * @param acrossGroups the metrics of its transactions and messages
     */
    String html(HostSections host, List<Metric> acrossGroups, Instant now) {
        String sections = host.html()
                + acrossGroupsSection(acrossGroups)
                + section("wide", "Throughput", ThroughputChart.html(history.points(), "groups of this host"))
                + section("narrow", "Writes through this host, last minute", writeStatistics())
                + applicationSection()
                + host.addresses();
        return html("host", sections, now);
    }

    private String html(String role, String sections, Instant now) {
        return """
                <!doctype html>
                <html lang=en><meta charset=utf-8><meta http-equiv=refresh content=5>
                <meta name=viewport content="width=device-width, initial-scale=1"><link rel=icon href="data:,">
                <title>%1$s %3$s · %2$s</title><style>%4$s</style>
                <header><h1>%1$s <span>%3$s in %2$s</span></h1>
                <nav><a href=metrics>metrics</a> <a href=status>JSON</a>
                <a href=live>live</a> <a href=ready>ready</a></nav></header>
                <main>%5$s</main>
                <footer>%6$srunning for %7$s · as of %8$s · reloads every 5 seconds · library %9$s</footer></html>
                """.formatted(
                        text("node"),
                        text("cluster"),
                        role,
                        STYLE,
                        sections,
                        settings.application().isEmpty() ? "" : escape(settings.application()) + " · ",
                        formatDuration(info.number("uptime_in_seconds").orElse(0)),
                        TIME.format(now),
                        LibraryVersion.TEXT);
    }

    private String sections(List<Metric> metrics, Instant now) {
        return banner()
                + tiles()
                + section("full", "Members", members())
                + section("wide", "Throughput", ThroughputChart.html(history.points(), "whole cluster"))
                + section("narrow", "Leader changes", leaderChanges(now))
                + section("half", "Writes through this node, last minute", writeStatistics())
                + section("half", "Log and storage", storage())
                + new TablesSection(metrics).html()
                + applicationSection();
    }

    private static String acrossGroupsSection(List<Metric> metrics) {
        String rows = metrics.stream()
                .map(metric -> row(
                        metric.description(),
                        metric.unit().equals("seconds")
                                ? formatDuration((long) metric.value())
                                : HostSections.count((long) metric.value())))
                .collect(Collectors.joining());
        return rows.isEmpty()
                ? ""
                : section("full", "Transactions and messages, replicas of this host", "<dl>" + rows + "</dl>");
    }

    private String applicationSection() {
        return settings.figures().isEmpty() ? "" : section("full", "Application", figures());
    }

    private String banner() {
        List<String> problems = new ArrayList<>();
        if (!info.reasons().isEmpty()) {
            problems.add(info.reasons());
        }
        if (!info.isYes("ready")) {
            return banner("bad", info.isYes("live") ? "Not ready" : "Stopped", problems);
        }
        info.members().stream()
                .filter(member -> !info.reaches(member))
                .forEach(member -> problems.add(member + " is unreachable"));
        return problems.isEmpty()
                ? banner("good", "Ready", List.of("This node serves commands and reaches all members."))
                : banner("warn", "Ready, with warnings", problems);
    }

    /** Several details get a line each. */
    static String banner(String style, String title, List<String> details) {
        String text = details.size() > 1
                ? details.stream().map(StatusPage::escape).collect(Collectors.joining("<li>", "<ul><li>", "</ul>"))
                : "<span>" + escape(String.join("", details)) + "</span>";
        return "<div class=\"banner full " + style + "\"><b>" + title + "</b> " + text + "</div>\n";
    }

    private String tiles() {
        long elections = info.number("elections").orElse(0);
        return tile(
                        "Leader",
                        info.has("leader") ? text("leader") : "none",
                        elections + (elections == 1 ? " election seen" : " elections seen"))
                + votersTile()
                + tile(
                        "Throughput",
                        String.format(Locale.ROOT, "%,.0f", history.commandsPerSecond()),
                        "writes per second")
                + tile("Lag", formatCount(info, "lag_slots"), "slots missing here");
    }

    /** Learners do not count, because they are part of no quorum. */
    private String votersTile() {
        Voters voters = new Voters(info);
        String share = voters.available().size() + " of " + voters.all().size();
        return voters.all().isEmpty()
                ? tile("Voters", InfoFields.ABSENT, "not known yet")
                : tile("Voters", share, "reachable and able to vote");
    }

    private String members() {
        return "<div class=scroll><table><tr><th>Node<th>Role<th>Connection<th class=number>Lag"
                + "<th class=\"number extra\">Chosen slot<th class=\"number extra\">Release"
                + "<th class=extra>Address<th class=extra>TLS\n"
                + info.members().stream().map(this::member).collect(Collectors.joining())
                + "</table></div><p class=note>" + membershipNote() + "</p>";
    }

    private String membershipNote() {
        if (info.number("membership_version").orElse(0) == 0) {
            return "These are the configured members. This node does not know the cluster's membership yet.";
        }
        return "Membership version " + text("membership_version")
                + (info.isYes("membership_complete") ? "" : ", change in progress")
                + ". Quorums: " + text("quorums") + ". Agreed release: " + text("agreed_release") + ". Lag is in slots."
                + (info.role().equals("leader") ? "" : " The leader's page shows the lag of every member.");
    }

    private String member(String id) {
        InfoFields member = info.parts("member_" + id);
        String role = member.text("role").equals("voter") && member.isYes("witness") ? "witness" : member.text("role");
        String connection = id.equals(info.text("node")) ? "this node" : info.reaches(id) ? "reachable" : "unreachable";
        if (member.text("vote").equals("lost")) {
            connection += ", has lost its vote";
        }
        if (member.has("snapshot_percent")) {
            connection += ", snapshot " + formatCount(member, "snapshot_percent") + "%";
        }
        return """
                <tr><th scope=row>%s<td>%s<td><span class="state %s">%s</span><td class=number>%s
                <td class="number extra">%s<td class="number extra">%s<td class=extra>%s<td class=extra>%s
                """.formatted(
                        escape(id),
                        id.equals(info.text("leader")) ? "<b class=leader>leader</b>" : escape(role),
                        info.reaches(id) ? "good" : "bad",
                        connection,
                        formatCount(member, "lag_slots"),
                        formatCount(member, "known_chosen_slot"),
                        formatCount(member, "release"),
                        escape(info.parts("peer_" + id).text("address")),
                        info.reaches(id) ? text("tls_" + id) : InfoFields.ABSENT);
    }

    private String leaderChanges(Instant now) {
        StringBuilder rows = new StringBuilder();
        for (SeenLeader change : history.leaders()) {
            String age = formatDuration(
                    Math.max(0, Duration.between(change.at(), now).toSeconds()));
            rows.append(row(
                    change.leader().map(id -> id + " became leader").orElse("Leader lost"),
                    "<span title=\"" + TIME.format(change.at()) + "\">" + age + " ago</span>"));
        }
        return rows.isEmpty() ? "<p class=note>This node has not seen a leader yet.</p>" : "<dl>" + rows + "</dl>";
    }

    private String writeStatistics() {
        return "<dl>" + row("Latency, median", formatScaled("consensus_latency_ms_p50", 1, "%,.2f ms"))
                + row("Latency, 99th percentile", formatScaled("consensus_latency_ms_p99", 1, "%,.2f ms"))
                + row("Commands, mean of the last minute", formatScaled("throughput_rps", 1, "%,.1f /s"))
                + row("Availability", formatScaled("availability_pct", 1, "%.2f %%"))
                + row("Rejected proposals", formatScaled("proposal_rejection_rate", 100, "%.2f %%")) + "</dl>";
    }

    private String storage() {
        return "<dl>" + row("Chosen slot", formatCount(info, "known_chosen_slot"))
                + row("Applied slot", formatCount(info, "applied_slot"))
                + row("Snapshot slot", formatCount(info, "snapshot_slot"))
                + row("Free disk space", formatScaled("disk_free_bytes", 1.0 / (1 << 30), "%,.1f GiB")) + "</dl>";
    }

    private String figures() {
        return settings.figures().stream()
                .map(figure -> row(escape(figure.description()), formatFigure(figure)))
                .collect(Collectors.joining("", "<dl>", "</dl>"));
    }

    private String formatFigure(ApplicationFigure figure) {
        String field = "figure_" + figure.key();
        if (figure.name().endsWith("bytes")) {
            return formatScaled(field, 1.0 / (1 << 20), "%,.1f MiB");
        }
        return formatScaled(field, 1, "%,.3f").replaceFirst("\\.?0+$", "");
    }

    static String section(String style, String title, String content) {
        return "<section class=" + style + "><h2>" + title + "</h2>" + content + "</section>\n";
    }

    static String tile(String title, String value, String note) {
        return section("tile", title, "<b>" + value + "</b><p class=note>" + note + "</p>");
    }

    private static String row(String name, String value) {
        return "<dt>" + name + "<dd>" + value;
    }

    private String text(String field) {
        return escape(info.text(field));
    }

    private String formatScaled(String field, double factor, String format) {
        double value = info.has(field) ? Double.parseDouble(info.text(field)) : Double.NaN;
        return Double.isNaN(value) ? InfoFields.ABSENT : String.format(Locale.ROOT, format, factor * value);
    }

    private static String formatCount(InfoFields fields, String field) {
        OptionalLong value = fields.number(field);
        return value.isPresent() ? String.format(Locale.ROOT, "%,d", value.getAsLong()) : InfoFields.ABSENT;
    }

    private static String formatDuration(long seconds) {
        Duration time = Duration.ofSeconds(seconds);
        if (time.toHours() >= 2) {
            return time.toDays() >= 2 ? time.toDays() + " days" : time.toHours() + " h";
        }
        return time.toMinutes() >= 2 ? time.toMinutes() + " min" : seconds + " s";
    }

    static String escape(String text) {
        return PlainText.printableLines(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
