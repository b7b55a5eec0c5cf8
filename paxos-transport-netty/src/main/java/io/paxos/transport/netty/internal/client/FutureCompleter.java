// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.node.callback.CallbackDispatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the futures that one iteration of the event loop completes, and dispatches them together. */
public final class FutureCompleter {
    private static final Logger LOG = LoggerFactory.getLogger(FutureCompleter.class);

    private final CallbackDispatcher dispatcher;
    private final List<Runnable> pendingCompletions = new ArrayList<>();
    private volatile boolean closed;

    public FutureCompleter(String name, @Nullable Executor executor) {
        dispatcher = new CallbackDispatcher(
                name, executor, failure -> LOG.warn("{}: error while completing futures; continuing", name, failure));
    }

    /** Adds a task that completes one future. Until {@link #close}, only the event loop may call this. */
    public void add(Runnable completion) {
        if (closed) {
            dispatcher.execute(completion);
        } else {
            pendingCompletions.add(completion);
        }
    }

    public void flush() {
        dispatcher.executeAll(pendingCompletions);
        pendingCompletions.clear();
    }

    /** Returns whether blocked callbacks occupy almost all threads. The client must then refuse new requests. */
    public boolean isSaturated() {
        return dispatcher.isSaturated();
    }

    /** Dispatches the collected tasks. Later tasks are dispatched at once. */
    public void close() {
        closed = true;
        flush();
        dispatcher.close();
    }
}
