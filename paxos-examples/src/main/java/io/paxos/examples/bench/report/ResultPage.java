// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import static io.paxos.examples.bench.report.Figure.grouped;

import io.paxos.examples.bench.FailOver;
import io.paxos.examples.bench.Measurement;
import io.paxos.examples.bench.RawLimits;
import io.paxos.examples.bench.SoakMinute;
import io.paxos.internal.base.Markup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** Renders the results of a load, failover or soak benchmark as a self-contained HTML page without scripts. */
public final class ResultPage {

    private final List<String> facts;
    private final RawLimits rawLimits;
    private Consumer<Markup> content = out -> {};

    /** @param facts sentences that describe the benchmark's setup, such as the machine and the number of nodes */
    public ResultPage(List<String> facts, RawLimits rawLimits) {
        this.facts = List.copyOf(facts);
        this.rawLimits = rawLimits;
    }

    /** Sets the content to the results of loads. */
    public void setLoadResults(List<Measurement> all, int nodes) {
        List<Rounds> groups = Rounds.of(all);
        content = out -> {
            writeTable(out, groups);
            writeList(out, ResultTable.describeLatencyRatios(groups, nodes));
            writeList(out, ResultTable.describeLogGrowth(groups));
            writeList(out, ResultTable.describeVariants(groups));
            writeList(out, ResultTable.warnings(all));
            out.open("div", "class", "plots");
            new LoadPlots(groups).draw(out);
            out.close();
        };
    }

    /** Sets the content to the results of leader kills. */
    public void setKillResults(List<FailOver> all, List<String> summary) {
        content = out -> {
            writeList(out, summary);
            Bars bars = new Bars("From kill -9 of the leader to the first answer, ms", List.of("ms"));
            for (FailOver each : all) {
                bars.add(
                        "kill " + each.number() + ": " + each.killedLeader() + " → " + each.successor(),
                        each.outageMillis(),
                        each.outageMillis());
            }
            out.open("div", "class", "plots");
            bars.draw(out);
            out.close();
        };
    }

    /** Sets the content to the results of a soak test. */
    public void setSoakResults(List<SoakMinute> all, List<String> summary) {
        content = out -> {
            writeList(out, summary);
            Chart heap = new Chart("Heap in use after a full collection, MiB", "minute", false, false);
            Chart resident = new Chart("Resident memory, MiB", "minute", false, false);
            int nodes = all.get(0).heapBytes().size();
            for (int i = 0; i < nodes; i++) {
                int node = i;
                heap.add(lineOf("n" + (i + 1), all, each -> each.heapBytes().get(node) / Figure.MIB));
                resident.add(
                        lineOf("n" + (i + 1), all, each -> each.residentBytes().get(node) / Figure.MIB));
            }
            Chart throughput = new Chart("Operations per second", "minute", false, false);
            throughput.add(lineOf("ops/s", all, SoakMinute::perSecond));
            out.open("div", "class", "plots");
            throughput.draw(out);
            heap.draw(out);
            resident.draw(out);
            out.close();
        };
    }

    private static Chart.Line lineOf(String name, List<SoakMinute> all, ToDoubleFunction<SoakMinute> figure) {
        List<Chart.Point> points = new ArrayList<>();
        for (SoakMinute each : all) {
            double value = figure.applyAsDouble(each);
            String title = "minute " + each.minute() + ": " + grouped(value, 1);
            points.add(new Chart.Point(each.minute(), value, title));
        }
        return new Chart.Line(name, points, all.size() < 60);
    }

    public String html() {
        Markup out = Markup.page();
        out.leaf("meta", "name", "viewport", "content", "width=device-width, initial-scale=1");
        String style = Markup.readResource(ResultPage.class.getResourceAsStream("bench.css"), "bench.css");
        out.element("title", "paxos-kv bench");
        out.open("style").raw(style).close().close().newLine();
        out.open("body").element("h1", "paxos-kv bench").newLine();
        writeList(out, facts);
        content.accept(out);
        out.element("h2", "Raw limits of the machine");
        out.element("pre", withMicroSign(String.join("\n", ResultTable.describeLimits(rawLimits))));
        out.element(
                "p",
                "paxos-kv bench --help explains the figures, and docs/reference/benchmarks.md their limits.",
                "class",
                "hint");
        return out.close().close().newLine().toString();
    }

    private static void writeList(Markup out, List<String> lines) {
        if (lines.isEmpty()) {
            return;
        }
        out.open("ul");
        for (String line : lines) {
            out.element("li", withMicroSign(line.strip()));
        }
        out.close().newLine();
    }

    /** Replaces the ASCII unit "us", which exists for terminals, with "µs". */
    private static String withMicroSign(String text) {
        return text.replaceAll("\\bus\\b", "µs");
    }

    private static void writeTable(Markup out, List<Rounds> groups) {

        out.open("div", "class", "wide").open("table").open("thead").open("tr");
        List.of("operation", "B", "load").forEach(name -> out.element("th", name));
        for (Figure figure : Figures.IN_TABLE) {
            String unit = ResultTable.unit(figure);
            out.open("th").text(figure.title());
            if (!unit.isEmpty()) {
                out.leaf("br").element("small", withMicroSign(unit));
            }
            out.close();
        }
        out.close().close().open("tbody").newLine();
        for (Rounds group : groups) {
            List<String> cells = group.cells();
            out.open("tr").element("th", cells.get(0));
            cells.stream().skip(1).forEach(cell -> out.element("td", cell));
            out.close().newLine();
        }
        out.close().close().close().newLine();
    }
}
