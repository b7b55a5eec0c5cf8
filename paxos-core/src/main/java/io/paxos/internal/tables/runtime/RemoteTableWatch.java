// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.Watch;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableQuery;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A watch of one table through a remote client. The member pushes the table's version, and the listener then reads the
 * rows. If that read fails, the listener runs again, because the table may not change a second time. Thread-safe.
 */
final class RemoteTableWatch implements Watch {
    private static final Logger LOG = Loggers.of(RemoteTableWatch.class);

    private final RemoteReader reader;
    private final Duration timeout;
    private final String table;
    private final Consumer<RowSource> listener;
    private final Watch versions;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean isBehind;

    // Guarded by this object's monitor.
    private boolean isDue;
    private boolean isDelivering;

    /** Only the delivering thread uses this. */
    private boolean hasWarned;

    RemoteTableWatch(ClusterLink link, RemoteReader reader, byte[] prefix, String table, Consumer<RowSource> listener) {
        this.reader = reader;
        this.timeout = link.defaultTimeout();
        this.table = table;
        this.listener = listener;
        this.versions = link.watch(new TableQuery.ReadVersion(prefix).encode(), _ -> schedule());
        var _ = versions.ended().whenComplete((_, failure) -> {
            if (failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(failure);
            }
        });
    }

    private synchronized void schedule() {
        isDue = true;
        if (!isDelivering) {
            isDelivering = true;
            Thread.ofVirtual().name("paxos-client-tables-watch").start(this::deliver);
        }
    }

    private synchronized boolean takeChange() {
        isDelivering = isDue && !ended.isDone();
        isDue = false;
        return isDelivering;
    }

    private void deliver() {
        while (takeChange()) {
            for (RuntimeException failure = show(); failure != null && !ended.isDone(); failure = show()) {
                isBehind = true;
                if (!(failure instanceof PaxosException known && known.isTransient())) {
                    ended.completeExceptionally(failure);
                    versions.close();
                    return;
                }
                warn(failure);
                PagedRuns.pause();
            }
            isBehind = false;
        }
    }

    /** Returns the failure of a read, or null. The client's reads include each answer of its watches. */
    private @Nullable RuntimeException show() {
        try (RemoteRows state = reader.open(ReadLevel.LOCAL, () -> timeout)) {
            try {
                listener.accept(state);
                hasWarned &= state.failure() != null;
            } catch (Throwable thrown) {
                if (state.failure() == null) {
                    warn(thrown);
                }
            }
            return state.failure();
        }
    }

    /** Logs only the first failure of a series. */
    private void warn(Throwable thrown) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("the watch of the table {} has thrown; it runs again", table, thrown);
        }
    }

    @Override
    public boolean isConnected() {
        return versions.isConnected() && !isBehind;
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended;
    }

    @Override
    public void close() {
        ended.complete(null);
        versions.close();
    }
}
