// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import io.paxos.BackupInfo;
import io.paxos.BackupListener;
import io.paxos.BackupReport;
import io.paxos.ReadResult;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.node.backup.BackupWriter;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.PathCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A backup of a running node. It includes every command that was acknowledged before {@link #begin}. */
public record NodeBackup(RunningNode node, CompletableFuture<ReadResult<@Nullable Void>> confirmation) {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

    /** Asks a quorum whether the node is up to date, without waiting. */
    public static NodeBackup begin(RunningNode node) {
        return new NodeBackup(node, node.catchUp());
    }

    /** Implements {@code PaxosNode.backup}. */
    public static BackupReport write(RunningNode node, Path file) throws IOException, InterruptedException {
        node.prepareToBlock();
        BackupWriter.checkTarget(PathCheck.locate(node.configuration().directory()), file);
        return new BackupReport(Map.of(file, begin(node).writeTo(file, new BackupListener() {})), List.of(), List.of());
    }

    /** Continues without a new snapshot if that fails, because an older one and the log may be enough. */
    public BackupInfo writeTo(Path file, BackupListener listener) throws IOException, InterruptedException {
        long slot = confirmedSlot();
        String obstacle = takeSnapshot(slot);
        BackupInfo info;
        try {
            info = DirectoryBackups.copy(node.configuration().directory(), file, listener, node::epochMicros);
        } catch (IOException failed) {
            throw obstacle.isEmpty() ? failed : new IOException(IoFailures.describe(failed) + obstacle, failed);
        }
        if (info.slot() < slot) {
            throw new IOException(file + " ends at slot " + info.slot() + ", before the acknowledged slot " + slot
                    + "; repeat the backup" + obstacle);
        }
        return info;
    }

    private long confirmedSlot() throws IOException, InterruptedException {
        try {
            return confirmation.get().slot();
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            throw new IOException(
                    node.node() + " cannot confirm that it is up to date (" + cause.getMessage()
                            + "); back up another member, or copy its files with Backup if the majority is lost",
                    cause);
        }
    }

    /** Returns a sentence that explains a failure, or the empty string. */
    private String takeSnapshot(long slot) throws InterruptedException {
        try {
            if (awaitSnapshot() < slot) { // It has joined a snapshot that began before the confirmation.
                var _ = awaitSnapshot();
            }
            return "";
        } catch (ExecutionException failed) {
            return ". A new snapshot has failed: " + failed.getCause();
        } catch (TimeoutException late) {
            return ". A new snapshot has not ended within " + SNAPSHOT_TIMEOUT.toMinutes() + " minutes";
        }
    }

    private long awaitSnapshot() throws ExecutionException, InterruptedException, TimeoutException {
        return node.snapshot().get(SNAPSHOT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
