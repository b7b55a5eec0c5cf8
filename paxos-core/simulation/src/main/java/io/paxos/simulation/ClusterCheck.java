// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.Reduction;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.machine.CheckSubject;
import io.paxos.internal.simulation.machine.CheckedWorkload;
import io.paxos.internal.simulation.machine.GeneratedWorkload;
import io.paxos.internal.simulation.machine.MachineCallException;
import io.paxos.internal.simulation.report.Recording;
import io.paxos.internal.simulation.report.RunReport;
import io.paxos.internal.simulation.world.SearchBudget;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Runs the state machine under test in a simulated cluster, and explains a failure. */
final class ClusterCheck {

    /** A reduction checks hundreds of histories, so it ends each search early. */
    private static final long REDUCTION_SEARCH_MILLIS_MAX = 200;

    /** After this time, a reduction no longer searches, and thus keeps its smallest failure so far. */
    private static final long REDUCTION_MILLIS_MAX = 20_000;

    private final CheckSubject<?> subject;
    private final Workload<?, ?, ?> workload;
    private final CheckSettings<?> settings;
    private boolean searchTimedOut;

    ClusterCheck(CheckSubject<?> subject, Workload<?, ?, ?> workload, CheckSettings<?> settings) {
        this.settings = settings;
        this.subject = subject;
        this.workload = workload;
    }

    void run(long firstSeed, int count) {
        for (int i = 0; i < count; i++) {
            subject.progress().begin(i + " of " + count + " seeds passed, running seed " + (firstSeed + i));
            run(firstSeed + i);
        }
    }

    private void run(long seed) {
        CheckedWorkload<?, ?, ?> checkedWorkload = new CheckedWorkload<>(subject, workload);
        Simulator<?, ?, ?> simulation =
                Simulator.of(checkedWorkload).with(settings.options).withBudget(budget(() -> settings.searchMillisMax));
        String replay = " | replay: withSeeds(" + seed + "L, 1)";
        RunResult result;
        try {
            result = simulation.run(seed);
            checkedWorkload.releaseCaptures();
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
            String limit = result.isUndecided() && searchTimedOut
                    ? " | the search was cancelled after " + settings.searchMillisMax + " ms (withSearchTimeMax)"
                    : "";
            throw new AssertionError("seed " + seed + " " + result.finding() + limit + replay + details);
        }
    }

    /** Returns a budget whose time begins with the first search. The replay of the log's order takes none of it. */
    private SearchBudget budget(LongSupplier millisMax) {
        return new SearchBudget(SearchBudget.DEFAULT.memoryBytesMax(), () -> new BooleanSupplier() {
            private long startMillis = -1;

            @Override
            public boolean getAsBoolean() {
                subject.progress().reportIfDue();
                long nowMillis = subject.progress().elapsedMillis();
                startMillis = startMillis < 0 ? nowMillis : startMillis;
                searchTimedOut = nowMillis - startMillis >= millisMax.getAsLong();
                return searchTimedOut;
            }
        });
    }

    /**
     * Searches for a smaller run that fails in the same way, and writes its report. Returns text to append to the
     * failure message. An exception becomes part of that text, so that it cannot hide the violation.
     */
    private String reduceAndReport(Simulator<?, ?, ?> simulation, RunResult failure) {
        Path directory = settings.reportDirectory;
        if (directory == null) {
            return " | no report: name a directory with reportingTo";
        }
        subject.progress().begin("seed " + failure.seed() + " failed, looking for a smaller failing run");
        long endMillis = subject.progress().elapsedMillis() + REDUCTION_MILLIS_MAX;
        SearchBudget shortSearches =
                budget(() -> subject.progress().elapsedMillis() < endMillis ? REDUCTION_SEARCH_MILLIS_MAX : 0);
        try {
            Reduction.Reduced reduced = Reduction.of(
                    simulation.withBudget(shortSearches), settings.options, failure, Reduction.RUNS_MAX_DEFAULT);
            long seed = reduced.result().seed();
            Path file = directory.resolve("seed-" + failure.seed() + ".html");
            Recording recording = new Recording(Recording.EVENTS_MAX_DEFAULT);
            RunResult replayResult = simulation
                    .with(reduced.options())
                    .alsoJudging(() -> List.of(recording))
                    .run(seed);
            RunReport.of(replayResult, recording, reduced.options())
                    .withReplay("") // The reduced options are not part of the API.
                    .reducedFrom(failure.seed(), replayCall(failure.seed()))
                    .writeTo(file);
            return " | report: " + file.toAbsolutePath();
        } catch (RuntimeException thrown) {
            return " | no report: " + thrown;
        }
    }

    private String replayCall(long seed) {
        Class<?> machineClass = subject.machines().get().getClass();
        String supplierCode = needsNoArguments(machineClass) ? machineClass.getSimpleName() + "::new" : "stateMachines";
        String workloadCode = needsNoArguments(workload.getClass())
                ? "new " + workload.getClass().getSimpleName() + "()"
                : workload instanceof GeneratedWorkload<?> ? "codec, commands" : "workload";
        return "StateMachineCheck.of(" + supplierCode + ", " + workloadCode + ").withSeeds(" + seed
                + "L, 1).assertGoodInClusters()";
    }

    private static boolean needsNoArguments(Class<?> type) {
        return type.getCanonicalName() != null
                && Arrays.stream(type.getDeclaredConstructors()).allMatch(each -> each.getParameterCount() == 0);
    }
}
