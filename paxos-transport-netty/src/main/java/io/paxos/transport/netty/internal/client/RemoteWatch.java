// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.ReadRefusal;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.node.callback.WatchDelivery;
import io.paxos.transport.netty.internal.client.route.FollowedKey;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state of a {@link Watch}. Thread-safe. */
public final class RemoteWatch extends WatchDelivery<ReadResult<byte[]>> implements Watch {

    final byte[] query;
    private final Consumer<RemoteWatch> onClose;
    private volatile boolean connected;

    /** Null unless the watch follows its key through a split. Only the event loop uses it. */
    private @Nullable FollowedKey key;

    public RemoteWatch(byte[] query, Consumer<ReadResult<byte[]>> listener, Consumer<RemoteWatch> onClose) {
        super(query.length, ReadResult::value, listener);
        this.query = query;
        this.onClose = onClose;
    }

    @Override
    public boolean isConnected() {
        return connected && !isClosed();
    }

    @Override
    protected RuntimeException overloadOf(String reason) {
        return ReadFailures.failed(ReadRefusal.OVERLOADED, reason);
    }

    @Override
    protected void onClose() {
        onClose.accept(this);
    }

    @Nullable
    FollowedKey key() {
        return key;
    }

    public void follow(FollowedKey followed) {
        key = followed;
    }

    void setConnected(boolean value) {
        connected = value;
    }
}
