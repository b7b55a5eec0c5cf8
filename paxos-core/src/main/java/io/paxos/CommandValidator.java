// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import org.jspecify.annotations.Nullable;

/** Calls {@link StateMachine#validate} for the commands of local callers and remote clients. Thread-safe. */
final class CommandValidator {

    /**
     * Maximum length of the reason for a refusal. The reason is the text of an exception, which may quote the whole
     * command and would then be too long to send to a client.
     */
    private static final int REASON_CHARS_MAX = 200;

    private final StateMachine machine;

    CommandValidator(StateMachine machine) {
        this.machine = machine;
    }

    /** Returns the refusal, or null if the state machine accepts the command. */
    @Nullable
    InvalidCommandException check(byte[] command) {
        try {
            machine.validate(command);
            return null;
        } catch (Throwable thrown) {
            // Catch Error too, because a malformed command can cause a StackOverflowError or an OutOfMemoryError.
            String reason = thrown.toString();
            if (reason.length() > REASON_CHARS_MAX) {
                reason = reason.substring(0, REASON_CHARS_MAX) + "...";
            }
            return new InvalidCommandException(
                    "the state machine refused the command: " + reason.replaceAll("\\p{Cc}", " "), thrown);
        }
    }
}
