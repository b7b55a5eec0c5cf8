// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.hostlog.HostLogOptions;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Writes the host log of one process in virtual time. A crash executes a random part of the batch in progress. */
final class SimulatedHostLogWriter {
    private static final int BATCH_DISK_CALLS_MAX = 3;
    private static final int CHECKPOINT_DISK_CALLS_MAX = 12;

    private final SimulatedHostProcess process;
    private final SimulatedHost host;
    private final HostCluster cluster;
    private boolean isWoken;
    private @Nullable Runnable batchInProgress;

    SimulatedHostLogWriter(SimulatedHostProcess process, SimulatedHost host, HostCluster cluster) {
        this.process = process;
        this.host = host;
        this.cluster = cluster;
    }

    /** Most runs have few groups, so even a single busy replica usually shares. Files hold 4 to 32 batches. */
    static HostLogOptions drawOptions(SplittableRandom random) {
        HostLogOptions.Sharing sharing = switch (random.nextInt(8)) {
            case 0 -> HostLogOptions.Sharing.NEVER;
            case 1 -> HostLogOptions.Sharing.WHEN_CROWDED;
            default -> HostLogOptions.Sharing.ALWAYS;
        };
        return new HostLogOptions(
                sharing, (16 << 10) << random.nextInt(4), random.nextInt(1, 4), random.nextLong(50, 2_000), true);
    }

    void wake() {
        isWoken = true;
        cluster.scheduler().after(1, this::beginBatch);
    }

    private void beginBatch() {
        if (isWoken && batchInProgress == null && !process.hasEnded()) {
            isWoken = false;
            batchInProgress = process.core().journals().log().takeBatch();
            cluster.scheduler().after(host.placementNode().forceMicros(), this::finishBatch);
        }
    }

    private void finishBatch() {
        Runnable batch = batchInProgress;
        batchInProgress = null;
        if (batch != null) {
            batch.run();
            beginBatch();
        }
    }

    void die() {
        int callsMax = host.random.nextBoolean() ? BATCH_DISK_CALLS_MAX : CHECKPOINT_DISK_CALLS_MAX;
        host.storage().logDirectory().losePowerAtCall(1 + host.random.nextInt(callsMax));
        finishBatch();
    }
}
