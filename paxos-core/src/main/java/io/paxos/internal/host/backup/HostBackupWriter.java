// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.backup.BackupFile;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Writes one backup for each group of a host into a {@link BackupCollection}. A group that fails does not stop the
 * others.
 */
public record HostBackupWriter(Path target, ClusterId cluster, NodeId host) {
    /** The caller's part of the work. */
    public interface GroupCopy {
        /** Returns false if the group is skipped, because it does not vote on this host. */
        boolean write(int group, Path file) throws IOException, InterruptedException;

        /** Returns the tenants of the whole cluster. */
        TenantList tenants() throws IOException, InterruptedException;

        /** Reports that {@link #write} has thrown. An exception ends the whole backup. */
        void onFailure(int group, IOException failure) throws IOException;
    }

    /** Creates the target if it is missing. Throws if it is inside the host's directory, or serves another cluster. */
    public void prepare(Path hostDirectory) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        boolean exists = Files.exists(target);
        Path existing = exists || parent == null ? target : parent;
        if (!Files.isDirectory(existing)) {
            throw new IOException(existing + " is not a directory; a host with groups writes one file for each group");
        }
        if (existing.toRealPath().startsWith(hostDirectory.toRealPath())) {
            throw new IOException(target + " is in the host's directory; choose a place on another disk");
        }
        if (!exists) {
            Files.createDirectories(target);
            new FileStorage(existing, false).force();
        }
        if (Files.exists(target.resolve(BackupManifest.FILE_NAME))) {
            throw new IOException(target + " holds a consistent backup; choose another directory");
        }
        BackupManifest.requireFinished(target);
        requireOwnCollection();
    }

    /** One foreign file would make the whole collection unusable. The smallest file names the cluster soonest. */
    private void requireOwnCollection() throws IOException {
        Path sample = BackupCollection.in(target).files().values().stream()
                .flatMap(List::stream)
                .min(Comparator.comparingLong(file -> file.toFile().length()))
                .orElse(null);
        Optional<ClusterId> other = sample == null ? Optional.empty() : clusterOf(sample);
        if (other.isPresent() && !other.get().equals(cluster)) {
            throw new IOException(
                    target + " holds backups of the cluster " + other.get() + "; choose another directory");
        }
    }

    /** Returns empty for a damaged file, which a new backup may replace. */
    private static Optional<ClusterId> clusterOf(Path backup) {
        try {
            return Optional.ofNullable(
                            BackupFile.verify(backup, warning -> {}).header().cluster())
                    .flatMap(GroupName::parse)
                    .map(GroupName::cluster);
        } catch (IOException unusable) {
            return Optional.empty();
        }
    }

    /**
     * Writes the list of tenants, and then the groups, which are in ascending order. Returns the number of the written
     * backups. The list comes first, so that a check notices an interrupted backup.
     *
     * @throws IOException after the last group, if any file has failed
     */
    public int writeAll(Collection<Integer> groups, GroupCopy copy) throws IOException, InterruptedException {
        IOException listFailure = null;
        try {
            copy.tenants().writeInto(target, host);
        } catch (IOException failure) {
            listFailure = failure;
        }
        List<Integer> failed = new ArrayList<>();
        int written = 0;
        for (int group : groups) {
            try {
                written += copy.write(group, target.resolve(BackupCollection.fileName(group, host))) ? 1 : 0;
            } catch (IOException failure) {
                copy.onFailure(group, failure);
                failed.add(group);
            }
        }
        if (!failed.isEmpty()) {
            throw new IOException("wrote " + written + " backups, but none of " + BackupCollection.describe(failed));
        }
        if (listFailure != null) {
            throw new IOException(
                    "wrote " + written + " backups, but no list of tenants: " + IoFailures.describe(listFailure),
                    listFailure);
        }
        return written;
    }
}
