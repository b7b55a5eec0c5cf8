// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.examples.bench.report.Figure.grouped;
import static io.paxos.examples.bench.report.Figure.plain;

import io.paxos.examples.bench.load.LoadResult;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.report.Figure;
import io.paxos.examples.bench.report.Medians;
import io.paxos.examples.bench.report.TsvFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Runs a steady load to find memory leaks. After each minute, the load pauses and every node reports its heap after a
 * full garbage collection.
 */
record SoakRun(BenchOptions options, Leftovers leftovers, Progress progress, TsvFile tsv) {

    private static final double PERCENT = 100;

    List<SoakMinute> run() throws IOException, InterruptedException {
        tsv.writeRow(header(options.nodes()));
        LoadPlan plan = LoadPlan.of(options);
        LoadSpec spec = plan.loads().get(0).withSpan(TimeUnit.MINUTES.toMillis(1));
        progress.begin("starting " + options.nodes() + " nodes");
        List<SoakMinute> results = new ArrayList<>();
        try (Cluster cluster = Cluster.start(new Cluster.Settings(options, plan), leftovers);
                LoadSource source = new LoadSource(cluster, options.place())) {
            new WarmUp(source, progress).run(plan, "");
            for (int minute = 1; minute <= options.soakMinutes(); minute++) {
                String title = "minute " + minute + " of " + options.soakMinutes() + ", " + spec.title();
                LoadSource.Measured measured = source.measure(spec, title, progress);
                results.add(recordMinute(minute, measured.result(), cluster));
            }
            progress.printLine(cluster.awaitConvergence());
        }
        return List.copyOf(results);
    }

    private SoakMinute recordMinute(int number, LoadResult result, Cluster cluster)
            throws IOException, InterruptedException {
        List<Double> heap = new ArrayList<>();
        List<Double> resident = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            resident.add(ProcessUsage.of(cluster.node(i).handle()).residentBytes());
            heap.add((double) cluster.node(i).usedHeapBytes());
        }
        SoakMinute minute = new SoakMinute(
                number,
                result.operationsPerSecond(),
                result.percentileMicros(50),
                result.percentileMicros(99),
                result.failures(),
                cluster.awaitLeader(),
                heap,
                resident);
        tsv.writeRow(row(minute));
        progress.printLine(line(minute));
        return minute;
    }

    static List<String> header(int nodes) {
        List<String> header = new ArrayList<>(List.of("minute", "ops_s", "p50_us", "p99_us", "failures", "leader"));
        for (int i = 1; i <= nodes; i++) {
            header.add("n" + i + "_heap_bytes");
            header.add("n" + i + "_rss_bytes");
        }
        return header;
    }

    static List<String> row(SoakMinute sample) {
        List<String> row = new ArrayList<>(List.of(
                "" + sample.minute(),
                plain(sample.perSecond(), 0),
                plain(sample.p50Micros(), 1),
                plain(sample.p99Micros(), 1),
                "" + sample.failures(),
                "n" + (sample.leader() + 1)));
        for (int i = 0; i < sample.heapBytes().size(); i++) {
            row.add(plain(sample.heapBytes().get(i), 0));
            row.add(plain(sample.residentBytes().get(i), 0));
        }
        return row;
    }

    private static String line(SoakMinute sample) {
        StringBuilder line = new StringBuilder("minute " + sample.minute() + ": "
                + grouped(sample.perSecond(), 0) + " ops/s, p50 "
                + grouped(sample.p50Micros(), 0)
                + " us, p99 " + grouped(sample.p99Micros(), 0) + " us; heap in use / RSS in MiB:");
        for (int i = 0; i < sample.heapBytes().size(); i++) {
            line.append(i == 0 ? " n" : ", n").append(i + 1).append(i == sample.leader() ? " (leads) " : " ");
            line.append(mib(sample.heapBytes().get(i))).append(" / ");
            line.append(mib(sample.residentBytes().get(i)));
        }
        return line.toString();
    }

    private static String mib(double bytes) {
        return plain(bytes / Figure.MIB, 1);
    }

    /** Compares the first third of the run with the last third, by median throughput and each node's median memory. */
    static List<String> summary(List<SoakMinute> all) {
        List<String> lines = new ArrayList<>();
        lines.add("soak, " + all.size() + (all.size() == 1 ? " minute" : " minutes")
                + ", median of the first third and of the last one:");
        lines.add("  throughput " + describeChange(all, SoakMinute::perSecond, 1, "ops/s"));
        for (int i = 0; i < all.get(0).heapBytes().size(); i++) {
            int node = i;
            lines.add("  n" + (i + 1) + " heap in use "
                    + describeChange(all, each -> each.heapBytes().get(node), Figure.MIB, "MiB") + "; RSS "
                    + describeChange(all, each -> each.residentBytes().get(node), Figure.MIB, "MiB"));
        }
        return lines;
    }

    private static String describeChange(
            List<SoakMinute> all, ToDoubleFunction<SoakMinute> figure, double divisor, String unitName) {
        int third = Math.max(1, all.size() / 3);
        double first = Medians.of(all.subList(0, third), figure) / divisor;
        double last = Medians.of(all.subList(all.size() - third, all.size()), figure) / divisor;
        int digits = divisor == 1 ? 0 : 1;
        String percent = plain((last - first) / first * PERCENT, 1);
        return grouped(first, digits) + " -> " + grouped(last, digits) + " " + unitName + " ("
                + (percent.startsWith("-") ? "" : "+") + percent + " %)";
    }
}
