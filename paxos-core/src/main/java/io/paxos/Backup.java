// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.backup.BackupObserver;
import io.paxos.backup.BackupWriter;
import io.paxos.backup.RestoreWriter;
import io.paxos.backup.RestoredSlots;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.model.SnapshotId;
import io.paxos.runtime.WallClock;
import io.paxos.snapshot.SnapshotException;
import io.paxos.snapshot.SnapshotSource;
import io.paxos.storage.FileStorage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Objects;

/**
 * Copies the state of a node into a file, and makes a new cluster from such a file or from a surviving directory.
 *
 * <pre>{@code
 * node.snapshot().join();
 * Backup.copy(nodeDirectory, file);
 * Backup.restore(file, newDirectory, new ClusterId("orders-2"), new NodeId(1));
 * }</pre>
 *
 * <p>The methods work for any state machine, and never call it. They run on the calling thread, and only read their
 * source. Their memory does not grow with the state. See {@code docs/backup.md}.
 */
public final class Backup {
    private static final BackupListener LOGGING = new BackupListener() {};

    private record ListenerObserver(BackupListener listener) implements BackupObserver {
        @Override
        public void warning(String text) {
            listener.warning(text);
        }

        @Override
        public void progress(long bytesRead, long bytesTotal) {
            listener.progress(bytesRead, bytesTotal);
        }
    }

    private Backup() {}

    /**
     * Copies the newest intact snapshot of a running or stopped node. On return, the file is durable. Only its owner
     * can read it. It replaces an existing file atomically.
     *
     * @throws IOException if the directory holds no intact snapshot, or the target cannot be written
     */
    public static BackupInfo copy(Path nodeDirectory, Path target) throws IOException {
        return copy(nodeDirectory, target, LOGGING);
    }

    /** Like {@link #copy(Path, Path)}, and reports to the listener. */
    public static BackupInfo copy(Path nodeDirectory, Path target, BackupListener listener) throws IOException {
        return infoOf(writerOf(nodeDirectory, listener).writeToFile(nodeDirectory, target));
    }

    /**
     * Like {@link #copy(Path, Path, BackupListener)}, but writes to a stream, which is flushed and stays open. Reads
     * the snapshot twice, because it must be verified before the first byte is written.
     */
    public static BackupInfo copy(Path nodeDirectory, OutputStream target, BackupListener listener) throws IOException {
        return infoOf(writerOf(nodeDirectory, listener).writeToStream(target));
    }

    /**
     * Verifies every checksum of a backup.
     *
     * @throws IOException if the file is unreadable, is damaged or has a newer format
     */
    public static BackupInfo verify(Path backup) throws IOException {
        return verify(backup, LOGGING);
    }

    /** Like {@link #verify(Path)}, and reports to the listener. */
    public static BackupInfo verify(Path backup, BackupListener listener) throws IOException {
        try (SnapshotSource source = open(backup)) {
            source.verify(bytes -> listener.progress(bytes, source.bytes()));
            return new BackupInfo(source.meta().slot(), source.bytes());
        } catch (SnapshotException unusable) {
            throw explain(backup, unusable);
        }
    }

    /**
     * Creates the directory of a new cluster with one voter. Stop all members of the old cluster first. If the restore
     * fails or is interrupted, no node starts on the files that it wrote, and it can be run again.
     *
     * <p>Restored commands keep their log positions, and new commands get higher ones. Two restores of one backup must
     * not use the same new positions. The new log therefore continues at a slot (log index) derived from the current
     * time. The clock must be correct.
     *
     * @param source a backup file, or the directory of a stopped node
     * @param newDirectory a missing or empty directory
     * @param cluster the name of the new cluster
     * @param node its only voter
     * @throws IllegalArgumentException if the old cluster has the same name
     * @throws IOException if the source is unusable or in use, or the new directory is not empty or cannot be written
     */
    public static RestoreReport restore(Path source, Path newDirectory, ClusterId cluster, NodeId node)
            throws IOException {
        return restore(source, newDirectory, cluster, node, LOGGING);
    }

    /** Like {@link #restore(Path, Path, ClusterId, NodeId)}, and reports to the listener. */
    public static RestoreReport restore(
            Path source, Path newDirectory, ClusterId cluster, NodeId node, BackupListener listener)
            throws IOException {
        if (Files.exists(newDirectory) && !Files.isDirectory(newDirectory)) {
            throw new IOException(newDirectory + " is not a directory");
        }
        RestoreWriter writer = new RestoreWriter(
                new FileStorage(newDirectory, false),
                cluster,
                node,
                new SecureRandom(),
                WallClock.epochMicros(),
                new ListenerObserver(listener));
        if (Files.isDirectory(source)) {
            return reportOf(writer.restoreDirectory(new FileStorage(source)));
        }
        try (SnapshotSource backup = open(source)) {
            return reportOf(writer.restoreBackup(backup));
        } catch (SnapshotException unusable) {
            throw explain(source, unusable);
        }
    }

    private static BackupWriter writerOf(Path nodeDirectory, BackupListener listener) throws IOException {
        if (!Files.isDirectory(nodeDirectory)) {
            throw new IOException(nodeDirectory + " is not a directory");
        }
        return new BackupWriter(new FileStorage(nodeDirectory), new ListenerObserver(listener));
    }

    private static BackupInfo infoOf(SnapshotId written) {
        return new BackupInfo(written.slot(), written.bytes());
    }

    static RestoreReport reportOf(RestoredSlots slots) {
        return new RestoreReport(slots.certain(), slots.uncertainCount(), slots.last(), slots.firstNew());
    }

    private static SnapshotSource open(Path backup) throws IOException {
        if (Files.notExists(backup)) {
            throw new IOException(backup + " does not exist");
        }
        Path file = backup.toRealPath();
        if (!Files.isRegularFile(file)) {
            throw new IOException(backup + " is not a regular file");
        }
        return SnapshotSource.open(
                new FileStorage(Objects.requireNonNull(file.getParent())), String.valueOf(file.getFileName()));
    }

    private static IOException explain(Path backup, SnapshotException unusable) {
        return unusable.kind() == SnapshotException.Kind.DAMAGED
                ? new IOException(
                        backup + " is damaged at offset " + unusable.offset() + "; use another backup", unusable)
                : unusable;
    }
}
