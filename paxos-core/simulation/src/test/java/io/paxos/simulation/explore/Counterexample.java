// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import java.util.List;

/**
 * A shortest path to a violation.
 *
 * @param property the name of the violated property
 * @param broken a description of the violation
 * @param steps one line per step, starting at the initial state
 */
public record Counterexample(String property, String broken, List<String> steps) {

    public Counterexample {
        steps = List.copyOf(steps);
    }

    /** Returns the numbered steps, followed by the violation. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < steps.size(); i++) {
            text.append(String.format("%3d  %s%n", i + 1, steps.get(i)));
        }
        return text.append("  ⇒  ").append(property).append(": ").append(broken).toString();
    }
}
