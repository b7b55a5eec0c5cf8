// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

/**
 * A broken {@link ClientRule}.
 *
 * @param rule its name
 * @param explanation the observations that contradict each other
 */
public record Violation(String rule, String explanation) {
    @Override
    public String toString() {
        return rule + ": " + explanation;
    }
}
