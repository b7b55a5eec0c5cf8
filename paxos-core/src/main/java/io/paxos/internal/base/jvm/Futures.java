// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles the failures of futures. */
public final class Futures {

    private Futures() {}

    /** Returns the failure without the wrapper that {@code join} and dependent stages add. */
    public static Throwable causeOf(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return thrown instanceof CompletionException && cause != null ? cause : thrown;
    }

    /** Like {@code thenApply}, but does not wrap failures in a {@link CompletionException}. */
    public static <F, T extends @Nullable Object> CompletableFuture<T> map(
            CompletableFuture<F> source, Function<F, T> conversion) {
        CompletableFuture<T> converted = CommandFuture.like(source);
        var _ = source.whenComplete((value, failure) -> {
            try {
                if (failure == null) {
                    converted.complete(conversion.apply(value));
                } else {
                    converted.completeExceptionally(failure);
                }
            } catch (Throwable thrown) {
                converted.completeExceptionally(thrown);
            }
        });
        return converted;
    }

    /** Waits for a task that does I/O, and throws its {@link IOException} or unchecked exception unwrapped. */
    public static <T> T awaitIo(Future<T> task) throws IOException, InterruptedException {
        try {
            return task.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        }
    }
}
