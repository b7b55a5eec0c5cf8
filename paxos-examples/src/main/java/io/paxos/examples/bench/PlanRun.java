// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.report.ResultTsv;
import io.paxos.examples.bench.report.TsvFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs the loads of a {@link LoadPlan}, on new clusters in each round. Appends each result to the TSV file at once. */
final class PlanRun {

    private final BenchOptions options;
    private final LoadPlan plan;
    private final Leftovers leftovers;
    private final RawLimits raw;
    private final Progress progress;
    private final TsvFile tsv;
    private final List<Measurement> measurements = new ArrayList<>();

    PlanRun(BenchOptions options, LoadPlan plan, Leftovers leftovers, RawLimits raw, Progress progress, TsvFile tsv) {
        this.options = options;
        this.plan = plan;
        this.leftovers = leftovers;
        this.raw = raw;
        this.progress = progress;
        this.tsv = tsv;
    }

    List<Measurement> run() throws IOException, InterruptedException {
        tsv.writeRow(ResultTsv.header());
        for (int round = 1; round <= plan.rounds(); round++) {
            // The variants alternate, so that gradual changes in the machine's speed affect both equally.
            for (boolean memberTls : options.memberTls()) {
                for (Tuning tuning : options.tunings()) {
                    measureCluster(round, settings(options, plan, memberTls, tuning));
                }
            }
        }
        return List.copyOf(measurements);
    }

    private void measureCluster(int round, Cluster.Settings settings) throws IOException, InterruptedException {
        String prefix = (plan.rounds() == 1 ? "" : "round " + round + " of " + plan.rounds() + ", ")
                + (settings.memberTls() ? "TLS, " : "")
                + (settings.tuning() == Tuning.DEFAULTS ? "defaults, " : "");
        progress.begin(prefix + "starting " + options.nodes() + " nodes");
        try (Cluster cluster = Cluster.start(settings, leftovers);
                LoadSource source = new LoadSource(cluster, options.place())) {
            progress.begin(prefix + "warm-up, " + plan.warmUpMillis() / 1_000 + " s at most");
            new WarmUp(source, progress).run(plan);
            measureLoads(round, settings, prefix, cluster, source);
            progress.begin(prefix + "comparing the nodes");
            progress.printLine(prefix + "all nodes have applied the same " + cluster.awaitConvergence()
                    + " commands in the same order");
        }
    }

    /** Returns the settings for a run with only one cluster. */
    static Cluster.Settings settings(BenchOptions options, LoadPlan plan) {
        return settings(
                options, plan, options.memberTls().get(0), options.tunings().get(0));
    }

    private static Cluster.Settings settings(BenchOptions options, LoadPlan plan, boolean memberTls, Tuning tuning) {
        return new Cluster.Settings(
                options.nodes(),
                options.protocol(),
                options.jvmOptions(),
                options.snapshotEveryBytes(),
                plan.inFlightMax(),
                plan.inFlightBytesMax(),
                memberTls,
                tuning);
    }

    private void measureLoads(int round, Cluster.Settings settings, String prefix, Cluster cluster, LoadSource source)
            throws IOException, InterruptedException {
        int loadIndex = 0;
        for (long prefill : plan.prefills().isEmpty() ? List.of(0L) : plan.prefills()) {
            if (prefill > 0) {
                new Prefill(cluster, source, progress)
                        .run(prefill, options.sizes().get(0));
            }
            for (LoadSpec spec : plan.loads()) {
                progress.begin(prefix + spec.title());
                long appliedBefore = cluster.appliedCommands();
                LoadSource.Measured measured = source.measure(spec, prefix + spec.title(), progress);
                Measurement measurement = new Measurement(
                        round,
                        loadIndex++,
                        spec,
                        options.place(),
                        settings.memberTls(),
                        settings.tuning(),
                        prefill,
                        appliedBefore,
                        measured.result(),
                        measured.costs(),
                        measured.leaderChanged(),
                        PathLimit.of(spec.operation(), options.place(), options.nodes())
                                .micros(raw),
                        raw.concurrentForcesPerSecond());
                measurements.add(measurement);
                tsv.writeRow(ResultTsv.row(measurement));
            }
        }
    }
}
