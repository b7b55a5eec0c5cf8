// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.StateMachine;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.storage.FileStorage;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;

/** Measures the replicas and the volume of a running host. Thread-safe. */
final class MeasuredCapacity<M extends StateMachine> implements CapacitySource {
    private static final Logger LOG = Loggers.of("io.paxos.PaxosHost");

    private final HostConfiguration<M> configuration;
    private final Supplier<OptionalLong> freeBytes;
    private final IntFunction<Optional<NodeHandle<M>>> replicas;
    private volatile long diskTotalBytes = -1;
    private volatile boolean hasWarned;

    MeasuredCapacity(
            HostConfiguration<M> configuration,
            Supplier<OptionalLong> freeBytes,
            IntFunction<Optional<NodeHandle<M>>> replicas) {
        this.configuration = configuration;
        this.freeBytes = freeBytes;
        this.replicas = replicas;
    }

    MeasuredCapacity(HostRuntime<M> host) {
        this(host.configuration, () -> host.placementNode().diskFreeBytes(), host::group);
    }

    @Override
    public long stateBytesMax() {
        return configuration.stateBytesMax();
    }

    @Override
    public long diskFreeBytes() {
        return freeBytes.get().orElse(Long.MAX_VALUE);
    }

    @Override
    public long diskTotalBytes() {
        if (diskTotalBytes < 0) { // The directory of a new host does not exist when this object is created.
            diskTotalBytes = new FileStorage(HostDirectory.measuredIn(configuration.directory())).totalBytes();
        }
        return diskTotalBytes;
    }

    @Override
    public long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public boolean isHeapShort() {
        return HeapUse.isShort();
    }

    @Override
    public boolean isHeapNearlyFull() {
        return HeapUse.isNearlyFull();
    }

    @Override
    public int wokenStatesMax() {
        return HeapUse.wokenStatesMax();
    }

    @Override
    public OptionalLong stateBytes(int group) {
        NodeHandle<M> replica = replicas.apply(group).orElse(null);
        DriverStatus status = replica == null ? null : replica.node().runtime().status();
        if (replica == null || status == null || status.loading()) {
            return OptionalLong.empty();
        }
        ToLongFunction<? super M> measure = configuration.stateBytes();
        if (measure == null) {
            return OptionalLong.of(status.snapshots().bytes());
        }
        TaskHealth tasks = replica.node().runtime().tasks();
        try {
            long bytes = tasks.call(MonitoredTask.STATE_SIZE, () -> measure.applyAsLong(replica.stateMachine()));
            tasks.onSuccess(MonitoredTask.STATE_SIZE);
            return OptionalLong.of(bytes);
        } catch (RuntimeException thrown) {
            tasks.onFailure(MonitoredTask.STATE_SIZE, thrown);
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn("{}: the function of stateBytesMax failed for group {}", configuration.node(), group, thrown);
            }
            return OptionalLong.empty();
        }
    }
}
