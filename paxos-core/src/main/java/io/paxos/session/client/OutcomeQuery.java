// SPDX-License-Identifier: Apache-2.0
package io.paxos.session.client;

import io.paxos.model.SessionId;
import java.util.function.Consumer;

/**
 * Asks for the outcome of a command that was reported as unknown. Session, boot and sequence identify the command.
 *
 * @param deadlineMillis when the caller stops waiting, on the clock of the session
 * @param callback receives the outcome exactly once; must not call the session
 */
public record OutcomeQuery(
        SessionId session, long boot, long sequence, long deadlineMillis, Consumer<CommandOutcome> callback) {

    /** Reports that the outcome is still unknown. */
    public void completeAsUnknown() {
        callback.accept(new CommandOutcome.Unknown(
                session, boot, sequence, "this client does not know the outcome of the command"));
    }
}
