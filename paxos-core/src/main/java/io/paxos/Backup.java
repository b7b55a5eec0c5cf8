// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.facade.backup.GroupBackups;
import io.paxos.internal.node.backup.RestoreWriter;
import io.paxos.internal.node.runtime.WallClock;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Copies the state of a node into a file, and makes a new cluster from such a file or from a surviving directory.
 *
 * <pre>{@code
 * Backup.copy(nodeDirectory, file);
 * Backup.restore(file, newDirectory, new ClusterId("orders-2"), new NodeId(1));
 * }</pre>
 *
 * <p>The methods work for any state machine, and never call it. They run on the calling thread, and only read their
 * source. Their memory does not grow with the state. See {@code docs/one-log/backup.md}.
 */
public final class Backup {
    private static final BackupListener LOGGING = new BackupListener() {};

    private Backup() {}

    /**
     * Copies the newest intact snapshot of a running or stopped node, and the chosen (committed) log after it. On
     * return, the file is durable. Only its owner can read it. It replaces an existing file atomically.
     *
     * <p>With {@link StateMachine#NONE}, it copies all retained entries.
     *
     * <p>The files of a node that is cut off do not show what it has missed. To include every acknowledged command,
     * use {@link PaxosNode#backup}. Votes with an unknown result are left out, with a warning.
     *
     * @throws IOException if the directory holds no data or lacks a slot, or the target cannot be written, holds a
     *     newer backup, or holds a backup of another cluster. The target then stays as it was. A backup from
     *     before the restore of a group is renamed to {@code FILE.SLOT.kept}
     */
    public static BackupInfo copy(Path nodeDirectory, Path target, BackupOption... options) throws IOException {
        return DirectoryBackups.copy(nodeDirectory, target, LOGGING, options);
    }

    /**
     * Like {@link #copy(Path, Path, BackupOption...)}, but writes to a stream, which is flushed and stays open. Reads
     * the snapshot twice, because it must be verified before the first byte is written. More than 4 MiB of log need a
     * file in {@code java.io.tmpdir}.
     */
    public static BackupInfo copy(Path nodeDirectory, OutputStream target, BackupOption... options) throws IOException {
        return DirectoryBackups.copy(nodeDirectory, target, LOGGING, options);
    }

    /**
     * Verifies every checksum of a backup. Warns if its node waited at a failed command.
     *
     * @throws IOException if the file is unreadable, is no backup, is damaged or has a newer format. Also if it has no
     *     state and precedes the formats of version 0.7, because such a backup of a plain log lacks the entries
     */
    public static BackupInfo verify(Path backup) throws IOException {
        return DirectoryBackups.inspect(backup, LOGGING).info();
    }

    /**
     * Verifies the backups of all hosts, in a directory and its direct subdirectories. The report has the newest file
     * of each group. Check that {@link BackupReport#lackingGroups} is empty.
     *
     * @throws IOException if the directory holds no backups, an unusable one, or those of several clusters
     */
    public static BackupReport verifyGroups(Path directory) throws IOException {
        return new GroupBackups().verify(directory);
    }

    /**
     * Creates the directory of a new cluster with one voter. Stop all members of the old cluster first. If the restore
     * fails or is interrupted, no node starts on the files that it wrote, and it can be run again.
     *
     * <p>Restore on one machine only. Start the other nodes with empty directories and {@link NodeBuilder#join}.
     *
     * <p>Restored commands keep their log positions, and new commands get higher ones. Two restores of one backup must
     * not use the same new positions. The new log therefore continues at a slot (log index) derived from the current
     * time. The clock must be correct. With {@link StateMachine#NONE}, the retained entries move to that slot and stay
     * readable, and agreed time does not advance.
     *
     * <p>Agreed time advances by the age of the source, so that expired leases stay expired. That age is unknown for a
     * plain snapshot, for a backup without a date, and for a directory without commit time.
     *
     * <p>The directory of a witness cannot be the source. If the source has its store on a separate volume, that volume
     * must be mounted.
     *
     * @param source a backup file, or the directory of a stopped node
     * @param newDirectory a missing or empty directory
     * @param cluster the name of the new cluster
     * @param node its only voter
     * @throws IllegalArgumentException if the old cluster has the same name
     * @throws IOException if the source is unusable or in use, or the new directory is not empty or cannot be written
     */
    public static RestoreReport restore(
            Path source, Path newDirectory, ClusterId cluster, NodeId node, RestoreOption... options)
            throws IOException {
        return restore(source, newDirectory, cluster, node, LOGGING, options);
    }

    /** Like {@link #restore(Path, Path, ClusterId, NodeId, RestoreOption...)}, and reports to the listener. */
    public static RestoreReport restore(
            Path source,
            Path newDirectory,
            ClusterId cluster,
            NodeId node,
            BackupListener listener,
            RestoreOption... options)
            throws IOException {
        return DirectoryBackups.restoreAt(
                WallClock.epochMicros(), source, newDirectory, cluster, node, listener, setupOf(options));
    }

    /**
     * Like {@link #restore(Path, Path, ClusterId, NodeId, RestoreOption...)}, for the state at an earlier slot or time.
     * New positions are also higher than those that the restore leaves out. Agreed time advances by the age of the
     * selected slot. A source may be a running node, but stop the old cluster before clients use the new one.
     *
     * @throws IOException also if a running node has deleted a needed file since {@link PastState#of}
     */
    public static RestoreReport restore(
            PastState state, Path newDirectory, ClusterId cluster, NodeId node, RestoreOption... options)
            throws IOException {
        return restore(state, newDirectory, cluster, node, LOGGING, options);
    }

    /** Like {@link #restore(PastState, Path, ClusterId, NodeId, RestoreOption...)}, and reports to the listener. */
    public static RestoreReport restore(
            PastState state,
            Path newDirectory,
            ClusterId cluster,
            NodeId node,
            BackupListener listener,
            RestoreOption... options)
            throws IOException {
        return DirectoryBackups.restorePast(state.plan, newDirectory, cluster, node, listener, setupOf(options));
    }

    private static Consumer<RestoreWriter> setupOf(RestoreOption... options) {
        List<RestoreOption> chosen = List.of(options);
        return writer -> {
            if (chosen.contains(RestoreOption.KEEP_AGREED_TIME)) {
                writer.keepAgreedTime();
            }
            if (chosen.contains(RestoreOption.RESET_COMMIT_TIME)) {
                writer.resetCommitTime(0);
            }
            if (chosen.contains(RestoreOption.SKIP_FAILED_COMMANDS)) {
                writer.skipFailedCommands();
            }
        };
    }
}
