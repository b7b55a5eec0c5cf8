// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.node.failure.FailedCall;
import io.paxos.model.Position;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the state machine throws. The slot is not completed, and the state may hold half of a command. If the
 * entry itself causes the failure, every member fails at this slot.
 */
public final class ApplyFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final long slot;
    private final transient @Nullable FailedCall call;

    /** For a call that cannot be skipped. */
    public ApplyFailedException(Position position, Throwable thrown) {
        this(position, null, thrown, "");
    }

    public ApplyFailedException(FailedCall call, Throwable thrown) {
        this(call.skip().position(), call, thrown, "");
    }

    private ApplyFailedException(Position position, @Nullable FailedCall call, Throwable thrown, String advice) {
        super(
                "the state machine threw at position " + position + ", so slot " + position.slot() + " is not applied: "
                        + thrown + advice,
                thrown);
        this.slot = position.slot();
        this.call = call;
    }

    /** Returns a copy whose message ends with these sentences. Requires a {@link #call}. */
    public ApplyFailedException withAdvice(String advice) {
        FailedCall failed = Objects.requireNonNull(call);
        Throwable thrown = Objects.requireNonNull(getCause());
        return new ApplyFailedException(failed.skip().position(), failed, thrown, ". " + advice);
    }

    /** The slot that is not applied. */
    public long slot() {
        return slot;
    }

    /** Returns null if the call cannot be skipped. */
    public @Nullable FailedCall call() {
        return call;
    }
}
