// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import io.paxos.Backup;
import io.paxos.BackupInfo;
import io.paxos.BackupListener;
import io.paxos.BackupOption;
import io.paxos.examples.journal.HostFiles;
import io.paxos.model.ClusterId;
import io.paxos.model.GroupName;
import io.paxos.storage.FileStorage;
import io.paxos.transport.netty.admin.member.BackupCollection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes one backup for each group of a host. A group that fails does not stop the others.
 *
 * @param server the running host, or null to copy the files as they are
 */
record HostBackup(HostFiles host, @Nullable GroupSnapshots server, boolean allowsStale, BackupConsole console) {
    /** Returns normally only if each group that votes here has a new backup. */
    void writeTo(Path target) throws IOException {
        prepare(target);
        List<Integer> failed = new ArrayList<>();
        Set<Integer> groups = new TreeSet<>(host.replicas().keySet());
        if (server != null) {
            groups.addAll(server.groupsOf(host.host())); // A voter without a directory must not go unnoticed.
        }
        int written = 0;
        for (int group : groups) {
            BackupConsole ofGroup = console.about("group " + group);
            try {
                written += write(group, target, ofGroup) ? 1 : 0;
            } catch (GroupSnapshots.SilentServerException silent) {
                throw silent;
            } catch (IOException failure) {
                var unused = ofGroup.fail(failure);
                failed.add(group);
            }
        }
        if (!failed.isEmpty()) {
            throw new IOException("wrote " + written + " backups, but none of " + BackupConsole.describe(failed));
        }
        console.printResult("Wrote " + written + " backups of " + host.host()
                + ". Do the same on the other hosts, and check all files together with 'backup verify DIR'.");
    }

    private void prepare(Path target) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        boolean exists = Files.exists(target);
        Path existing = exists || parent == null ? target : parent;
        if (!Files.isDirectory(existing)) {
            throw new IOException(existing + " is not a directory; a host with groups writes one file for each group");
        }
        if (existing.toRealPath().startsWith(host.directory().toRealPath())) {
            throw new IOException(target + " is in the host's directory; choose a place on another disk");
        }
        if (!exists) {
            Files.createDirectories(target);
            new FileStorage(existing, false).force();
        }
        requireOwnCollection(target);
    }

    /** One foreign file would make the whole collection unusable. The smallest file names the cluster soonest. */
    private void requireOwnCollection(Path target) throws IOException {
        Path sample = BackupCollection.in(target).files().values().stream()
                .flatMap(List::stream)
                .min(Comparator.comparingLong(file -> file.toFile().length()))
                .orElse(null);
        Optional<ClusterId> other = sample == null ? Optional.empty() : clusterOf(sample);
        if (other.isPresent() && !other.get().equals(host.cluster())) {
            throw new IOException(
                    target + " holds backups of the cluster " + other.get() + "; choose another directory");
        }
    }

    /** Returns empty for a damaged file, which a new backup may replace. */
    private static Optional<ClusterId> clusterOf(Path backup) {
        try {
            return Optional.ofNullable(
                            Backup.inspect(backup, new BackupListener() {}).cluster())
                    .flatMap(GroupName::parse)
                    .map(GroupName::cluster);
        } catch (IOException unusable) {
            return Optional.empty();
        }
    }

    /** Returns false if the group does not vote here. */
    private boolean write(int group, Path target, BackupConsole ofGroup) throws IOException {
        if (server != null && !server.requestAndAwait(group, allowsStale, ofGroup)) {
            ofGroup.printNote("skipped, because " + host.host() + " is not one of its voters");
            return false;
        }
        Path replica = host.replicas().get(group);
        if (replica == null) {
            throw new IOException(host.directory() + " held no replica of it; repeat the backup");
        }
        Path file = target.resolve(BackupCollection.fileName(group, host.host()));
        BackupInfo info = allowsStale
                ? Backup.copy(replica, file, ofGroup, BackupOption.ALLOW_STALE)
                : Backup.copy(replica, file, ofGroup);
        console.printResult(file + " holds " + BackupConsole.describe(info) + ".");
        return true;
    }
}
