// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.node.callback.WatchDelivery;
import io.paxos.transport.netty.client.QueryWatch;
import io.paxos.transport.netty.internal.client.route.FollowedKey;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state of a {@link QueryWatch}. Thread-safe. */
public final class RemoteWatch implements Watch {

    private final byte[] query;
    private final WatchDelivery<ReadResult<byte[]>> delivery;
    private volatile boolean connected;

    /** Null unless the watch follows its key through a split. Only the event loop uses it. */
    private @Nullable FollowedKey key;

    public RemoteWatch(byte[] query, Consumer<ReadResult<byte[]>> listener, Consumer<RemoteWatch> onClose) {
        this.query = query;
        this.delivery = new WatchDelivery<>(ReadResult::value, listener, () -> onClose.accept(this));
    }

    @Override
    public boolean isConnected() {
        return connected && !isClosed();
    }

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

    public void follow(FollowedKey followed) {
        key = followed;
    }

    boolean isClosed() {
        return delivery.isClosed();
    }

    void setConnected(boolean value) {
        connected = value;
    }

    /** Replaces any undelivered answer. Returns true if the caller must schedule {@link #deliver}. */
    public boolean offer(ReadResult<byte[]> result) {
        return delivery.offer(result);
    }

    public void deliver() {
        delivery.deliver();
    }
}
