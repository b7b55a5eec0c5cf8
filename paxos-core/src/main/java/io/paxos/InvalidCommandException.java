// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * {@link StateMachine#validate} refused the command, or a member lacks its {@link StateMachine#requiredRelease}.
 * For a local caller, {@link #getCause()} returns the exception that
 * {@code validate} threw.
 */
public final class InvalidCommandException extends PaxosException {

    private static final long serialVersionUID = 1L;

    InvalidCommandException(String message) {
        super(message);
    }

    InvalidCommandException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns false, because the command had no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because the state machine would refuse the command again. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
