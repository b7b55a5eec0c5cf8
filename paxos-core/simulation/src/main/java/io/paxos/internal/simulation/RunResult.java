// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.trace.Trace;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a run: good, violated or undecided. A run is undecided if no property failed, but the linearizability
 * check reached its limit. That is not a pass.
 *
 * @param seed the seed of the run
 * @param cluster a one-line description of the configuration that the seed selected
 * @param violation the first violation, or null
 * @param undecided the reason why the linearizability check stopped, or null
 * @param metrics the counters and times
 * @param trace the events
 */
public record RunResult(
        long seed,
        String cluster,
        Judges.@Nullable Violation violation,
        @Nullable String undecided,
        SimulationMetrics metrics,
        Trace trace) {

    /** Returns whether every property held and the history is linearizable. */
    public boolean isGood() {
        return violation == null && undecided == null;
    }

    /** Returns whether the run has no violation, but its linearizability is unknown. */
    public boolean isUndecided() {
        return violation == null && undecided != null;
    }

    /** Returns the verdict, and for a failure the call that replays it. */
    public String summary() {
        if (isGood()) {
            return "seed " + seed + ": good, " + metrics;
        }
        return "seed " + seed + " " + finding() + " | replay: Simulation.run(" + seed
                + "L) with the same workload and options | drawn: " + cluster;
    }

    /** Describes the violation, or the reason why the run is undecided. */
    public String finding() {
        return violation != null
                ? "violates " + violation
                : "is undecided: " + undecided
                        + " | compare the model with the state machine"
                        + " | to decide it: spread the workload over more keys, and name them in Model.key";
    }

    /**
     * Asserts that the run was good.
     *
     * @throws AssertionError with the summary, if the run has a violation or is undecided
     */
    public void assertGood() {
        if (!isGood()) {
            throw new AssertionError(summary());
        }
    }
}
