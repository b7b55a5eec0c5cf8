// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.check.LinearizabilityChecker;
import io.paxos.simulation.check.Model;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Bounds the linearizability check of a run, in addition to {@link SimulationOptions#checkStepsMax}.
 *
 * @param memoryBytesMax the limit on the search's estimated memory
 * @param timers starts a timer at the beginning of each check; the timer returns true when the check must end
 */
public record SearchBudget(long memoryBytesMax, Supplier<BooleanSupplier> timers) {

    /** Has no time limit, so that the verdict of a run does not depend on the machine's speed. */
    public static final SearchBudget DEFAULT =
            new SearchBudget(Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 4), () -> () -> false);

    public <S, I, O> LinearizabilityChecker<S, I, O> newChecker(Model<S, I, O> model, SimulationOptions options) {
        return LinearizabilityChecker.of(model)
                .stepsMax(options.checkStepsMax())
                .memoryBytesMax(memoryBytesMax)
                .cancelledWhen(timers.get());
    }
}
