// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import java.util.function.Function;

/**
 * The outcome of a typed command.
 *
 * @param <R> the type of the result
 */
public final class TypedOutcome<R> {

    private final Outcome outcome;
    private final Function<byte[], R> decoder;

    TypedOutcome(Outcome outcome, Function<byte[], R> decoder) {
        this.outcome = outcome;
        this.decoder = decoder;
    }

    /** Returns whether the command is done, refused or unknown, with its position, reason or token. */
    public Outcome outcome() {
        return outcome;
    }

    /**
     * Decodes the result of a command that is {@link Outcome.Done}.
     *
     * @throws PaxosException for every other outcome, and if the result cannot be decoded
     */
    public R resultOrThrow() {
        return decoder.apply(outcome.resultOrThrow());
    }

    @Override
    public String toString() {
        return outcome.toString();
    }
}
