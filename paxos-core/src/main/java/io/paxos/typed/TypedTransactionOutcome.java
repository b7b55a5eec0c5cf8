// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.transaction.TransactionOutcome;
import java.util.List;

/**
 * The outcome of a {@link TypedTransaction}.
 *
 * @param <R> results of commands
 */
public final class TypedTransactionOutcome<R> {

    private final TransactionOutcome outcome;
    private final Codec<R> results;

    TypedTransactionOutcome(TransactionOutcome outcome, Codec<R> results) {
        this.outcome = outcome;
        this.results = results;
    }

    /** Returns whether the transaction is committed, refused, unknown or broken, with the reason. */
    public TransactionOutcome outcome() {
        return outcome;
    }

    /** Returns whether all commands have taken effect. False can also mean that the {@link #outcome} is unknown. */
    public boolean isCommitted() {
        return outcome.isCommitted();
    }

    /**
     * Decodes the results, in the order in which the commands were added.
     *
     * @throws IllegalStateException unless the outcome is {@link TransactionOutcome.Committed}
     * @throws UndecodableResultException if a result cannot be decoded
     */
    public List<R> resultsOrThrow() {
        if (!(outcome instanceof TransactionOutcome.Committed committed)) {
            throw new IllegalStateException("the transaction has no results: " + outcome);
        }
        try {
            return results.decodeAll(committed.results());
        } catch (IllegalArgumentException undecodable) {
            throw new UndecodableResultException(true, undecodable);
        }
    }

    @Override
    public String toString() {
        return outcome instanceof TransactionOutcome.Committed ? "Committed" : outcome.toString();
    }
}
