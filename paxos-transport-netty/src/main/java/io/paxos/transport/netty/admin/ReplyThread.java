// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A thread that builds replies, with a bounded queue. */
final class ReplyThread {

    private final ScheduledExecutorService executor;
    private final Semaphore capacity = new Semaphore(HttpListener.CONNECTIONS_MAX);

    ReplyThread(String name) {
        this.executor = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory(name, true));
    }

    CompletableFuture<HttpReply> build(Supplier<HttpReply> work) {
        return begin(() -> work.get().now());
    }

    /** Starts work that completes later. It keeps its place in the queue until then. */
    CompletableFuture<HttpReply> begin(Supplier<CompletableFuture<HttpReply>> work) {
        if (!capacity.tryAcquire()) {
            return HttpReply.unavailable("too many requests are waiting; try again")
                    .now();
        }
        return CompletableFuture.completedFuture(work)
                .thenComposeAsync(Supplier::get, executor)
                .whenComplete((reply, failure) -> capacity.release());
    }

    void everySecond(Runnable work) {
        var _ = executor.scheduleWithFixedDelay(work, 0, 1, TimeUnit.SECONDS);
    }

    void close() {
        executor.shutdown();
    }
}
