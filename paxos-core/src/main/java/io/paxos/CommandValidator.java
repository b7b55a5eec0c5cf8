// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import org.jspecify.annotations.Nullable;

/** Calls {@link StateMachine#validate} for the commands of local callers and remote clients. Thread-safe. */
final class CommandValidator {

    /** Maximum length of the reason. An exception may quote the whole command, and clients receive the reason. */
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
            // Malformed input causes errors too: deep nesting overflows the stack, a wrong length exceeds the heap.
            String reason = thrown.toString();
            if (reason.length() > REASON_CHARS_MAX) {
                reason = reason.substring(0, REASON_CHARS_MAX) + "...";
            }
            return new InvalidCommandException(
                    "the state machine refused the command: " + reason.replaceAll("\\p{Cc}", " "), thrown);
        }
    }
}
