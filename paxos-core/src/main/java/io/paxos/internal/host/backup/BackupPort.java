// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.host.placement.Placement;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Connects a {@link BackupRun} to a host. The futures of {@link #readPlacement} and {@link #prepare} may complete on
 * any thread. All others must complete on the run's thread, so their methods may block. Only an
 * {@link java.io.IOException} causes another attempt.
 */
public interface BackupPort {
    /** Returns a future with the outcome of the call. */
    <T> CompletableFuture<T> await(CompletableFuture<T> call);

    /** Waits until the condition holds, for at most this long. */
    CompletableFuture<?> await(BooleanSupplier condition, long millis);

    /** Returns whether the host has stopped. */
    boolean hasEnded();

    boolean isReachable(NodeId host);

    /** Returns the placement as this host knows it. */
    Placement placement();

    /** Reads the placement linearizably. */
    CompletableFuture<Placement> readPlacement();

    void warning(String text);

    CompletableFuture<?> beginAttempt();

    /** Lets the source take a snapshot, and renews the lease on it until the attempt ends. */
    CompletableFuture<?> prepare(BackupRun.Source source);

    /** Returns the queries for each source's last slot up to a time. */
    JointReadRun.Queries<Long> slotQueries(List<BackupRun.Source> sources);

    /** Stores the source's backup up to the slot. A failed call results in a {@link BackupRun.SourceException}. */
    CompletableFuture<?> copy(BackupRun.Source source, long slot);

    CompletableFuture<?> writeManifest(BackupManifest manifest);

    /** Ends the leases. Deletes the copies of this attempt, unless they have a manifest. */
    CompletableFuture<?> endAttempt();
}
