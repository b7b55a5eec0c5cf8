// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;

/**
 * {@link StateMachine#validate} refused the command, or the cluster lacks its {@link StateMachine#requiredRelease}.
 * {@link #missingRelease} tells the two apart. For a local caller, {@link #getCause()} returns the exception that
 * {@code validate} threw.
 */
public final class InvalidCommandException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public InvalidCommandException(String message) {
        super(message);
    }

    /** Creates the exception for a failure of the application's code. */
    public InvalidCommandException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns false, because the command had no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns the release of the state machine that the cluster still lacks, or 0 for any other cause. */
    public int missingRelease() {
        return RefusalTexts.releaseIn(getMessage());
    }

    /**
     * Returns true only if a release is missing, or if the node would ignore a field of a JSON command. The same
     * command can then succeed after an upgrade.
     */
    @Override
    public boolean isTransient() {
        return missingRelease() > 0 || RefusalTexts.causeOf(getMessage()) == RefusalCause.UNKNOWN_FIELD;
    }
}
