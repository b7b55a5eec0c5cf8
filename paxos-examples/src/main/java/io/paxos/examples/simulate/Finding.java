// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import io.paxos.internal.simulation.RunResult;

/** The overall result of the {@code simulate} command, with its exit code. */
enum Finding {
    /** Every safety and liveness property held in every run. */
    GOOD(0),
    /** No property failed, but a linearizability check reached its step limit without a result. */
    UNDECIDED(3),
    /** A property did not hold. */
    VIOLATION(1);

    final int exitCode;

    Finding(int exitCode) {
        this.exitCode = exitCode;
    }

    static Finding of(RunResult result) {
        return result.isGood() ? GOOD : result.isUndecided() ? UNDECIDED : VIOLATION;
    }
}
