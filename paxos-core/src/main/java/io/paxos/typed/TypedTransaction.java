// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.internal.base.jvm.Futures;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A {@link Transaction} with the application's types. Each method has the contract of its counterpart there. If a
 * command cannot be encoded, {@code add} throws an {@link IllegalArgumentException} and adds nothing. Thread-safe.
 *
 * @param <C> commands
 * @param <R> results of commands
 */
public final class TypedTransaction<C, R> {

    private final Codecs<C, R, ?, ?> codecs;
    private final Function<? super C, String> keyOf;
    private final Transaction transaction;

    TypedTransaction(Codecs<C, R, ?, ?> codecs, Function<? super C, String> keyOf, Transaction transaction) {
        this.codecs = codecs;
        this.keyOf = keyOf;
        this.transaction = transaction;
    }

    /** Adds a command for the group that owns its key. */
    public TypedTransaction<C, R> add(C command) {
        byte[] encoded = encode(command);
        transaction.add(Codec.STRING.encode(keyOf.apply(command)), encoded);
        return this;
    }

    /** See {@link Transaction#add(int, byte[])}. */
    public TypedTransaction<C, R> add(int group, C command) {
        transaction.add(group, encode(command));
        return this;
    }

    private byte[] encode(C command) {
        byte[] encoded = codecs.commands().encode(command);
        int release = codecs.releases().applyAsInt(command);
        if (release > 1) {
            transaction.requireRelease(encoded, release);
        }
        return encoded;
    }

    /** See {@link Transaction#commit()}. */
    public CompletableFuture<TypedTransactionOutcome<R>> commit() {
        return Futures.map(transaction.commit(), this::typed);
    }

    /** See {@link Transaction#commit(Duration)}. */
    public CompletableFuture<TypedTransactionOutcome<R>> commit(Duration timeout) {
        return Futures.map(transaction.commit(timeout), this::typed);
    }

    private TypedTransactionOutcome<R> typed(TransactionOutcome outcome) {
        return new TypedTransactionOutcome<>(outcome, codecs.results());
    }
}
