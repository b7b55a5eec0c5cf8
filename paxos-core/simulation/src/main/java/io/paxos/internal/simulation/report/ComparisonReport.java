// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.base.Markup;
import io.paxos.internal.base.TextTable;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.comparison.ComparisonResult;
import io.paxos.internal.simulation.comparison.ProtocolComparison;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Renders the results of a {@link ProtocolComparison} as text, or as a self-contained HTML file. Immutable. */
public final class ComparisonReport {

    private record FigureColumn(
            String title, ToDoubleFunction<Figures> value, int decimals, boolean isLowerBetter, String meaning) {
        String text(Figures figures) {
            return Figures.format(value.applyAsDouble(figures), decimals);
        }
    }

    private static final List<FigureColumn> COLUMNS = List.of(
            new FigureColumn(
                    "consensus_latency_ms p50",
                    Figures::consensusLatencyMillisP50,
                    1,
                    true,
                    "median time from request to answer"),
            new FigureColumn("p99", Figures::consensusLatencyMillisP99, 1, true, "99th percentile of that time"),
            new FigureColumn(
                    "proposal_rejection_rate",
                    Figures::proposalRejectionRate,
                    3,
                    true,
                    "refusals per prepare or accept, by the proposer's region"),
            new FigureColumn(
                    "throughput_rps", Figures::throughputPerSecond, 1, false, "successful commands per virtual second"),
            new FigureColumn(
                    "availability_pct",
                    Figures::availabilityPercent,
                    1,
                    false,
                    "share of the windows in which waiting clients were served"));

    private final ProtocolComparison comparison;
    private final List<ComparisonResult> results;
    private final String replay;

    /**
     * Creates a report.
     *
     * @param results runs of this comparison with one seed
     * @param replay the command that repeats them
     */
    public ComparisonReport(ProtocolComparison comparison, List<ComparisonResult> results, String replay) {
        this.comparison = comparison;
        this.results = List.copyOf(results);
        this.replay = replay;
    }

    /** Returns whether all compared protocol variants passed their correctness checks. */
    public boolean isGood() {
        return results.stream().allMatch(result -> result.violation() == null);
    }

    /** Returns the conditions, the table of figures, and the outcome of each variant. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        conditions().forEach((name, value) -> lines.add(String.format("%-9s%s", name + ":", value)));
        lines.add("");
        lines.addAll(table());
        lines.add("");
        results.forEach(result -> lines.add(result.variant() + ": " + outcome(result)));
        lines.add("verdict: " + verdict());
        lines.add("replay:  " + replay);
        return lines;
    }

    private Map<String, String> conditions() {
        SimulationOptions options = comparison.options();
        String load = comparison.ratePerSecond() > 0
                ? ", about " + Markup.number(comparison.ratePerSecond()) + " commands per second in total"
                : ", each with one command in flight";
        Map<String, String> conditions = new LinkedHashMap<>();
        conditions.put("nodes", comparison.regions().toString());
        conditions.put(
                "clients", comparison.clients() + load + ", for " + options.safetyMillis() + " ms of virtual time");
        conditions.put(
                "timing",
                "heartbeat " + options.heartbeatMillis() + " ms, election timeout " + options.electionTimeoutMinMillis()
                        + " to " + options.electionTimeoutMaxMillis() + " ms, retransmission "
                        + options.retransmitMillis() + " ms, availability windows " + comparison.windowMillis()
                        + " ms");
        conditions.put("faults", options.faults().toString());
        return conditions;
    }

    private String outcome(ComparisonResult result) {
        return "quorums " + comparison.describeQuorums(result.variant()) + "; " + result.submitted() + " commands, "
                + result.failed() + " failed"
                + (result.firstLeader() == null
                        ? ""
                        : "; first leader " + result.firstLeader() + ", elections " + result.elections())
                + (result.violation() == null ? "" : "; violates " + result.violation());
    }

    private String verdict() {
        return isGood() ? "every property held" : "a property was violated";
    }

    /**
     * Returns the regions to list separately. Empty if there is only one, because its figures equal the overall ones.
     */
    private List<String> regionNames() {
        List<String> names = comparison.regions().names();
        return names.size() > 1 ? names : List.of();
    }

    private List<String> table() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("protocol", FigureColumn::title));
        for (ComparisonResult result : results) {
            rows.add(row(result.variant().toString(), column -> column.text(result.overall())));
            for (int region = 0; region < regionNames().size(); region++) {
                Figures figures = result.regions().get(region);
                rows.add(row("  " + regionNames().get(region), column -> column.text(figures)));
            }
        }
        return TextTable.align(rows, column -> column > 0);
    }

    private static List<String> row(String label, Function<FigureColumn, String> cell) {
        return Stream.concat(Stream.of(label), COLUMNS.stream().map(cell)).toList();
    }

    /**
     * Writes the page. It creates missing directories and replaces an existing file.
     *
     * @throws java.io.UncheckedIOException if the file cannot be written
     */
    public void writeTo(Path file) {
        RunReport.write(html(), file);
    }

    /** Returns the whole page. */
    public String html() {
        Markup out = Markup.page().element("title", "Protocol comparison");
        out.open("style").raw(RunReport.resource("report.css") + RunReport.resource("comparison.css"));
        out.close().close().newLine();
        out.open("body").open("h1").text("Protocol comparison ");
        out.element("span", verdict(), "class", isGood() ? "good" : "bad").close();
        out.open("dl").element("dt", "replay");
        out.open("dd").element("code", replay).close();
        conditions().forEach((name, value) -> out.element("dt", name).element("dd", value));
        results.forEach(result -> out.element("dt", result.variant().toString()).element("dd", outcome(result)));
        out.close().newLine();
        drawTable(out, "All clients", ComparisonResult::overall);
        for (String name : regionNames()) {
            drawTable(
                    out,
                    "Clients in " + name,
                    result -> result.regions().get(regionNames().indexOf(name)));
        }
        out.element("h2", "Legend").open("dl");
        COLUMNS.forEach(column -> out.element("dt", column.title).element("dd", column.meaning));
        out.element("dt", "quorums").element("dd", "voters for phase 1, for phase 2, and for a fast ballot");
        out.element("dt", "bars")
                .element("dd", "one scale per column and table; orange: lower is better; blue: higher is better");
        return out.close().close().close().newLine().toString();
    }

    private void drawTable(Markup out, String title, Function<ComparisonResult, Figures> figuresOf) {
        out.element("h2", title).open("table", "class", "figures").open("thead").open("tr");
        row("protocol", FigureColumn::title).forEach(name -> out.element("th", name));
        out.close().close().open("tbody");
        for (ComparisonResult result : results) {
            Figures figures = figuresOf.apply(result);
            out.open("tr").element("th", result.variant().toString());
            for (FigureColumn column : COLUMNS) {
                double largest = results.stream()
                        .map(figuresOf)
                        .mapToDouble(column.value)
                        .filter(value -> value > 0)
                        .max()
                        .orElse(1);
                String width = "width:" + Markup.number(100 * column.value.applyAsDouble(figures) / largest) + "px";
                out.open("td").text(column.text(figures));
                out.element("div", "", "class", column.isLowerBetter ? "bar cost" : "bar", "style", width)
                        .close();
            }
            out.close().newLine();
        }
        out.close().close().newLine();
    }
}
