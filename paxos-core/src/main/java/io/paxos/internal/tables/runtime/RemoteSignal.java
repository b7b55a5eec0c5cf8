// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Watch;
import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.tables.remote.TableQuery;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports each change of a queue to the workers of a remote client. If its watch fails, for example at the client's
 * limit, it signals and tries again after a pause. The workers then poll. Thread-safe.
 */
final class RemoteSignal implements Watch {
    private static final Executor AFTER_PAUSE = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final ClusterLink link;
    private final byte[] query;
    private final Runnable signal;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Watch current;

    RemoteSignal(ClusterLink link, byte[] prefix, Runnable signal) {
        this.link = link;
        this.query = new TableQuery.ReadVersion(prefix).encode();
        this.signal = signal;
        connect();
    }

    private void connect() {
        Watch watch = link.watch(query, _ -> signal.run());
        current = watch;
        if (ended.isDone()) {
            watch.close();
        }
        var _ = watch.ended().whenComplete((_, failure) -> {
            if (failure != null && !ended.isDone()) {
                signal.run();
                AFTER_PAUSE.execute(this::connect);
            }
        });
    }

    @Override
    public boolean isConnected() {
        Watch watch = current;
        return watch != null && watch.isConnected();
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended;
    }

    @Override
    public void close() {
        ended.complete(null);
        Optional.ofNullable(current).ifPresent(Watch::close);
    }
}
