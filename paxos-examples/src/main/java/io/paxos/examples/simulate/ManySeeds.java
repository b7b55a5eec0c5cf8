// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import io.paxos.examples.cli.DaemonThread;
import io.paxos.internal.simulation.Reduction;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.report.RunReport;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Simulates consecutive seeds on several threads until a seed fails. All lower seeds still finish, so the reported
 * failure does not depend on the number of threads.
 */
final class ManySeeds {

    private static final long PROGRESS_MILLIS = 2_000;

    private final RunOptions flags;
    private final Simulator<?, ?, ?> simulation;
    private final SimulationOptions options;
    private final Output output;
    private final long firstSeed;
    private final long count;
    private final int threads;

    private final AtomicLong finishedCount = new AtomicLong();
    private final TreeSet<Long> runningOffsets = new TreeSet<>();

    /** The next seed to run, as an offset from {@link #firstSeed}. */
    private long nextOffset;

    private long lowestFailedOffset = Long.MAX_VALUE;
    private @Nullable RunResult failure;
    private @Nullable Throwable failureCause;
    private final List<Long> undecided = new ArrayList<>();

    ManySeeds(
            RunOptions flags,
            Simulator<?, ?, ?> simulation,
            SimulationOptions options,
            Output output,
            long firstSeed,
            long count,
            int threads) {
        this.flags = flags;
        this.simulation = simulation.with(options);
        this.options = options;
        this.output = output;
        this.firstSeed = firstSeed;
        this.count = count;
        this.threads = threads;
    }

    Finding run() throws InterruptedException {
        return InterruptSummary.during(output.out(), this::resultSoFar, this::runSeeds);
    }

    /**
     * Describes the failure, if there is one. Otherwise describes the seeds below the first unfinished one, and how to
     * continue from there. Any thread may call it.
     */
    synchronized String resultSoFar() {
        if (lowestFailedOffset != Long.MAX_VALUE) {
            long seed = firstSeed + lowestFailedOffset;
            return "seed " + seed + " " + describeFailure() + " | replay: " + flags.replayLine(seed, options);
        }
        long done = runningOffsets.isEmpty() ? nextOffset : runningOffsets.first();
        return done + " of " + count + " seeds from " + firstSeed + ": " + (done == 0 ? "no result yet" : verdict())
                + (done == count ? "" : "; continue with --from " + (firstSeed + done) + " --seeds " + (count - done));
    }

    private String verdict() {
        return undecided.isEmpty() ? "every property held" : undecided.size() + " undecided, nothing violated in any";
    }

    private String describeFailure() {
        Judges.Violation violation = failure == null ? null : failure.violation();
        return violation == null ? "ends with " + failureCause : "violates " + violation.property();
    }

    private Finding runSeeds() throws InterruptedException {
        long startNanos = System.nanoTime();
        List<Thread> workers = new ArrayList<>();
        for (int i = 1; i <= threads; i++) {
            Thread worker = new DaemonThread(this::work, "simulate-" + i);
            worker.start();
            workers.add(worker);
        }
        long reportedNanos = startNanos;
        for (Thread worker : workers) {
            while (worker.isAlive()) {
                worker.join(PROGRESS_MILLIS);
                if (System.nanoTime() - reportedNanos > TimeUnit.MILLISECONDS.toNanos(PROGRESS_MILLIS)) {
                    long done = finishedCount.get();
                    output.err()
                            .println(done + " of " + count + " seeds"
                                    + (done == 0 ? "" : ", " + formatRate(done, System.nanoTime() - startNanos)));
                    reportedNanos = System.nanoTime();
                }
            }
        }
        // The workers have ended, so no lock is needed. reportFailure() takes seconds to shrink the failing run, and
        // holding the lock would block the summary that Ctrl-C prints.
        if (lowestFailedOffset != Long.MAX_VALUE) {
            reportFailure();
            return Finding.VIOLATION;
        }
        output.out()
                .println(count + " seeds from " + firstSeed + ": " + verdict() + "; "
                        + formatRate(count, System.nanoTime() - startNanos) + " on " + threads
                        + (threads == 1 ? " thread" : " threads"));
        return undecided.isEmpty() ? Finding.GOOD : Finding.UNDECIDED;
    }

    private void work() {
        while (true) {
            long offset;
            synchronized (this) {
                if (nextOffset >= count || nextOffset > lowestFailedOffset) {
                    return;
                }
                offset = nextOffset++;
                runningOffsets.add(offset);
            }
            try {
                RunResult result = simulation.run(firstSeed + offset);
                if (result.isUndecided()) {
                    undecided(offset, result);
                } else if (!result.isGood()) {
                    recordFailure(offset, result, null);
                }
            } catch (RuntimeException | Error e) {
                // An exception also counts as a failure of this seed, which reproduces the exception.
                recordFailure(offset, null, e);
            }
            synchronized (this) {
                runningOffsets.remove(offset);
            }
            finishedCount.incrementAndGet();
        }
    }

    /** Reports a seed whose linearizability check reached its limit. The search continues with the other seeds. */
    private synchronized void undecided(long offset, RunResult result) {
        undecided.add(firstSeed + offset);
        output.out()
                .println("seed " + (firstSeed + offset) + " is undecided: " + result.undecided() + " | replay: "
                        + flags.replayLine(firstSeed + offset, options));
    }

    private synchronized void recordFailure(long offset, @Nullable RunResult result, @Nullable Throwable thrown) {
        if (offset < lowestFailedOffset) {
            lowestFailedOffset = offset;
            failure = result;
            failureCause = thrown;
        }
    }

    /** Formats a rate with at least two significant digits, so that slow seeds do not show as 0. */
    static String formatRate(long seeds, long nanos) {
        double perSecond = seeds * 1e9 / Math.max(1, nanos);
        String number = perSecond >= 10
                ? Long.toString(Math.round(perSecond))
                : BigDecimal.valueOf(perSecond).round(new MathContext(2)).toPlainString();
        return number + " seeds/s";
    }

    /**
     * Shrinks the failing run to a smaller one that still fails. Prints one line with the seed, the replay commands of
     * both runs and the path of the report.
     */
    private void reportFailure() {
        String line = resultSoFar();
        try {
            if (failure != null) {
                long seed = failure.seed();
                Reduction.Reduced reduced = Reduction.of(simulation, options, failure, Reduction.RUNS_MAX_DEFAULT);
                String replay = flags.replayLine(reduced.result().seed(), reduced.options());
                line += " | reduced: " + replay;
                RunReport page = output.rerunForReport(
                                simulation, reduced.options(), reduced.result().seed())
                        .withReplay(replay)
                        .reducedFrom(seed, flags.replayLine(seed, options));
                line += " | report: " + output.write(page, seed);
            }
        } finally {
            output.out().println(line); // also if the report cannot be written
        }
    }
}
