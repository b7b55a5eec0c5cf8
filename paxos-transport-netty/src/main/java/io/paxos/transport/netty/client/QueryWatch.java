// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.callback.WatchDelivery;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A watch of a remote client. See {@link PaxosClient#watch}. Thread-safe. */
public final class QueryWatch implements Watch, AutoCloseable {

    private final byte[] query;
    private final WatchDelivery<ReadResult<byte[]>> delivery;
    private volatile boolean connected;

    /** Null unless the watch follows its key through a split. Only the event loop uses it. */
    private @Nullable FollowedKey key;

    QueryWatch(byte[] query, Consumer<ReadResult<byte[]>> listener, Consumer<QueryWatch> onClose) {
        this.query = query;
        this.delivery = new WatchDelivery<>(ReadResult::value, listener, () -> onClose.accept(this));
    }

    @Override
    public boolean isConnected() {
        return connected && !isClosed();
    }

    /**
     * Returns a future that completes when the watch or its client is closed. If the listener throws, the future fails
     * with that exception. It fails with a {@link RemoteReadException} if the state machine throws, or the watch
     * exceeds a limit.
     */
    @Override
    public CompletableFuture<Void> ended() {
        return delivery.ended();
    }

    @Override
    public void close() {
        end(null);
    }

    void end(@Nullable Throwable failure) {
        delivery.end(failure);
    }

    byte[] query() {
        return query;
    }

    @Nullable
    FollowedKey key() {
        return key;
    }

    void follow(FollowedKey followed) {
        key = followed;
    }

    boolean isClosed() {
        return delivery.isClosed();
    }

    void setConnected(boolean value) {
        connected = value;
    }

    /** Replaces any undelivered answer. Returns true if the caller must schedule {@link #deliver}. */
    boolean offer(ReadResult<byte[]> result) {
        return delivery.offer(result);
    }

    void deliver() {
        delivery.deliver();
    }
}
