// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.transport.netty.client.LoginRefusedException;
import io.paxos.transport.netty.client.PaxosClient;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A caller of {@link PaxosClient#awaitReady}.
 *
 * @param failure completes on the event loop: empty if the client is ready, and with the reason otherwise
 */
public record ReadyWaiter(long deadlineMillis, CompletableFuture<Optional<Outcome>> failure) implements Call {

    /** Blocks until the client is ready, or throws the {@link PaxosException} that explains why it is not. */
    public void await() {
        try {
            failure.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            fail(Outcome.Reason.NO_LEADER, "interrupted before the client was ready");
        } catch (ExecutionException refused) {
            throw new LoginRefusedException(
                    String.valueOf(Objects.requireNonNull(refused.getCause()).getMessage()));
        }
        failure.join().ifPresent(Outcome::resultOrThrow);
    }

    void onReady() {
        failure.complete(Optional.empty());
    }

    public void onLoginRefused(String text) {
        failure.completeExceptionally(new LoginRefusedException(text));
    }

    @Override
    public void refuse(Outcome.Reason reason, String text, FutureCompleter completer) {
        fail(reason, text);
    }

    void fail(Outcome.Reason reason, String detail) {
        failure.complete(Optional.of(new Outcome.Refused(reason, detail)));
    }
}
