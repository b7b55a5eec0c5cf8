// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

/**
 * The outcome of one simulated run.
 *
 * @param seed replays the run
 * @param isGood whether every invariant held, and the answers are linearizable. A run whose search for an order has
 *     reached its limit is not good
 * @param summary the verdict as human-readable text, with the cause of a failure
 */
public record SimulationResult(long seed, boolean isGood, String summary) {

    /** Throws an {@link AssertionError} with the summary, unless the run was good. */
    public void assertGood() {
        if (!isGood) {
            throw new AssertionError(summary);
        }
    }
}
