// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.channel.Channel;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports a client that reads no replies while the server reads none of its requests. A client that sends a long
 * pipeline before it reads stays in this state indefinitely. Runs on the event loop.
 */
final class BlockedClientWarning {
    static final int DELAY_SECONDS = 3;

    private final Channel channel;
    private final Consumer<String> log;
    private @Nullable Future<?> timer;

    BlockedClientWarning(Channel channel, Consumer<String> log) {
        this.channel = channel;
        this.log = log;
    }

    /** Starts the delay if the client has become blocked, and ends it otherwise. */
    void update() {
        if (channel.config().isAutoRead() || channel.isWritable() || !channel.isActive()) {
            reset();
        } else if (timer == null) {
            timer = channel.eventLoop().schedule(this::warn, DELAY_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Ends the delay, because the client has received replies or has disconnected. */
    void reset() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void warn() {
        log.accept("client " + channel.remoteAddress() + " has left its replies unread for " + DELAY_SECONDS
                + " s, so its further requests wait. It must read while it sends, or use pipelines of at most "
                + KvConnection.WAITING_MAX + " commands and " + KvConnection.WAITING_BYTES_MAX
                + " bytes, including replies");
    }
}
