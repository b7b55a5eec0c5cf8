// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.Watch;
import io.paxos.transport.netty.internal.client.RemoteWatch;
import java.util.concurrent.CompletableFuture;

/** A watch of a remote client. See {@link PaxosClient#watch}. Thread-safe. */
public final class QueryWatch implements Watch, AutoCloseable {

    private final RemoteWatch watch;

    QueryWatch(RemoteWatch watch) {
        this.watch = watch;
    }

    @Override
    public boolean isConnected() {
        return watch.isConnected();
    }

    /**
     * Returns a future that completes when the watch or its client is closed. If the listener throws, the future fails
     * with that exception. It fails with a {@link RemoteReadException} if the state machine throws, or the watch
     * exceeds a limit.
     */
    @Override
    public CompletableFuture<Void> ended() {
        return watch.ended();
    }

    @Override
    public void close() {
        watch.close();
    }
}
