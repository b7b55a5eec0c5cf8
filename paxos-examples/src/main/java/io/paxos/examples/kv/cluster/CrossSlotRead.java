// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.JointRead;
import io.paxos.KeyMovedException;
import io.paxos.PaxosHost;
import io.paxos.ReadAtTimeException;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.redis.InvalidArgumentException;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.internal.base.jvm.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One read of several hash slots. It takes no lock, and is never weak, because it could then show half a transaction.
 * One group needs a plain read, and several need a {@link JointRead}.
 *
 * <p>Watched keys are checked afterwards. A key that is unchanged then was also unchanged during the read.
 */
final class CrossSlotRead {

    /** Maximum number of commands that one request has in flight. */
    private static final int COMMANDS_MAX = 256;

    private static final long RETRY_MILLIS = 20;

    private final ClusterRoutes routes;
    private final KvCommand command;
    private final long deadlineNanos;

    CrossSlotRead(ClusterRoutes routes, KvCommand command) {
        this.routes = routes;
        this.command = command;
        this.deadlineNanos = System.nanoTime() + routes.replicas().timeout.toNanos();
    }

    CompletableFuture<byte[]> run() {
        try {
            var divided = CrossSlotCommand.ofRead(command, Objects.requireNonNull(routes.map()));
            return query(divided)
                    .thenCompose(answers -> checkWatches(divided, answers))
                    .exceptionallyCompose(this::onFailed);
        } catch (InvalidArgumentException e) {
            return CompletableFuture.completedFuture(e.reply());
        }
    }

    private CompletableFuture<List<byte[]>> query(CrossSlotCommand divided) {
        PaxosHost<?> host = routes.replicas().host;
        List<KvCommand> queries = divided.commands;
        if (queries.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        if (queries.size() == 1) {
            return host.log(divided.targetOf(queries.get(0)))
                    .query(ReadLevel.LINEARIZABLE, queries.get(0).encode(), timeLeft())
                    .thenApply(read -> List.of(read.value()));
        }
        JointRead read = host.jointRead();
        queries.forEach(query -> read.add(divided.targetOf(query), query.encode()));
        return read.run(timeLeft()).thenApply(JointRead.Answers::values);
    }

    private CompletableFuture<byte[]> checkWatches(CrossSlotCommand divided, List<byte[]> answers) {
        return submitEach(routes, divided.conditions)
                .thenApply(checks -> checks.stream().allMatch(check -> RespReply.numberOf(check) == 1)
                        ? divided.replyTo(answers)
                        : RespReply.nullArray());
    }

    /** Waits for the layout after a split, and for commit time after the cluster's start. */
    private CompletableFuture<byte[]> onFailed(Throwable failure) {
        Throwable cause = Futures.causeOf(failure);
        boolean mayPass = cause instanceof KeyMovedException || cause instanceof ReadAtTimeException;
        if (!mayPass || timeLeft().toMillis() <= 2 * RETRY_MILLIS) {
            return CompletableFuture.completedFuture(LogErrors.replyToRead(failure));
        }
        var later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        return CompletableFuture.runAsync(() -> {}, later).thenCompose(none -> run());
    }

    private Duration timeLeft() {
        return Duration.ofMillis(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
    }

    /** Submits independent commands of one hash slot each, and returns their results in order. */
    static CompletableFuture<List<byte[]>> submitEach(ClusterRoutes routes, List<KvCommand> commands) {
        List<CompletableFuture<byte[]>> calls = new ArrayList<>();
        for (KvCommand each : commands) {
            int awaited = calls.size() - COMMANDS_MAX;
            CompletableFuture<?> earlier = awaited < 0 ? CompletableFuture.completedFuture(true) : calls.get(awaited);
            calls.add(earlier.thenCompose(
                    done -> routes.replicas().host.forKey(each.keys().get(0)).submit(each.encode())));
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
    }
}
