// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadResult;
import io.paxos.examples.bench.load.LoadWatcher;
import io.paxos.examples.bench.load.Operation;
import java.io.IOException;

/**
 * Keeps a cluster under load until its throughput is stable, or until the time limit. The load runs in windows of at
 * most two seconds, most of them with high concurrency. Such a window is stable if it beats the best throughput by at
 * most 5 %, with almost no JIT compilation. The warm-up ends after five stable windows in a row.
 *
 * <p>Every third window uses the lowest concurrency in the {@link LoadPlan}, which runs other code paths. Otherwise the
 * JVM would compile those paths during the measurement.
 */
record WarmUp(LoadSource source, Progress progress) {

    private static final long WINDOW_MILLIS_MAX = 2_000;
    private static final int STABLE_WINDOWS = 5;
    private static final int LOW_CONCURRENCY_EVERY = 3;
    private static final double STABLE_GROWTH_MAX = 1.05;

    /**
     * The JVMs count as still compiling while JIT compilation takes more than this share of the machine's CPU time. The
     * threshold is above 0, because rarely called methods are still compiled minutes later.
     */
    private static final double COMPILATION_SHARE_MAX = 0.05;

    private static final int WINDOWS_MIN = 2 * STABLE_WINDOWS;

    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    /** Warms up writes. If the plan has reads, it warms them up for at most half as long. */
    void run(LoadPlan plan, String titlePrefix) throws IOException, InterruptedException {
        progress.begin(titlePrefix + "warm-up, " + plan.warmUpMillis() / 1_000 + " s at most");
        run(plan, Operation.WRITE, plan.warmUpMillis());
        if (plan.hasReads()) {
            run(plan, Operation.READ, plan.warmUpMillis() / 2);
        }
    }

    private void run(LoadPlan plan, Operation operation, long millisMax) throws IOException, InterruptedException {
        long windowMillis = Math.min(WINDOW_MILLIS_MAX, millisMax / WINDOWS_MIN);
        double bestPerSecond = 0;
        int stableWindows = 0;
        int windows = 0;
        for (long elapsedMillis = 0;
                windowMillis > 0 && elapsedMillis + windowMillis <= millisMax && stableWindows < STABLE_WINDOWS;
                elapsedMillis += windowMillis) {
            windows++;
            boolean isLowConcurrency = windows % LOW_CONCURRENCY_EVERY == 0;
            long jitMillisBefore = source.compilationMillis();
            LoadResult result = source.run(
                    isLowConcurrency
                            ? plan.lowConcurrencyWarmUp(operation, windowMillis)
                            : LoadPlan.warmUp(operation, windowMillis),
                    watcher("warm-up, " + operation.label() + "s", elapsedMillis));
            boolean isCompiling =
                    source.compilationMillis() - jitMillisBefore > COMPILATION_SHARE_MAX * PROCESSORS * windowMillis;
            if (!isLowConcurrency) {
                stableWindows = result.operationsPerSecond() <= bestPerSecond * STABLE_GROWTH_MAX && !isCompiling
                        ? stableWindows + 1
                        : 0;
                bestPerSecond = Math.max(bestPerSecond, result.operationsPerSecond());
            } else if (isCompiling) {
                stableWindows = 0;
            }
        }
    }

    private LoadWatcher watcher(String title, long millisBefore) {
        return (operations, nanos) ->
                progress.update(title + ", " + (millisBefore + nanos / 1_000_000) / 1_000 + " s", operations, nanos);
    }
}
