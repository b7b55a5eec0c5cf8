// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.host.backup.BackupCollection;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The backups that a call has written or verified. For a node, it has one file and no groups.
 *
 * @param files the last slot and the length of each file
 * @param coveredGroups the groups of these files, in ascending order
 * @param lackingGroups the cluster's other groups, in ascending order. Back them up on their own hosts. Backups of
 *     releases before 0.7 do not list the groups from {@link PaxosHost#createGroupIfAbsent}, and their check warns
 */
public record BackupReport(Map<Path, BackupInfo> files, List<Integer> coveredGroups, List<Integer> lackingGroups) {
    public BackupReport {
        files = Collections.unmodifiableMap(new LinkedHashMap<>(files));
        coveredGroups = List.copyOf(coveredGroups);
        lackingGroups = List.copyOf(lackingGroups);
    }

    /** Returns a sentence for a log, such as {@code 2 files with groups 1-2, without group 3}. */
    @Override
    public String toString() {
        return files.size()
                + (files.size() == 1 ? " file" : " files")
                + (coveredGroups.isEmpty() ? "" : " with " + BackupCollection.describe(coveredGroups))
                + (lackingGroups.isEmpty() ? "" : ", without " + BackupCollection.describe(lackingGroups));
    }
}
