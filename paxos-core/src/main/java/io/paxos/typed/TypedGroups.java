// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.ReplicatedGroups;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * {@link ReplicatedGroups} with the application's types. Create it with {@link Codecs#on(ReplicatedGroups, Function)}.
 * Thread-safe.
 *
 * <pre>{@code
 * var bank = CODECS.on(hostOrClient, Payment::account);
 * var outcome = bank.transaction().add(new Withdraw("ann", 5)).add(new Deposit("bob", 5)).commit().join();
 * }</pre>
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public final class TypedGroups<C, R, Q, A> {

    private final Codecs<C, R, Q, A> codecs;
    private final ReplicatedGroups groups;
    private final Function<? super C, String> keyOf;

    TypedGroups(Codecs<C, R, Q, A> codecs, ReplicatedGroups groups, Function<? super C, String> keyOf) {
        this.codecs = codecs;
        this.groups = groups;
        this.keyOf = keyOf;
    }

    /** See {@link ReplicatedGroups#forKey(String)}. */
    public TypedLog<C, R, Q, A> forKey(String key) {
        return codecs.on(groups.forKey(key));
    }

    /** Submits a command to the group that owns its key. See {@link TypedLog#submit(Object)}. */
    public CompletableFuture<R> submit(C command) {
        return forKey(keyOf.apply(command)).submit(command);
    }

    /** See {@link ReplicatedGroups#transaction}. */
    public TypedTransaction<C, R> transaction() {
        return new TypedTransaction<>(codecs, keyOf, groups.transaction());
    }
}
