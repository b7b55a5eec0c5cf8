// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.host.DormancyScenes;
import io.paxos.internal.simulation.host.HostRun;
import io.paxos.simulation.proof.FollowsModel;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Runs a range of seeds on all processors, and prints the failures and the rate. Exits with 1 if a seed fails.
 *
 * <p>Usage: {@code paxos-examples/benchmark SimulationSpeed firstSeed seeds [nodesMin nodesMax [none]]}. The
 * property {@code simulation.kind} selects a kind of {@link TestRuns#ofKind}, such as {@code hosts} or
 * {@code mistakes}.
 * {@code none} disables the faults. {@code simulation.operations} and {@code simulation.millis} set the load of a run.
 *
 * <p>{@code -Dsimulation.members=changing} puts membership changes into every run, and {@code
 * -Dsimulation.always=SLOW_LINKS} does the same for a {@code FaultClass}. Pass {@code -XX:+UseParallelGC
 * -XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6}, because the compiler otherwise takes much of the
 * processor time.
 *
 * <p>{@code -Dsimulation.model=true} adds {@link FollowsModel} to runs of one log. {@code -Dsimulation.dormancy=true}
 * adds {@link DormancyScenes} to every run with hosts, and not only to a sixth of them.
 */
final class SimulationSpeed {

    private static final int LAP_SEEDS = 100;
    private static final int DETAILED_SEEDS_MAX = 5;

    private final boolean printsDetails;

    // Guarded by this object.
    private long finished;
    private long bad;
    private long lapNanos = System.nanoTime();

    private SimulationSpeed(boolean printsDetails) {
        this.printsDetails = printsDetails;
    }

    public static void main(String[] arguments) {
        long first = Long.parseLong(arguments[0]);
        long count = Long.parseLong(arguments[1]);
        SimulationOptions options = TestRuns.selected();
        options = options.withLoad(
                Integer.getInteger("simulation.operations", options.operations()),
                Long.getLong("simulation.millis", options.safetyMillis()));
        if (arguments.length >= 4) {
            options = options.withNodes(Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
        }
        if (arguments.length >= 5 && arguments[4].equals("none")) {
            options = options.withFaults(FaultPlan.none());
        }
        Simulator<?, ?, ?> ofKind = TestRuns.ofKind(System.getProperty("simulation.kind", "plain"), options);
        Simulator<?, ?, ?> simulation = FollowsModel.addIfSelected(ofKind);
        var search = new SimulationSpeed(count <= DETAILED_SEEDS_MAX);
        long beganNanos = System.nanoTime();

        // The threads take the seeds in ascending order, so an interrupted search can continue near its last line.
        var next = new AtomicLong(first);
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(thread -> {
                    for (long seed = next.getAndIncrement(); seed < first + count; seed = next.getAndIncrement()) {
                        search.report(run(simulation, seed));
                    }
                });

        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        System.out.printf("%d seeds in %.1f s: %.1f seeds/s, %d bad%n", count, seconds, count / seconds, search.bad);
        System.exit(search.bad == 0 ? 0 : 1);
    }

    private static RunResult run(Simulator<?, ?, ?> simulation, long seed) {
        if (!Boolean.getBoolean("simulation.dormancy")) {
            return simulation.run(seed);
        }
        HostRun<?, ?, ?> run = TestRuns.newHostRun(simulation, seed);
        var _ = new DormancyScenes(run, seed / 4 % 2 == 0);
        return run.execute();
    }

    private synchronized void report(RunResult result) {
        if (!result.isGood()) {
            bad++;
            System.out.println(result.summary());
        } else if (printsDetails) {
            System.out.println(result.summary() + " " + result.cluster() + " "
                    + result.trace().counts());
        }
        if (++finished % LAP_SEEDS == 0) {
            long nowNanos = System.nanoTime();
            double rate = LAP_SEEDS * 1e9 / (nowNanos - lapNanos);
            System.out.printf("at seed %d, the last %d at %.1f/s, %d bad%n", result.seed(), LAP_SEEDS, rate, bad);
            lapNanos = nowNanos;
        }
    }
}
