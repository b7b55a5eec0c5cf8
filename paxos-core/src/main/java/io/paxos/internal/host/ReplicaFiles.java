// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.storage.FilePool;
import java.util.concurrent.CompletableFuture;

/** Pools the files of a host's logs, and closes those of idle replicas in the background. */
final class ReplicaFiles {
    /** A file is closed after one to two of these intervals without use. */
    private static final long SWEEP_MILLIS = 2_000;

    private final FilePool pool;
    private CompletableFuture<?> sweep = CompletableFuture.completedFuture(true);
    private long sweepDueMillis = Long.MIN_VALUE;

    ReplicaFiles(int filesMax) {
        this.pool = new FilePool(filesMax);
    }

    HostPlatform.JournalOpener pooling(HostPlatform.JournalOpener opener) {
        return (start, hasStore) ->
                opener.open(new NodeStart(pool.viewOf(start.directory()), start.cluster(), start.node()), hasStore);
    }

    void step(HostPlatform<?> platform, long nowMillis) {
        if (nowMillis >= sweepDueMillis && sweep.isDone() && pool.hasSurplus()) {
            sweepDueMillis = nowMillis + SWEEP_MILLIS;
            sweep = platform.runInBackground(() -> {
                pool.closeIdle();
                return true;
            });
        }
    }
}
