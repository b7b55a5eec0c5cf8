// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.BackupInfo;
import io.paxos.internal.host.backup.BackupCollection;
import io.paxos.internal.host.backup.BackupCollection.GroupBackup;
import io.paxos.internal.host.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Verifies a directory with the backups of groups, and checks that it covers all keys and tenants. */
record CollectionCheck(Path directory, BackupConsole console) {
    /** Returns normally only if every file is intact, and no group is missing. */
    void run() throws IOException {
        BackupManifest manifest = BackupManifest.in(directory);
        BackupCollection collection = BackupCollection.withTenantsIn(directory);
        if (collection.files().isEmpty()) {
            boolean holdsLogs = Files.exists(directory.resolve("identity"));
            throw new IOException(directory + " is not a regular file, and holds no backups of groups"
                    + (holdsLogs ? "; check a node or a host with 'journal verify'" : ""));
        }
        List<GroupBackup> intact = new ArrayList<>();
        List<Integer> unusable = new ArrayList<>();
        for (int group : collection.files().keySet()) {
            BackupConsole ofGroup = console.about("group " + group);
            try {
                GroupBackup newest = collection.checkNewestOf(group, ofGroup);
                console.printResult("Group " + group + ": " + newest.file() + " holds "
                        + BackupConsole.describe(new BackupInfo(newest.slot(), newest.bytes())) + ". Written: "
                        + writtenAt(newest) + ".");
                intact.add(newest);
            } catch (IOException failed) {
                var _ = ofGroup.fail(failed);
                unusable.add(group);
            }
        }
        for (GroupBackup backup : intact) {
            BackupCollection.requireSameCluster(intact.get(0), backup);
        }
        requireComplete(collection, intact, unusable);
        BackupCollection.requireChildren(intact);
        if (manifest != null) {
            manifest.requireMatch(intact);
            console.printResult("The backup is consistent. It shows all groups at " + manifest.time() + ".");
        } else if (intact.stream().anyMatch(GroupBackup::usesExchange)) {
            console.printResult("The backup is not consistent, because it has no manifest. Its groups use transactions"
                    + " or messages, so a restore needs --force.");
        }
        List<Instant> times =
                intact.stream().map(CollectionCheck::writtenAt).sorted().toList();
        boolean knowsTenants = manifest != null || collection.tenants() != null;
        if (!knowsTenants) {
            console.warning(BackupCollection.WITHOUT_LIST);
        }
        console.printResult(directory + " is intact, and holds " + (knowsTenants ? "all " : "") + intact.size()
                + " groups of cluster " + intact.get(0).name().cluster() + ". Written between " + times.get(0) + " and "
                + times.get(times.size() - 1) + ".");
    }

    private void requireComplete(BackupCollection collection, List<GroupBackup> intact, List<Integer> unusable)
            throws IOException {
        List<Integer> missing = intact.isEmpty() ? List.of() : collection.missingGroups(intact.get(0));
        StringJoiner problems = new StringJoiner(", and ", directory + " ", "");
        if (!missing.isEmpty()) {
            problems.add("lacks " + BackupCollection.describe(missing) + " of "
                    + (collection.files().size() + missing.size()));
        }
        if (!unusable.isEmpty()) {
            problems.add("has unusable files of " + BackupCollection.describe(unusable) + "; delete or replace those");
        }
        checkIo(missing.isEmpty() && unusable.isEmpty(), problems.toString());
    }

    /** Every backup of a group records its time. */
    private static Instant writtenAt(GroupBackup backup) {
        return Instant.ofEpochMilli(backup.epochMillis()).truncatedTo(ChronoUnit.SECONDS);
    }
}
