// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.simulation.report.Recording;
import io.paxos.simulation.report.RunReport;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the state machine under test in a simulated cluster, and explains a failure. */
final class ClusterCheck {

    private final CheckSubject<?> subject;
    private final Workload<?, ?, ?> workload;
    private final SimulationOptions options;
    private final @Nullable Path reportDirectory;

    ClusterCheck(
            CheckSubject<?> subject,
            Workload<?, ?, ?> workload,
            SimulationOptions options,
            @Nullable Path reportDirectory) {
        this.subject = subject;
        this.workload = workload;
        this.options = options;
        this.reportDirectory = reportDirectory;
    }

    void run(long seed) {
        CheckedWorkload<?, ?, ?> checkedWorkload = new CheckedWorkload<>(subject, workload);
        Simulation<?, ?, ?> simulation = Simulation.of(checkedWorkload).with(options);
        String replay = " | replay: withSeeds(" + seed + "L, 1)";
        SimulationResult result;
        try {
            result = simulation.run(seed);
        } catch (MachineCallException failure) {
            throw new AssertionError("seed " + seed + ": " + failure.getMessage() + replay, failure.getCause());
        } catch (RuntimeException thrown) {
            throw new AssertionError("seed " + seed + ": the run ended with " + thrown + replay, thrown);
        }
        MachineCallException failure = checkedWorkload.firstFailure();
        String details = result.violation() == null ? "" : reduceAndReport(simulation, result);
        if (failure != null) {
            throw new AssertionError(
                    "seed " + seed + ": " + failure.getMessage() + replay + details, failure.getCause());
        }
        if (!result.isGood()) {
            throw new AssertionError("seed " + seed + " " + result.finding() + replay + details);
        }
    }

    /**
     * Searches for a smaller run that fails in the same way, and writes its report. Returns text to append to the
     * failure message. An exception becomes part of that text, so that it cannot hide the violation.
     */
    private String reduceAndReport(Simulation<?, ?, ?> simulation, SimulationResult failure) {
        String reductionText = "";
        try {
            Reduction.Reduced reduced = Reduction.of(simulation, options, failure, Reduction.RUNS_MAX_DEFAULT);
            long seed = reduced.result().seed();
            reductionText =
                    " | smaller: seed " + seed + " with " + reduced.options().toJava();
            if (reportDirectory == null) {
                return reductionText + " | no report: name a directory with reportingTo";
            }
            Path file = reportDirectory.resolve("seed-" + failure.seed() + ".html");
            Recording recording = new Recording(Recording.EVENTS_MAX_DEFAULT);
            SimulationResult replayResult = simulation
                    .with(reduced.options())
                    .alsoJudging(() -> List.of(recording))
                    .run(seed);
            RunReport.of(replayResult, recording, reduced.options())
                    .withReplay(replayCall(seed, reduced.options()))
                    .reducedFrom(failure.seed(), replayCall(failure.seed(), options))
                    .writeTo(file);
            return reductionText + " | report: " + file.toAbsolutePath();
        } catch (RuntimeException thrown) {
            return reductionText + " | no report: " + thrown;
        }
    }

    private String replayCall(long seed, SimulationOptions replayOptions) {
        Class<?> machineClass = subject.machines().get().getClass();
        String supplierCode = needsNoArguments(machineClass) ? machineClass.getSimpleName() + "::new" : "stateMachines";
        String workloadCode = needsNoArguments(workload.getClass())
                ? "new " + workload.getClass().getSimpleName() + "()"
                : "workload";
        return "StateMachineCheck.of(" + supplierCode + ", " + workloadCode + ").with(" + replayOptions.toJava()
                + ").withSeeds(" + seed + "L, 1).assertGoodInClusters()";
    }

    private static boolean needsNoArguments(Class<?> type) {
        return type.getCanonicalName() != null
                && Arrays.stream(type.getDeclaredConstructors()).allMatch(each -> each.getParameterCount() == 0);
    }
}
