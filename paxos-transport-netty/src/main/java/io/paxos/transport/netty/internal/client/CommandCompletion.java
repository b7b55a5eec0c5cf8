// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.Outcome;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.node.client.CommandOutcome;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Receives the outcome of a command, and releases the command's reservation in the {@link InFlightLimiter}. Then
 * completes the command's future on a callback thread.
 */
public final class CommandCompletion implements Consumer<CommandOutcome>, Runnable {
    private final InFlightLimiter limiter;
    private final FutureCompleter completer;
    private final int bytes;
    private final UnaryOperator<Outcome> counter;
    private final CompletableFuture<Outcome> future = new CommandFuture<>();
    private @Nullable Outcome outcome;

    CommandCompletion(InFlightLimiter limiter, FutureCompleter completer, int bytes, UnaryOperator<Outcome> counter) {
        this.counter = counter;
        this.limiter = limiter;
        this.completer = completer;
        this.bytes = bytes;
    }

    public CompletableFuture<Outcome> future() {
        return future;
    }

    @Override
    public void accept(CommandOutcome result) {
        CommandOutcome kept = completer.tryKeep(result.resultBytes()) ? result : result.withoutResult();
        outcome = counter.apply(PublicOutcomes.of(kept, null));
        limiter.releaseCommand(bytes);
        completer.add(this, kept.resultBytes());
    }

    @Override
    public void run() {
        future.complete(Objects.requireNonNull(outcome));
    }
}
