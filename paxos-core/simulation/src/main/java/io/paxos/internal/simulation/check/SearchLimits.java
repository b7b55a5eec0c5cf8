// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.function.BooleanSupplier;

/** The limits of the search for one key. {@link LinearizabilityChecker} describes each. */
record SearchLimits(long stepsMax, int configurationsMax, long memoryBytesMax, BooleanSupplier cancelled) {

    static String tooManySteps(long stepsMax) {
        return "would take more than " + stepsMax + " steps of the model, the most allowed (stepsMax)";
    }
}
