// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

import io.paxos.internal.simulation.property.Judges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * Shrinks a failing simulation run to fewer faults, nodes and operations, and to less time. A smaller configuration is
 * kept if its run violates the same invariant, with the same seed or one of a few others.
 *
 * <p>The reduction is deterministic. It stops when nothing smaller fails, or at its limit of runs. The result is always
 * a failing run.
 */
public final class Reduction {

    /** The default limit of runs, which takes a few seconds. */
    public static final int RUNS_MAX_DEFAULT = 400;

    /** The number of further seeds to try with a smaller cluster or load. */
    private static final int OTHER_SEEDS = 6;

    /**
     * The smallest failure found.
     *
     * @param options the options of the failing run
     * @param result its result; the seed can differ from the original one
     * @param runs the number of runs that the reduction tried
     */
    public record Reduced(SimulationOptions options, RunResult result, int runs) {}

    private final Simulator<?, ?, ?> simulation;
    private final String property;
    private final int runsMax;
    private SimulationOptions options;
    private RunResult smallest;
    private int runs;
    private int largestSizeTried;

    private Reduction(Simulator<?, ?, ?> simulation, SimulationOptions options, RunResult failure, int runsMax) {
        this.simulation = simulation;
        this.options = options;
        this.smallest = failure;
        this.property = propertyOf(failure);
        this.runsMax = runsMax;
    }

    /**
     * Reduces a failure.
     *
     * @param simulation the simulation that failed; its own options are ignored
     * @param options the options of the failed run
     * @param failure the result of the failed run
     * @param runsMax the maximum number of runs, from 0
     * @throws IllegalArgumentException if the run violated nothing
     */
    public static Reduced of(Simulator<?, ?, ?> simulation, SimulationOptions options, RunResult failure, int runsMax) {
        Reduction reduction = new Reduction(simulation, options, failure, runsMax);
        reduction.reduce();
        return new Reduced(reduction.options, reduction.smallest, reduction.runs);
    }

    private static String propertyOf(RunResult failure) {
        Judges.Violation violation = failure.violation();
        if (violation == null) {
            throw new IllegalArgumentException("failure: seed " + failure.seed() + " violates nothing");
        }
        return violation.property();
    }

    private void reduce() {
        boolean isSmaller = true;
        while (isSmaller && runs < runsMax) {
            isSmaller = tryFewerFaults();
            isSmaller |= !simulation.hasFixedQuorums() && tryFewerNodes();
            isSmaller |= tryLessLoad();
        }
        // The seed may still decide whether the remaining fault classes are on. Enabling them explicitly describes the
        // same run more clearly.
        keepIfItFails(options.withFaults(options.faults().withDrawnClassesOn()), 0);
    }

    private boolean tryFewerFaults() {
        boolean isSmaller = false;
        for (FaultClass each : options.faults().possible()) {
            isSmaller |= keepIfItFails(options.withFaults(options.faults().without(each)), 0);
        }
        for (Split each : options.faults().splits()) {
            List<Split> others = new ArrayList<>(options.faults().splits());
            others.remove(each);
            isSmaller |= keepIfItFails(options.withFaults(options.faults().withSplits(others)), 0);
        }
        if (options.faults().lossPerMille() > 0) {
            isSmaller |= keepIfItFails(options.withFaults(options.faults().withLoss(0)), 0);
        }
        return isSmaller;
    }

    private boolean tryFewerNodes() {
        // Try each cluster size only once, because passing runs take the longest. If a size has passed, it is unlikely
        // to fail later with fewer faults.
        while (largestSizeTried + 1 < options.nodesMax()) {
            int nodes = ++largestSizeTried;
            if (keepIfItFails(options.withNodes(nodes, nodes), OTHER_SEEDS)) {
                return true;
            }
        }
        return options.nodesMin() < options.nodesMax()
                && keepIfItFails(options.withNodes(options.nodesMax(), options.nodesMax()), OTHER_SEEDS);
    }

    private boolean tryLessLoad() {
        int operations = options.operations();
        long millis = options.safetyMillis();
        boolean isSmaller = false;
        if (operations > 1) {
            isSmaller = keepIfItFails(options.withLoad(operations / 2, millis / 2), OTHER_SEEDS)
                    || keepIfItFails(options.withLoad(operations / 2, millis), OTHER_SEEDS);
        }
        if (!isSmaller && millis > 1) {
            isSmaller = keepIfItFails(options.withLoad(operations, millis / 2), OTHER_SEEDS);
        }
        return isSmaller;
    }

    /** Tries smaller options, first with the failing seed and then with others. */
    private boolean keepIfItFails(SimulationOptions smaller, int otherSeeds) {
        Simulator<?, ?, ?> candidate = simulation.with(smaller);
        SplittableRandom seeds = new SplittableRandom(smallest.seed());
        long seed = smallest.seed();
        for (int i = 0; i <= otherSeeds && runs < runsMax; i++) {
            runs++;
            RunResult result = candidate.run(seed);
            Judges.Violation violation = result.violation();
            if (violation != null && Objects.equals(violation.property(), property)) {
                options = smaller;
                smallest = result;
                return true;
            }
            seed = seeds.nextInt(Integer.MAX_VALUE);
        }
        return false;
    }
}
