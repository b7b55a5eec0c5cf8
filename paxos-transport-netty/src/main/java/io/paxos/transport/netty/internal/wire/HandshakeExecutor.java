// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.guard.TlsDetector;
import io.paxos.transport.netty.internal.guard.TlsHandshakeLimit;
import java.util.Objects;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Computes TLS handshakes outside the event loops. A burst of new connections would otherwise delay all traffic of a
 * loop, which can include the heartbeats between members. Threads start on demand, and end when they are idle.
 */
public final class HandshakeExecutor {
    private static final int THREADS_MAX = 4;
    private static final int IDLE_SECONDS = 2;

    private final ThreadPoolExecutor pool;

    /** Creates an executor whose threads are called {@code NAME-tls}. It uses at most half of the processors. */
    public HandshakeExecutor(String name) {
        int threads = Math.max(1, Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors() / 2));
        // A connection queues one task at a time, and closing it removes the task. That bounds the queue.
        pool = EventLoops.daemonPool(name + "-tls", threads, IDLE_SECONDS);
    }

    /** Appends TLS to the channel's pipeline. The caller must limit the duration of the handshake. */
    public void addTls(Channel channel, SSLEngine engine) {
        SslHandler handler = newHandler(channel, engine);
        channel.pipeline().addLast(new TlsHandshakeLimit(handler), handler);
    }

    /** Returns a handler that adds TLS if the client begins with it. Without TLS, the policy must refuse that. */
    public TlsDetector newDetector(@Nullable TlsFactory tls, TlsDetector.Policy policy) {
        return new TlsDetector(
                channel -> newHandler(channel, Objects.requireNonNull(tls).newEngine("", 0)), policy);
    }

    private SslHandler newHandler(Channel channel, SSLEngine engine) {
        AtomicReference<@Nullable Runnable> lastTask = new AtomicReference<>();
        channel.closeFuture().addListener(closed -> pool.remove(lastTask.get()));
        SslHandler handler = new SslHandler(engine, task -> {
            lastTask.set(task);
            pool.execute(task);
        });
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    /** Ends the threads. Call it after the channels are closed. */
    public void shutDown() {
        pool.shutdown();
    }
}
