// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.ReadResult;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A query whose answers a listener follows. See {@link PaxosClient#watch}. Thread-safe. */
public final class QueryWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QueryWatch.class);

    private final byte[] query;
    private final Consumer<ReadResult<byte[]>> listener;
    private final Consumer<QueryWatch> onClose;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Object lock = new Object();
    private volatile boolean connected;

    // Guarded by the lock.
    private @Nullable ReadResult<byte[]> pendingResult;
    private boolean delivering;
    private boolean closed;

    /** The last answer passed to the listener. Only the thread that runs {@link #deliver} uses it. */
    private byte @Nullable [] lastDeliveredValue;

    QueryWatch(byte[] query, Consumer<ReadResult<byte[]>> listener, Consumer<QueryWatch> onClose) {
        this.query = query;
        this.listener = listener;
        this.onClose = onClose;
    }

    /** Returns whether this watch is served by a node that knows a leader. If not, the last answer may be stale. */
    public boolean isConnected() {
        return connected && !isClosed();
    }

    /**
     * Returns a future that completes when the watch or its client is closed. If the listener throws, the future fails
     * with that exception. It fails with a {@link RemoteReadException} if the state machine throws, or the watch
     * exceeds a limit.
     */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    /** Ends the watch. Does not wait for a delivery that is in progress. Idempotent. */
    @Override
    public void close() {
        end(null);
    }

    void end(@Nullable Throwable failure) {
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            pendingResult = null;
        }
        onClose.accept(this);
        if (failure == null) {
            ended.complete(null);
        } else {
            LOG.warn("a watch has ended with a failure", failure);
            ended.completeExceptionally(failure);
        }
    }

    byte[] query() {
        return query;
    }

    boolean isClosed() {
        synchronized (lock) {
            return closed;
        }
    }

    void setConnected(boolean value) {
        connected = value;
    }

    /** Replaces any undelivered answer. Returns true if the caller must schedule {@link #deliver}. */
    boolean offer(ReadResult<byte[]> result) {
        synchronized (lock) {
            if (closed) {
                return false;
            }
            pendingResult = result;
            boolean idle = !delivering;
            delivering = true;
            return idle;
        }
    }

    void deliver() {
        try {
            for (ReadResult<byte[]> next = take(); next != null; next = take()) {
                if (!Arrays.equals(next.value(), lastDeliveredValue)) {
                    lastDeliveredValue = next.value().clone();
                    listener.accept(next);
                }
            }
        } catch (Throwable thrown) {
            end(thrown);
        }
    }

    private @Nullable ReadResult<byte[]> take() {
        synchronized (lock) {
            ReadResult<byte[]> next = pendingResult;
            pendingResult = null;
            delivering = next != null;
            return next;
        }
    }
}
