// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.concurrent.CompletableFuture;

/** A query whose answers a listener follows. See {@link ReplicatedLog#watch}. Thread-safe. */
public interface Watch extends AutoCloseable {

    /** Returns whether a node that knows a leader serves this watch. If not, the last answer may be stale. */
    boolean isConnected();

    /**
     * Returns a future that completes when the watch, or its node or client, is closed. It fails if the listener or the
     * query throws, the watch exceeds a limit, or its node fails or is removed.
     */
    CompletableFuture<Void> ended();

    /** Ends the watch. Does not wait for a delivery that is in progress. Idempotent. */
    @Override
    void close();
}
