// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future of a change that cannot be withdrawn. It refuses to be cancelled, because its caller would take that as
 * proof that the change has no effect. Its dependent stages are ordinary futures.
 */
public final class CommandFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    /** Returns an incomplete future that can be cancelled only if the source can. */
    public static <T extends @Nullable Object> CompletableFuture<T> like(CompletableFuture<?> source) {
        return source instanceof CommandFuture ? new CommandFuture<>() : new CompletableFuture<>();
    }

    /** Returns a future that ends as the source does. */
    public static <T extends @Nullable Object> CompletableFuture<T> following(CompletableFuture<T> source) {
        var follower = new CommandFuture<T>();
        var _ = source.handle((value, failure) ->
                failure == null ? follower.complete(value) : follower.completeExceptionally(failure));
        return follower;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return false;
    }
}
