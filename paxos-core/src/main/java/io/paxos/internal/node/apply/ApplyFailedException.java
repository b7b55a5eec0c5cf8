// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.OpenFailure.Cause;
import io.paxos.model.Position;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the state machine throws, or must not get a command. The slot is not completed. Unless the
 * {@link #failureCause} keeps the state, that may hold half of a command. If the entry itself causes the failure, every
 * member fails at this slot.
 */
public final class ApplyFailedException extends RuntimeException implements UserFailures.Confidential {

    private static final long serialVersionUID = 1L;

    private final String openText;
    private final long slot;
    private final transient @Nullable FailedCall call;
    private final Cause failureCause;

    /** For a call that cannot be skipped. */
    public ApplyFailedException(Position position, Throwable thrown) {
        this(position, null, Cause.THROWN, thrown);
    }

    public ApplyFailedException(FailedCall call, Throwable thrown) {
        this(call, Cause.of(thrown), thrown);
    }

    ApplyFailedException(FailedCall call, Cause cause, Throwable thrown) {
        this(call.skip().position(), call, cause, thrown);
    }

    private ApplyFailedException(Position position, @Nullable FailedCall call, Cause cause, Throwable thrown) {
        this(
                describe(position, PlainText.oneLine(String.valueOf(thrown.toString()))),
                describe(position, UserFailures.classAndAdviceOf(thrown)),
                position.slot(),
                call,
                cause,
                thrown);
    }

    private ApplyFailedException(
            String message,
            String openText,
            long slot,
            @Nullable FailedCall call,
            Cause failureCause,
            @Nullable Throwable thrown) {
        super(message, thrown);
        this.openText = openText;
        this.slot = slot;
        this.call = call;
        this.failureCause = failureCause;
    }

    /** For a command that the state machine has not received. */
    public static ApplyFailedException ofUncalled(Position position, byte[] command, Cause cause, String reason) {
        String message = "position " + position + " is not applied, because " + reason;
        return new ApplyFailedException(
                message, message, position.slot(), FailedCall.ofUncalled(position, command, reason), cause, null);
    }

    private static String describe(Position position, String thrown) {
        return "the state machine threw at position " + position + ", so slot " + position.slot() + " is not applied: "
                + thrown;
    }

    /** Returns a copy whose message ends with these sentences. */
    public ApplyFailedException withAdvice(String advice) {
        return new ApplyFailedException(
                getMessage() + ". " + advice, openText + ". " + advice, slot, call, failureCause, getCause());
    }

    @Override
    public String openText() {
        return openText;
    }

    /** The slot that is not applied. */
    public long slot() {
        return slot;
    }

    /** Returns null if the call cannot be skipped. */
    public @Nullable FailedCall call() {
        return call;
    }

    public Cause failureCause() {
        return failureCause;
    }
}
