// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import io.paxos.BackupListener;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.backup.ChunkPipe;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.node.backup.BackupWriter;
import io.paxos.internal.node.callback.BackgroundCall;
import io.paxos.internal.storage.FileStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A replica's part in each {@link ConsistentBackup}, which another host may run. Thread-safe. No method blocks.
 *
 * <p>Overlapping backups share one snapshot, because a second one could replace the first. The replica keeps it until
 * each backup has ended, or has not renewed its lease.
 */
public final class ServedBackup {

    private static final int BACKUPS_MAX = 16;
    private static final long LEASE_MILLIS_MAX = Duration.ofHours(1).toMillis();
    private static final byte[] NO_BYTES = {};

    private static final class Lease {
        long endMillis;

        @Nullable
        ChunkPipe pipe;

        void closePipe() {
            if (pipe != null) {
                pipe.fail(new IOException("the backup has ended"));
                pipe = null;
            }
        }
    }

    private final RunningNode node;

    // Guarded by this object.
    private final Map<Long, Lease> leases = new HashMap<>();
    private @Nullable CompletableFuture<?> snapshot;

    public ServedBackup(RunningNode node) {
        this.node = node;
    }

    /** See {@link ReplicaCall#prepareBackup}. */
    public CompletableFuture<?> prepare(long backup, Duration lease, Duration timeout) {
        if (!admit(backup, lease)) {
            return CompletableFuture.failedFuture(
                    new IOException("the replica serves " + BACKUPS_MAX + " other backups; wait for them"));
        }
        Duration catchUpTimeout = node.configuration().submitTimeout();
        return node.catchUp(timeout.compareTo(catchUpTimeout) < 0 ? timeout : catchUpTimeout)
                .thenCompose(caughtUp -> sharedSnapshot());
    }

    private synchronized boolean admit(long backup, Duration lease) {
        long nowMillis = RelayThread.nowMillis();
        leases.values().removeIf(other -> other.endMillis <= nowMillis);
        if (leases.isEmpty()) {
            snapshot = null;
        }
        if (leases.size() >= BACKUPS_MAX) {
            return false;
        }
        leases.putIfAbsent(backup, new Lease());
        keep(backup, lease);
        return true;
    }

    /** If the snapshot fails, an older one and the log may be enough. */
    private synchronized CompletableFuture<?> sharedSnapshot() {
        if (snapshot == null) {
            snapshot = node.snapshot().exceptionally(failed -> 0L);
        }
        return snapshot;
    }

    /** Returns whether any backup has an unexpired lease. Closing the replica would fail that backup. */
    public synchronized boolean isLeased() {
        long nowMillis = RelayThread.nowMillis();
        return leases.values().stream().anyMatch(lease -> lease.endMillis > nowMillis);
    }

    /** See {@link ReplicaCall#keepForBackup}. */
    public synchronized void keep(long backup, Duration lease) {
        Lease known = leases.get(backup);
        if (known == null) {
            return;
        }
        long nowMillis = RelayThread.nowMillis();
        long millis = Math.min(lease.toMillis(), LEASE_MILLIS_MAX);
        known.endMillis = nowMillis + millis;
        if (millis <= 0) {
            leases.remove(backup);
            known.closePipe();
        }
        long endMillis =
                leases.values().stream().mapToLong(each -> each.endMillis).reduce(nowMillis, Math::max);
        node.runtime().keepForBackup(endMillis - nowMillis);
    }

    /** See {@link ReplicaCall#slotAt}. */
    public CompletableFuture<ReadResult<byte[]>> slotAt(ReadLevel level, Duration timeout) {
        return node.read(
                level,
                () -> {
                    node.rules().exchange().reads().useNoKeys();
                    return NO_BYTES;
                },
                timeout);
    }

    /** See {@link ReplicaCall#backupChunk}. */
    public synchronized CompletableFuture<byte[]> chunk(long backup, long slot, long offset) {
        Lease lease = leases.get(backup);
        if (lease != null && offset == 0) {
            lease.closePipe();
            ChunkPipe opened = new ChunkPipe();
            lease.pipe = opened;
            var _ = BackgroundCall.start("paxos-" + node.node() + "-backup", () -> write(slot, opened));
        }
        return lease == null || lease.pipe == null
                ? CompletableFuture.failedFuture(new IOException("the replica has restarted, or has ended the backup"))
                : lease.pipe.read(offset);
    }

    private void write(long slot, ChunkPipe out) {
        var writer = new BackupWriter(
                new FileStorage(node.configuration().directory()),
                new ListenerObserver(new BackupListener() {}),
                node.epochMicros() / 1_000,
                false);
        try {
            var _ = writer.endingAt(slot).writeToStream(out);
            out.finish();
        } catch (IOException | RuntimeException failed) {
            forgetSnapshot();
            out.fail(failed);
        }
    }

    /** The snapshot may be deleted or damaged, so the next attempt takes a new one. */
    private synchronized void forgetSnapshot() {
        snapshot = null;
    }
}
