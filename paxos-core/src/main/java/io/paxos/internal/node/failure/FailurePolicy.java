// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

/**
 * What a replica does when its state machine throws. The first three have a namesake in the API. The other two are the
 * defaults. With both, a command that the state machine has undone is skipped automatically, and so is one that
 * is {@link OpenFailure.Cause#REPLAYABLE}. All policies skip a command that is {@link OpenFailure.Cause#OVER_LIMIT}.
 */
public enum FailurePolicy {
    STOP,
    WAIT,
    SKIP,
    /**
     * The default on a host. Stops if a restart may help: after an {@link OutOfMemoryError}, and at the first failure
     * of a store. Otherwise waits.
     */
    WAIT_UNLESS_TEMPORARY,
    /** The default of a lone node. Stops at first, and waits if the next start meets the same failure. */
    WAIT_AFTER_RESTART;

    /** Returns whether the replica proposes the skip by itself. */
    public boolean isAutomatic(OpenFailure.Cause cause) {
        return switch (cause) {
            case THROWN -> this == SKIP;
            case UNDONE, REPLAYABLE -> this != STOP && this != WAIT;
            case OVER_LIMIT, UNDONE_OVER_LIMIT -> true;
            case ENDED, PROMISED -> false;
        };
    }
}
