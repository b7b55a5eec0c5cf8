// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import io.paxos.internal.base.log.Loggers;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The base of every watch. Passes the answers to the listener, one at a time. A newer answer replaces one that still
 * waits, and an answer with unchanged bytes is dropped. Thread-safe.
 *
 * <p>A watch holds its query, and up to two answers. It ends if they do not fit into the {@link HeapBudget}.
 *
 * @param <T> an answer with its position
 */
public abstract class WatchDelivery<T> {

    private static final Logger LOG = Loggers.of(WatchDelivery.class);

    /** All watches of the process share one account, so that they leave space for reads. */
    private static final HeapBudget.Account ACCOUNT = HeapBudget.QUERIES.open();

    private final int queryBytes;
    private final Function<T, byte[]> bytesOf;
    private final Consumer<T> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Object lock = new Object();

    // Guarded by the lock.
    private @Nullable T pending;
    private boolean delivering;
    private boolean closed;
    private long heldBytes;
    private boolean lacksSpace;

    /** The last answer passed to the listener. Only the thread that runs {@link #deliver} uses it. */
    private byte @Nullable [] lastDelivered;

    protected WatchDelivery(int queryBytes, Function<T, byte[]> bytesOf, Consumer<T> listener) {
        this.queryBytes = queryBytes;
        this.bytesOf = bytesOf;
        this.listener = listener;
    }

    /** Runs once, before {@link #ended} completes. */
    protected abstract void onClose();

    /** Returns the failure of a watch that lacks memory. */
    protected abstract RuntimeException overloadOf(String reason);

    /** Counts the query. Call this before the first read. Returns false if the watch has ended instead. */
    public final boolean admit() {
        boolean fits;
        synchronized (lock) {
            fits = closed || tryHold(queryBytes);
        }
        if (!fits) {
            endForSpace();
        }
        return fits;
    }

    private boolean tryHold(long bytes) {
        if (bytes <= heldBytes) {
            ACCOUNT.release(heldBytes - bytes);
        } else if (!ACCOUNT.tryAdd(bytes - heldBytes)) {
            return false;
        }
        heldBytes = bytes;
        return true;
    }

    private void endForSpace() {
        end(overloadOf("the watches and other " + HeapBudget.QUERIES.describeRefusal()));
    }

    public CompletableFuture<Void> ended() {
        return ended;
    }

    public boolean isClosed() {
        synchronized (lock) {
            return closed;
        }
    }

    public void close() {
        end(null);
    }

    /** Ends the deliveries, and completes {@link #ended} on the calling thread. Only the first call has an effect. */
    public void end(@Nullable Throwable failure) {
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            pending = null;
            ACCOUNT.release(heldBytes);
        }
        onClose();
        if (failure == null) {
            ended.complete(null);
        } else {
            LOG.warn("a watch has ended with a failure", failure);
            ended.completeExceptionally(failure);
        }
    }

    /** Replaces any undelivered answer. Returns true if the caller must schedule {@link #deliver}. */
    public boolean offer(T answer) {
        synchronized (lock) {
            if (closed) {
                return false;
            }
            lacksSpace = lacksSpace || !tryHold(queryBytes + 2L * bytesOf.apply(answer).length);
            pending = lacksSpace ? null : answer;
            boolean idle = !delivering;
            delivering = true;
            return idle;
        }
    }

    /** Calls the listener until no answer waits. If the listener throws, the watch ends. */
    public void deliver() {
        try {
            for (T next = take(); next != null; next = take()) {
                byte[] bytes = bytesOf.apply(next);
                if (!Arrays.equals(bytes, lastDelivered)) {
                    lastDelivered = bytes.clone();
                    listener.accept(next);
                }
            }
            if (lacksSpace()) {
                endForSpace();
            }
        } catch (Throwable thrown) {
            end(thrown);
        }
    }

    private boolean lacksSpace() {
        synchronized (lock) {
            return lacksSpace;
        }
    }

    private @Nullable T take() {
        synchronized (lock) {
            T next = pending;
            pending = null;
            delivering = next != null;
            return next;
        }
    }
}
