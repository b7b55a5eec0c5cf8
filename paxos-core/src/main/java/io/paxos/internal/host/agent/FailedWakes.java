// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

/**
 * Tells a fault of the host from a fault of one group. If a woken replica fails, the host tries another one. After
 * three failures in a row, it assumes that no dormant replica can start, until one does. Thread-safe.
 */
public final class FailedWakes {
    private static final int FAILURES_MAX = 3;

    private int failures;
    private String lastProblem = "";

    /**
     * Takes the end of a woken replica's first start. Returns whether the host should try another replica now.
     *
     * @param problem empty if the replica runs
     */
    synchronized boolean onEnded(String problem) {
        failures = problem.isEmpty() ? 0 : Math.min(failures + 1, FAILURES_MAX);
        lastProblem = problem;
        return failures > 0 && failures < FAILURES_MAX;
    }

    /** Forgets the failures, because no dormant replica is left that could disprove them. */
    synchronized void forget() {
        failures = 0;
    }

    /** Returns why dormant replicas seem unable to start, or the empty string. */
    public synchronized String problem() {
        return failures == FAILURES_MAX ? lastProblem : "";
    }
}
