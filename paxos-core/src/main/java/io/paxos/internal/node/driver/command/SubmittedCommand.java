// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.node.client.CommandOutcome;

/**
 * A locally submitted command, with capacity reserved in the {@link SubmissionLimiter}.
 *
 * @param payload the command; the driver takes ownership of the array
 * @param timeoutMillis how long the caller waits, counted from the moment when the driver accepts the command
 * @param requiredRelease the release that all members must be known to have before the command is sent, or 0
 * @param completion receives the outcome once
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record SubmittedCommand(byte[] payload, long timeoutMillis, int requiredRelease, Completion completion) {

    public SubmittedCommand with(Completion other) {
        return new SubmittedCommand(payload, timeoutMillis, requiredRelease, other);
    }

    /** Receives the outcome of a command. */
    @FunctionalInterface
    public interface Completion {

        /** Called once, on the driver's thread; must return at once. */
        void complete(CommandOutcome outcome);
    }
}
