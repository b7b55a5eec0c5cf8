// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.NodeClosedException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The start of a node or a host. It happens once, at the first {@link #get}. A framework can therefore inject the
 * server before the application can receive its callbacks. Thread-safe.
 *
 * @param <T> the running server
 */
public final class DeferredStart<T> {
    private final Supplier<T> starter;
    private final Runnable releaseUnused;

    // Guarded by this object's monitor.
    private final Set<Consumer<T>> actions = new LinkedHashSet<>();
    private UnaryOperator<RuntimeException> explanation = UnaryOperator.identity();
    private @Nullable RuntimeException refusal;

    private volatile @Nullable T started;

    /** @param releaseUnused frees the resources of a server that is closed before its start */
    public DeferredStart(Supplier<T> starter, Runnable releaseUnused) {
        this.starter = starter;
        this.releaseUnused = releaseUnused;
    }

    /** Wraps a server that already runs. */
    public static <T> DeferredStart<T> done(T server) {
        var start = new DeferredStart<>(() -> server, () -> {});
        start.started = server;
        return start;
    }

    /** Sets the function that replaces the exception of a failed start. */
    public synchronized void explainFailuresWith(UnaryOperator<RuntimeException> function) {
        explanation = function;
    }

    /** Returns the server, and starts it if necessary. After a failed start, each call throws that exception. */
    public T get() {
        T server = started;
        return server != null ? server : startOnce();
    }

    /** Like {@link #get}, but also waits for the start's actions, and throws if one of them has failed. */
    public synchronized T startOnce() {
        if (refusal != null) {
            throw refusal;
        }
        T server = started;
        if (server != null) {
            return server;
        }
        refusal = new IllegalStateException("the node has not started; do not use it while it restores its state");
        try {
            server = starter.get();
            refusal = null;
            started = server; // The actions may use the server, also from other threads.
            for (Consumer<T> action : List.copyOf(actions)) {
                action.accept(server);
            }
        } catch (RuntimeException failed) {
            refusal = explanation.apply(failed);
            throw refusal;
        }
        actions.clear();
        return server;
    }

    /** Runs the action at the start, or at once if that has happened. Actions run in the order of these calls. */
    public void whenStarted(Consumer<T> action) {
        if (!tryQueue(action)) {
            action.accept(get());
        }
    }

    /**
     * Like {@link #whenStarted}, for an action that returns how to undo it.
     *
     * @return undoes the action, or cancels it before the start
     */
    public Runnable registerWhenStarted(Function<T, Runnable> registration) {
        CompletableFuture<Runnable> undo = new CompletableFuture<>();
        Consumer<T> action = server -> undo.complete(registration.apply(server));
        whenStarted(action);
        return () -> {
            if (!undo.isDone()) {
                cancel(action);
            }
            undo.getNow(() -> {}).run();
        };
    }

    private boolean tryQueue(Consumer<T> action) {
        if (started != null) {
            return false;
        }
        synchronized (this) {
            return started == null && actions.add(action);
        }
    }

    private synchronized void cancel(Consumer<T> action) {
        actions.remove(action);
    }

    /** Returns the server if it has started. Otherwise prevents the start, and returns nothing. */
    public Optional<T> forbidStart() {
        return Optional.ofNullable(started).or(this::forbidUnlessStarted);
    }

    private synchronized Optional<T> forbidUnlessStarted() {
        if (started == null) {
            refusal = new NodeClosedException("the node was closed before it started");
            releaseUnused.run();
        }
        return Optional.ofNullable(started);
    }
}
