// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.base.log.Loggers;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** The watchers of one value. A watcher that throws is removed. Thread-safe. */
public final class Watchers<T> {

    private static final Logger LOG = Loggers.of(Watchers.class);

    private final String node;
    private final CopyOnWriteArrayList<Consumer<T>> watchers = new CopyOnWriteArrayList<>();

    public Watchers(String node) {
        this.node = node;
    }

    /** Adds a watcher, and returns an action that removes it. */
    public Runnable add(Consumer<T> watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    public boolean isEmpty() {
        return watchers.isEmpty();
    }

    public void report(T value) {
        for (Consumer<T> watcher : watchers) {
            try {
                watcher.accept(value);
            } catch (RuntimeException thrown) {
                watchers.remove(watcher);
                LOG.warn("{}: removed a watcher, because it threw an exception", node, thrown);
            }
        }
    }
}
