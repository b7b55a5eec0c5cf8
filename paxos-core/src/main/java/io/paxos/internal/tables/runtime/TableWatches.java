// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.OverloadedException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.Watch;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableReplica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The watches of one node's tables. They share one watch of the node, so a change costs only the watches of its table.
 * Each busy listener has a thread of its own. A listener that throws stays, and the health reports it. Thread-safe.
 */
public final class TableWatches {
    /** Maximum number of the application's watches. */
    public static final int WATCHES_MAX = 1_024;

    private static final Logger LOG = Loggers.of(TableWatches.class);
    private static final long IDLE_SECONDS = 5;

    private final PaxosNode node;
    private final TableReplica replica;
    private final Consumer<Throwable> onError;

    /** It needs no shutdown, because idle threads end. */
    private final Executor threads;

    // Guarded by this object's monitor.
    private final Map<Long, Set<TableWatch>> byTable = new HashMap<>();
    private final Set<TableWatch> unstarted = new LinkedHashSet<>();
    private @Nullable Watch shared;
    private int count;
    private long seenVersion;
    private boolean isReading;
    private boolean lacksNodeWatch;

    /** @param onError receives the failure to start a thread */
    TableWatches(PaxosNode node, TableReplica replica, Consumer<Throwable> onError) {
        this.node = node;
        this.replica = replica;
        this.onError = onError;
        ThreadFactory factory = Thread.ofPlatform()
                .daemon()
                .name("paxos-" + node.node() + "-tables-watch")
                .factory();
        this.threads = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    /**
     * Starts a watch of the table with this prefix.
     *
     * @throws OverloadedException beyond {@link #WATCHES_MAX}
     */
    public Watch start(byte[] prefix, String table, Runnable listener) {
        return add(new TableWatch(prefix, table, listener, true));
    }

    /** Starts a watch for the library. The signal runs on the node's thread for callbacks, and must not block. */
    Watch signal(byte[] prefix, String name, Runnable signal) {
        return add(new TableWatch(prefix, name, signal, false));
    }

    private Watch add(TableWatch watch) {
        synchronized (this) {
            if (watch.isOfApplication && count >= WATCHES_MAX) {
                throw CallFailures.refusal(
                        Outcome.Reason.OVERLOADED,
                        "this node has its maximum of " + WATCHES_MAX + " watches of tables; close one, or share it");
            }
            count += watch.isOfApplication ? 1 : 0;
            byTable.computeIfAbsent(watch.table, table -> new LinkedHashSet<>()).add(watch);
            unstarted.add(watch);
        }
        connect();
        return watch;
    }

    /** Starts the node's watch, and the first read of new watches. The timer repeats this after a failure. */
    void connect() {
        Watch started = null;
        List<TableWatch> first = List.of();
        synchronized (this) {
            if (shared == null && !byTable.isEmpty()) {
                started = node.watch(TableReplica.anyChangeQuery(), answer -> onChange());
                shared = started;
            }
            if (!isReading && !unstarted.isEmpty()) {
                isReading = true;
                first = List.copyOf(unstarted);
            }
        }
        if (started != null) {
            Watch watch = started;
            var _ = watch.ended().whenComplete((nothing, failure) -> onSharedEnded(watch, failure));
        }
        if (!first.isEmpty()) {
            List<TableWatch> waiting = first;
            var _ = node.read(ReadLevel.LINEARIZABLE, () -> true)
                    .whenComplete((read, failure) -> onFirstRead(waiting, failure == null));
        }
    }

    private void onFirstRead(List<TableWatch> waiting, boolean isDone) {
        synchronized (this) {
            isReading = false;
            if (isDone) {
                waiting.forEach(unstarted::remove);
            }
        }
        if (isDone) {
            waiting.forEach(TableWatch::schedule);
            connect();
        }
    }

    private void onChange() {
        List<TableWatch> changed = new ArrayList<>();
        synchronized (this) {
            lacksNodeWatch = false;
            long since = seenVersion;
            seenVersion = replica.changeVersion();
            for (long table : replica.changedAmong(byTable.keySet(), since)) {
                changed.addAll(byTable.getOrDefault(table, Set.of()));
            }
            changed.removeIf(unstarted::contains);
        }
        changed.forEach(TableWatch::schedule);
    }

    private void onSharedEnded(Watch watch, @Nullable Throwable failure) {
        List<TableWatch> ending;
        synchronized (this) {
            if (!watch.equals(shared)) {
                return;
            }
            shared = null;
            lacksNodeWatch = failure instanceof OverloadedException;
            ending = lacksNodeWatch ? List.of() : all().toList();
        }
        ending.forEach(each -> run(() -> each.end(failure))); // A callback of one must not delay the others.
    }

    private Stream<TableWatch> all() {
        return byTable.values().stream().flatMap(Set::stream);
    }

    private void remove(TableWatch watch) {
        Watch unused = null;
        synchronized (this) {
            Set<TableWatch> same = byTable.get(watch.table);
            if (same == null || !same.remove(watch)) {
                return;
            }
            count -= watch.isOfApplication ? 1 : 0;
            unstarted.remove(watch);
            if (same.isEmpty()) {
                byTable.remove(watch.table);
            }
            if (byTable.isEmpty()) {
                unused = shared;
                shared = null;
                lacksNodeWatch = false;
            }
        }
        if (unused != null) {
            unused.close();
        }
    }

    private void run(Runnable task) {
        try {
            threads.execute(task);
        } catch (OutOfMemoryError noThread) {
            onError.accept(noThread);
        }
    }

    synchronized List<String> problems() {
        Stream<String> own = lacksNodeWatch
                ? Stream.of("the watches and queues of tables wait, because the node refuses a further watch")
                : Stream.empty();
        return Stream.concat(own, all().flatMap(watch -> Stream.ofNullable(watch.problem)))
                .distinct()
                .sorted()
                .toList();
    }

    private final class TableWatch implements Watch {
        private final long table;
        private final String name;
        private final Runnable listener;
        private final boolean isOfApplication;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        /** Set while the last call has failed. */
        private volatile @Nullable String problem;

        /** Only the delivering thread uses this. */
        private long deliveredVersion = -1;

        // Guarded by this object's monitor.
        private boolean isDue;
        private boolean isDelivering;
        private boolean isClosed;

        TableWatch(byte[] prefix, String name, Runnable listener, boolean isOfApplication) {
            this.table = RowKeys.tableOf(prefix);
            this.name = name;
            this.listener = listener;
            this.isOfApplication = isOfApplication;
        }

        void schedule() {
            synchronized (this) {
                isDue = true;
                if (isDelivering) {
                    return;
                }
                isDelivering = true;
            }
            if (isOfApplication) {
                run(this::deliver);
            } else {
                deliver();
            }
        }

        private synchronized boolean takeChange() {
            isDelivering = isDue && !isClosed;
            isDue = false;
            return isDelivering;
        }

        /** Logs only the first failure of a series. */
        private void deliver() {
            while (takeChange()) {
                long version = replica.changeVersionOf(table);
                if (version == deliveredVersion) {
                    continue;
                }
                deliveredVersion = version;
                try {
                    listener.run();
                    problem = null;
                } catch (Throwable thrown) {
                    if (problem == null) {
                        LOG.warn(
                                "the watch of the table {} has thrown; it runs again at the next change", name, thrown);
                    }
                    problem = "the watch of the table " + name + " has thrown a "
                            + thrown.getClass().getName();
                }
            }
        }

        void end(@Nullable Throwable failure) {
            synchronized (this) {
                isClosed = true;
            }
            remove(this);
            if (failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(failure);
            }
        }

        @Override
        public boolean isConnected() {
            synchronized (TableWatches.this) {
                return shared != null && shared.isConnected() && !unstarted.contains(this) && !ended.isDone();
            }
        }

        @Override
        public CompletableFuture<Void> ended() {
            return ended;
        }

        @Override
        public void close() {
            end(null);
        }
    }
}
