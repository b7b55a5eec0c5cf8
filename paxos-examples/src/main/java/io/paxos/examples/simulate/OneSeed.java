// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import io.paxos.internal.simulation.Reduction;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.report.Figures;
import io.paxos.internal.simulation.report.Recording;
import io.paxos.internal.simulation.report.RunReport;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the simulation with one seed, and prints the measurements and the verdict. */
record OneSeed(RunOptions flags, Simulator<?, ?, ?> simulation, SimulationOptions options, Output output) {

    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    OneSeed {
        simulation = simulation.with(options);
    }

    Finding run(long seed) {
        Recording recording = output.newRecording();
        Progress progress = new Progress();
        String replay = flags.replayLine(seed, options);
        RunResult result = InterruptSummary.during(
                output.out(),
                () -> "seed " + seed + " violated nothing in " + progress.reachedMicros / 1_000
                        + " ms of virtual time; linearizability was not checked | replay: " + replay,
                () -> simulation.alsoJudging(() -> List.of(recording, progress)).run(seed));
        print("seed %d: %s", seed, result.cluster());
        print("%s", "");
        for (Figures.Row row : recording.figures().rows()) {
            print("  %-26s %12s   %s", row.name(), row.value(), row.meaning());
        }
        print("%s", "");
        print(
                "%d operations: %d answered, %d refused, %d of unknown outcome; %d slots; %.3f s of virtual time",
                result.metrics().operations(),
                result.metrics().answered(),
                result.metrics().refused(),
                result.metrics().unknown(),
                result.metrics().slots(),
                result.metrics().virtualMillis() / 1_000.0);
        Finding finding = Finding.of(result);
        switch (finding) {
            case GOOD -> print("verdict: every property held");
            case UNDECIDED ->
                print(
                        "verdict: undecided: %s; fewer --operations, more --keys or more --check-steps decide it",
                        result.undecided());
            case VIOLATION -> print("verdict: violates %s", result.violation());
        }
        print("replay:  %s", replay);
        if (output.file() != null || !result.isGood()) {
            Path reportPath =
                    output.write(RunReport.of(result, recording, options).withReplay(replay), seed);
            print("report:  %s", reportPath);
        }
        if (finding == Finding.VIOLATION) {
            reduce(result);
        }
        return finding;
    }

    private void reduce(RunResult failure) {
        Reduction.Reduced reduced = Reduction.of(simulation, options, failure, Reduction.RUNS_MAX_DEFAULT);
        if (!reduced.options().equals(options)) {
            print("smaller: %s", flags.replayLine(reduced.result().seed(), reduced.options()));
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotation would need another dependency.
    private void print(String format, @Nullable Object... values) {
        output.out().println(String.format(Locale.ROOT, format, values));
    }

    /**
     * Prints the progress of a long run to the error stream. It checks nothing, and implements {@link Property} only to
     * receive the run's events.
     */
    private final class Progress implements Property {

        private volatile long reachedMicros;
        private long reportedNanos = System.nanoTime();

        @Override
        public Set<TraceEvent.Kind> watches() {
            return EnumSet.of(TraceEvent.Kind.MEASURED);
        }

        @Override
        public @Nullable String observe(TraceEvent event) {
            reachedMicros = event.atMicros();
            long now = System.nanoTime();
            if (now - reportedNanos > PROGRESS_NANOS) {
                reportedNanos = now;
                double seconds = event.atMicros() / 1e6;
                double endSeconds = options.safetyMillis() / 1e3;
                output.err()
                        .printf(Locale.ROOT, "%.1f s of virtual time (faults end at %.1f s)%n", seconds, endSeconds);
            }
            return null;
        }
    }
}
