// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One operation as its client saw it. There are three kinds:
 * <ul>
 *   <li><em>answered</em>: it took effect once between invocation and response, and has an output.
 *   <li><em>acknowledged</em>: the same without an output, as for a plain write or a result that is no longer stored.
 *   <li><em>open</em>: it has no response. It can take effect at any time after its invocation, or never.
 * </ul>
 *
 * <p>Histories omit operations that certainly had no effect; see {@link History.Builder#neverTookEffect}.
 *
 * @param client the invoking client
 * @param input the request
 * @param output null unless the operation is answered
 * @param invokedAt in any unit that is the same for the whole history
 * @param respondedAt at least {@code invokedAt}; {@link #OPEN} without a response
 * @param <I> inputs of the model
 * @param <O> outputs of the model
 */
public record Operation<I, O>(
        long client, I input, @Nullable O output, long invokedAt, long respondedAt) {
    /** The response time of an operation that got no response. */
    public static final long OPEN = Long.MAX_VALUE;

    /**
     * @throws IllegalArgumentException if it is answered before it is invoked, or is open and has an output
     */
    public Operation {
        Objects.requireNonNull(input, "operation input");
        if (invokedAt == OPEN) {
            throw new IllegalArgumentException(
                    "operation invokedAt: " + invokedAt + " is the mark of an open operation");
        }
        if (respondedAt < invokedAt) {
            throw new IllegalArgumentException("operation respondedAt: " + respondedAt + " is before its invocation at "
                    + invokedAt + " (" + input + " of client " + client + ")");
        }
        if (respondedAt == OPEN && output != null) {
            throw new IllegalArgumentException("operation output: " + output + " of " + input + " of client " + client
                    + " has no response time, but only an operation without output may be open");
        }
    }

    /** Creates an operation with an output. */
    public static <I, O> Operation<I, O> answered(long client, I input, O output, long invokedAt, long respondedAt) {
        return new Operation<>(client, input, Objects.requireNonNull(output, "output"), invokedAt, respondedAt);
    }

    /** Creates an operation that took effect and has no output. */
    public static <I, O> Operation<I, O> acknowledged(long client, I input, long invokedAt, long respondedAt) {
        checkArgument(respondedAt != OPEN, "operation respondedAt: " + OPEN + " is the mark of an open operation");
        return new Operation<>(client, input, null, invokedAt, respondedAt);
    }

    /** Creates an operation with an unknown outcome. */
    public static <I, O> Operation<I, O> open(long client, I input, long invokedAt) {
        return new Operation<>(client, input, null, invokedAt, OPEN);
    }

    /** Returns whether the operation has no response. */
    public boolean isOpen() {
        return respondedAt == OPEN;
    }

    @Override
    public String toString() {
        String result = isOpen() ? "unknown" : output == null ? "ok" : output.toString();
        return "client " + client + ": " + input + " -> " + result + " [" + invokedAt + ", "
                + (isOpen() ? "open" : Long.toString(respondedAt)) + "]";
    }
}
