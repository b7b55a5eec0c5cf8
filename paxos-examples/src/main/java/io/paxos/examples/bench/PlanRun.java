// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.report.ResultTsv;
import io.paxos.examples.bench.report.TsvFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs the loads of a {@link LoadPlan}, on new clusters in each round. Appends each result to the TSV file at once. */
record PlanRun(
        BenchOptions options, LoadPlan plan, Leftovers leftovers, RawLimits raw, Progress progress, TsvFile tsv) {

    List<Measurement> run() throws IOException, InterruptedException {
        tsv.writeRow(ResultTsv.header());
        List<Measurement> measurements = new ArrayList<>();
        for (int round = 1; round <= plan.rounds(); round++) {
            // The variants alternate, so that gradual changes in the machine's speed affect both equally.
            for (boolean memberTls : options.memberTls()) {
                for (Tuning tuning : options.tunings()) {
                    measurements.addAll(measureCluster(round, new Cluster.Settings(options, plan, memberTls, tuning)));
                }
            }
        }
        return List.copyOf(measurements);
    }

    private List<Measurement> measureCluster(int round, Cluster.Settings settings)
            throws IOException, InterruptedException {
        String prefix = (plan.rounds() == 1 ? "" : "round " + round + " of " + plan.rounds() + ", ")
                + (settings.memberTls() ? "TLS, " : "")
                + (settings.tuning() == Tuning.DEFAULTS ? "defaults, " : "");
        progress.begin(prefix + "starting " + options.nodes() + " nodes");
        try (Cluster cluster = Cluster.start(settings, leftovers);
                LoadSource source = new LoadSource(cluster, options.place())) {
            new WarmUp(source, progress).run(plan, prefix);
            List<Measurement> measurements = measureLoads(round, settings, prefix, cluster, source);
            progress.begin(prefix + "comparing the nodes");
            progress.printLine(prefix + cluster.awaitConvergence());
            return measurements;
        }
    }

    private List<Measurement> measureLoads(
            int round, Cluster.Settings settings, String prefix, Cluster cluster, LoadSource source)
            throws IOException, InterruptedException {
        List<Measurement> measurements = new ArrayList<>();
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
                        measurements.size(),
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
        return measurements;
    }
}
