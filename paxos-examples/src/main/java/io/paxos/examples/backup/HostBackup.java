// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import io.paxos.BackupInfo;
import io.paxos.BackupOption;
import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.facade.backup.SurvivingPlacement;
import io.paxos.internal.host.backup.HostBackupWriter;
import io.paxos.internal.host.backup.TenantList;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.journal.InspectedJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes one backup for each group of a host. A group that fails does not stop the others.
 *
 * @param server the running host, or null to copy the files as they are
 */
record HostBackup(HostFiles host, @Nullable GroupSnapshots server, boolean allowsStale, BackupConsole console)
        implements HostBackupWriter.GroupCopy {
    /** Returns normally only if each group that votes here has a new backup. */
    void writeTo(Path target) throws IOException, InterruptedException {
        var writer = new HostBackupWriter(target, host.cluster(), host.host());
        writer.prepare(host.directory());
        Set<Integer> groups = host.groups();
        if (server != null) {
            groups.addAll(server.groupsOf(host.host())); // A voter without a directory must not go unnoticed.
        }
        int written = writer.writeAll(groups, this);
        console.printResult("Wrote " + written + " backups of " + host.host()
                + ". Do the same on the other hosts, and check all files together with 'backup verify DIR'.");
    }

    /** The files can lag behind the running host, so its own listing adds the newest tenants. */
    @Override
    public TenantList tenants() throws IOException {
        List<Integer> running = server == null ? List.of() : server.tenants();
        return SurvivingPlacement.tenantsOf(host).with(running, List.of());
    }

    @Override
    public void onFailure(int group, IOException failure) throws IOException {
        if (failure instanceof GroupSnapshots.SilentServerException) {
            throw failure;
        }
        var _ = console.about("group " + group).fail(failure);
    }

    @Override
    public boolean write(int group, Path file) throws IOException {
        BackupConsole ofGroup = console.about("group " + group);
        if (server != null && !server.requestAndAwait(group, allowsStale, ofGroup)) {
            Path listed = host.replicas().get(group);
            if (listed != null && isWitness(listed)) {
                throw new IOException(host.host() + " is a witness, which has no state; back up the other hosts");
            }
            ofGroup.printNote("skipped, because " + host.host() + " is not one of its voters");
            return false;
        }
        Path replica = host.directoryOf(group);
        if (replica == null) {
            throw new IOException(host.directory() + " held no replica of it; repeat the backup");
        }
        BackupInfo info = allowsStale
                ? DirectoryBackups.copy(replica, file, ofGroup, BackupOption.ALLOW_STALE)
                : DirectoryBackups.copy(replica, file, ofGroup);
        console.printResult(file + " holds " + BackupConsole.describe(info) + ".");
        return true;
    }

    private static boolean isWitness(Path replica) throws IOException {
        InspectedJournal.Owner owner =
                Files.exists(replica) ? InspectedJournal.of(replica).owner() : null;
        return owner != null && owner.member().isWitness();
    }
}
