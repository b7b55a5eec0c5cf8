// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import org.jspecify.annotations.Nullable;

/**
 * The result of an exploration.
 *
 * @param states the number of distinct states that were checked
 * @param transitions the number of steps that changed a state, including steps to known states
 * @param wholeDepth the depth up to which all states were visited
 * @param depth the length of the shortest path to the last visited state
 * @param complete true if all reachable states were visited; false after a bound, a stop request or a violation
 * @param counterexample a shortest path to a violation, or null
 */
public record Exploration(
        long states,
        long transitions,
        int wholeDepth,
        int depth,
        boolean complete,
        @Nullable Counterexample counterexample) {

    @Override
    public String toString() {
        String end = counterexample != null ? "violated" : complete ? "exhausted" : "cut short";
        String whole = complete || counterexample != null ? "" : ", all to depth " + wholeDepth;
        return states + " states, " + transitions + " transitions, depth " + depth + whole + ", " + end;
    }
}
