// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.endpoint;

import io.paxos.ClientGateway;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.connect.EventLoops;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs the application's {@link ClientGuard} outside the event loops. Thread-safe. */
public final class EndpointGuard {

    private static final int THREADS_MAX = 4;
    private static final int IDLE_SECONDS = 2;

    private final ClientGuard guard;
    private final int userSessionsMax;
    private final ThreadPoolExecutor pool;
    private final AtomicLong generation = new AtomicLong();

    /** Creates no thread yet. */
    public EndpointGuard(ClientGuard guard, ClientGateway gateway, int userSessionsMax) {
        this.guard = guard;
        this.userSessionsMax = userSessionsMax;
        // A connection queues one task at a time, and closing it removes the task. That bounds the queue.
        this.pool = new ThreadPoolExecutor(
                THREADS_MAX,
                THREADS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                EventLoops.daemonThreadFactory("paxos-" + gateway.node() + "-clients-guard"));
        pool.allowCoreThreadTimeOut(true);
    }

    int userSessionsMax() {
        return userSessionsMax;
    }

    /** Returns a number that changes whenever earlier verdicts may be out of date. */
    long generation() {
        return generation.get();
    }

    void invalidateVerdicts() {
        generation.incrementAndGet();
    }

    /** Asks the guard. Cancelling the future removes a check that has not started. */
    @SuppressWarnings("FutureReturnValueIgnored") // the stage only removes the task
    CompletableFuture<Optional<ClientRight>> check(ClientLogin login) {
        CompletableFuture<Optional<ClientRight>> verdict = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                verdict.complete(Objects.requireNonNull(guard.check(login), "the guard returned null"));
            } catch (Throwable thrown) { // errors too, or an open connection would keep its right
                verdict.completeExceptionally(thrown);
            }
        };
        try {
            pool.execute(task);
        } catch (RejectedExecutionException closed) {
            verdict.cancel(false);
        }
        verdict.exceptionally(failure -> {
            pool.remove(task);
            return Optional.empty();
        });
        return verdict;
    }

    /** Ends the threads. Call it after the channels are closed. */
    public void shutDown() {
        pool.shutdown();
    }
}
