// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.internal.connect.EventLoops;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the application's {@link ClientGuard} and {@link GroupGuard} outside the event loops. Thread-safe. */
public final class EndpointGuard implements EndpointStatus {

    private static final int THREADS_MAX = 4;
    private static final int IDLE_SECONDS = 2;

    private final ClientGuard guard;
    private final @Nullable GroupGuard groupGuard;
    final int userSessionsMax;
    private final ThreadPoolExecutor pool;
    private final TaskHealth health = new TaskHealth(System::nanoTime);
    private final AtomicLong generation = new AtomicLong();

    /** Creates no thread yet. */
    public EndpointGuard(
            ClientGuard guard, @Nullable GroupGuard groupGuard, SessionGateway gateway, int userSessionsMax) {
        this.guard = guard;
        this.groupGuard = groupGuard;
        this.userSessionsMax = userSessionsMax;
        // A connection queues at most two tasks, and closing it removes them. That bounds the queue.
        this.pool = EventLoops.daemonPool("paxos-" + gateway.node() + "-clients-guard", THREADS_MAX, IDLE_SECONDS);
    }

    /** Returns a number that changes whenever earlier verdicts may be out of date. */
    long generation() {
        return generation.get();
    }

    void invalidateVerdicts() {
        generation.incrementAndGet();
    }

    boolean checksGroups() {
        return groupGuard != null;
    }

    /** Asks the guard. Cancelling the future removes a check that has not started. */
    CompletableFuture<Optional<ClientRight>> check(ClientLogin login) {
        return run(() -> Objects.requireNonNull(guard.check(login), "the guard returned null"));
    }

    /** Like {@link #check}, for the right in each of these groups. It is the right in the group's root. */
    CompletableFuture<Map<Integer, Optional<ClientRight>>> checkGroups(ClientLogin login, Map<Integer, Integer> roots) {
        GroupGuard asked = Objects.requireNonNull(groupGuard);
        return run(() -> {
            Map<Integer, Optional<ClientRight>> rights = new HashMap<>();
            roots.forEach((group, root) -> rights.put(
                    group, Objects.requireNonNull(asked.check(login, root), "the group guard returned null")));
            return rights;
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the stage only removes the task
    private <T> CompletableFuture<T> run(Supplier<T> check) {
        CompletableFuture<T> verdict = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                T result = health.call(MonitoredTask.ENDPOINT, check);
                health.onSuccess(MonitoredTask.ENDPOINT);
                verdict.complete(result);
            } catch (Throwable thrown) { // errors too, or an open connection would keep its right
                health.onFailure(MonitoredTask.ENDPOINT, thrown);
                verdict.completeExceptionally(thrown);
            }
        };
        try {
            pool.execute(task);
        } catch (RejectedExecutionException closed) {
            verdict.cancel(false);
        }
        verdict.whenComplete((result, failure) -> {
            if (failure != null) {
                pool.remove(task);
            }
        });
        return verdict;
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    @Override
    public List<String> problems() {
        return health.reasons();
    }

    /** Ends the threads. Call it after the channels are closed. */
    public void shutDown() {
        pool.shutdown();
    }
}
