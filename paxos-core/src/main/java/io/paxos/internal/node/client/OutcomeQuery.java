// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.model.SessionId;
import java.util.function.Consumer;

/**
 * Asks for the outcome of a command that was reported as unknown. Session, boot and sequence identify the command.
 *
 * @param boot how often the submitting node had been started; always 1 for a remote client
 * @param deadlineMillis when the caller stops waiting, on the clock of the {@link ClientSession}
 * @param callback receives the outcome exactly once; must not call the {@code ClientSession}
 */
public record OutcomeQuery(
        SessionId session, long boot, long sequence, long deadlineMillis, Consumer<CommandOutcome> callback) {

    /** Reports that the outcome is still unknown. */
    public void completeAsUnknown() {
        callback.accept(new CommandOutcome.Unknown(
                session, boot, sequence, "this client does not know the outcome of the command", false));
    }
}
