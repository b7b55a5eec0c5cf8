// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.callback.CallbackDispatcher;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The threads and limits that the replicas of one host share. */
public final class HostResources {
    private final SharedThreads threads;
    private final CallbackDispatcher callbacks;
    private final BacklogBudget backlog;
    private final WritePermits snapshotWriters;
    private final Supplier<OptionalLong> diskFreeBytes;
    private final VolumeShare.Usage volumeUsage = new VolumeShare.Usage();

    /** Starts no thread yet. If a shared thread fails later, {@code onFailure} must stop the host. */
    public HostResources(
            String host,
            long heartbeatMillis,
            long backlogBytesMax,
            int snapshotWritersMax,
            GroupMultiplexer multiplexer,
            Supplier<OptionalLong> diskFreeBytes,
            Consumer<Throwable> onFailure) {
        this.diskFreeBytes = diskFreeBytes;
        this.backlog = new BacklogBudget(backlogBytesMax);
        this.threads = new SharedThreads(
                host, NodeRuntime.tickMillisFor(heartbeatMillis), multiplexer, backlog::measure, onFailure);
        this.callbacks = new CallbackDispatcher("paxos-" + host + "-groups", null, onFailure);
        this.snapshotWriters = new WritePermits(snapshotWritersMax);
    }

    public void start() {
        threads.start();
    }

    /** Returns the last measurement of the free space. All replicas share one disk. */
    public OptionalLong diskFreeBytes() {
        return diskFreeBytes.get();
    }

    SharedThreads threads() {
        return threads;
    }

    CallbackDispatcher callbacks() {
        return callbacks;
    }

    VolumeShare.Usage volumeUsage() {
        return volumeUsage;
    }

    BacklogBudget backlog() {
        return backlog;
    }

    WritePermits snapshotWriters() {
        return snapshotWriters;
    }

    /** Call this method after all replicas have ended. */
    public void close() {
        threads.close();
        callbacks.close();
    }
}
