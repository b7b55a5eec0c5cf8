// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.backup.BackupFile;
import io.paxos.internal.node.backup.BackupObserver;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.storage.ForeignFiles;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backups of groups in a directory and its direct subdirectories. Each host writes its own file for a group, so the
 * hosts can share a directory. Next to a manifest, only the files that it lists count.
 *
 * @param files the files by group, as their names state it
 * @param tenants null unless {@link #withTenantsIn} has found a list
 */
public record BackupCollection(
        SortedMap<Integer, List<Path>> files, @Nullable TenantList tenants) {
    /** What a check reports if it has found neither a manifest nor a {@link TenantList}. */
    public static final String WITHOUT_LIST = "The backup has no list of tenants, because a release before 0.7 wrote it"
            + " or the files tenants-*.list were not copied. Check yourself that each tenant's group has a file";

    private static final Pattern FILE_NAME = Pattern.compile("group-([1-9]\\d{0,6})-n\\d+\\.backup");

    /**
     * A verified file.
     *
     * @param hashSlots those whose keys it holds
     */
    public record GroupBackup(
            Path file,
            GroupName name,
            long slot,
            long bytes,
            long epochMillis,
            HashSlotRange hashSlots,
            boolean usesExchange) {}

    static String fileName(int group, NodeId host) {
        return "group-" + group + "-" + host + ".backup";
    }

    public static BackupCollection in(Path directory) throws IOException {
        SortedMap<Integer, List<Path>> files = new TreeMap<>();
        BackupManifest manifest = BackupManifest.readIfIntact(directory);
        for (Path file : filesIn(directory, manifest != null)) {
            Matcher name = FILE_NAME.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                files.computeIfAbsent(Integer.valueOf(name.group(1)), group -> new ArrayList<>())
                        .add(file);
            }
        }
        if (manifest != null) {
            files.keySet().retainAll(manifest.slots().keySet());
            manifest.slots()
                    .forEach((group, slot) -> files.computeIfPresent(group, (key, all) -> listed(all, group, slot)));
        }
        return new BackupCollection(files, null);
    }

    /**
     * Like {@link #in}, and reads the lists of tenants. Omits the files that deleted groups have left. A manifest
     * replaces those lists.
     */
    public static BackupCollection withTenantsIn(Path directory) throws IOException {
        SortedMap<Integer, List<Path>> files = in(directory).files;
        TenantList tenants =
                BackupManifest.readIfIntact(directory) == null ? TenantList.mergeAll(filesIn(directory, false)) : null;
        if (tenants != null) {
            files.keySet().removeAll(tenants.deletedGroups());
        }
        return new BackupCollection(files, tenants);
    }

    private static List<Path> filesIn(Path directory, boolean skipsUnreadable) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path entry : entriesOf(directory)) {
            boolean isSearched = Files.isDirectory(entry) && (!skipsUnreadable || Files.isReadable(entry));
            files.addAll(isSearched ? entriesOf(entry) : List.of(entry));
        }
        return files;
    }

    /**
     * Returns the file that a manifest lists. A copy that never deletes also keeps those of earlier attempts. If none
     * fits, returns all, so that their check reports the reason.
     */
    private static List<Path> listed(List<Path> candidates, int group, long slot) {
        for (Path file : candidates.size() == 1 ? List.<Path>of() : candidates) {
            try {
                if (verify(file, group, warning -> {}).slot == slot) {
                    return List.of(file);
                }
            } catch (IOException ignored) {
                // Another file may fit.
            }
        }
        return candidates;
    }

    /** Returns whether the path is a readable directory with backups of groups, and belongs to no node or host. */
    public static boolean isIn(Path path) {
        try {
            return !Files.exists(path.resolve("identity")) && !in(path).files.isEmpty();
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Omits the {@link ForeignFiles}. */
    static List<Path> entriesOf(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !ForeignFiles.isForeign(entry))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Verifies all files of a group, and returns the one with the highest slot.
     *
     * @throws IOException if the group has no file, or any of them is unusable. The others could be much older
     */
    public GroupBackup newestOf(int group, BackupObserver observer) throws IOException {
        GroupBackup newest = null;
        for (Path file : files.getOrDefault(group, List.of())) {
            GroupBackup backup = verify(file, group, observer);
            if (newest != null) {
                requireSameCluster(newest, backup);
            }
            if (newest == null || backup.slot > newest.slot) {
                newest = backup;
            }
        }
        if (newest == null) {
            throw new IOException("the directory holds no backup of group " + group);
        }
        return newest;
    }

    /** Like {@link #newestOf}, for a check. See {@link BackupFile#requireContent}. */
    public GroupBackup checkNewestOf(int group, BackupObserver observer) throws IOException {
        GroupBackup newest = newestOf(group, observer);
        BackupFile.requireContent(newest.file());
        return newest;
    }

    /** Throws unless both backups have the same cluster name, and the same number of groups. */
    public static void requireSameCluster(GroupBackup first, GroupBackup second) throws IOException {
        if (!first.name.cluster().equals(second.name.cluster())
                || first.name.hashSlotGroups() != second.name.hashSlotGroups()) {
            throw new IOException("the directory mixes clusters: " + first.file + " holds " + first.name + ", but "
                    + second.file + " holds " + second.name);
        }
    }

    /**
     * Returns the first groups of a backup's cluster, and its listed tenants, that have no file here.
     *
     * @throws IOException if the list belongs to another cluster
     */
    public List<Integer> missingGroups(GroupBackup any) throws IOException {
        requireListOf(any);
        return Stream.concat(
                        IntStream.rangeClosed(1, any.name.hashSlotGroups()).boxed(),
                        tenants == null ? Stream.empty() : tenants.tenants().stream())
                .filter(group -> !files.containsKey(group))
                .toList();
    }

    void requireListOf(GroupBackup any) throws IOException {
        if (tenants != null && !tenants.cluster().equals(any.name.cluster())) {
            throw new IOException("the directory mixes clusters: " + any.file + " holds " + any.name + ", but the list"
                    + " of tenants belongs to " + tenants.cluster());
        }
    }

    /**
     * Throws if a backup has given hash slots to a child whose backup is missing. A parent's backup from before a split
     * may overlap its child's. A restore then gives those hash slots to the child.
     *
     * @param newest the newest backup of each group. The caller reports {@link #missingGroups}
     */
    public static void requireChildren(Collection<GroupBackup> newest) throws IOException {
        TreeMap<Integer, GroupBackup> byStart = new TreeMap<>();
        for (GroupBackup backup : newest) {
            GroupBackup other = backup.hashSlots.count() == 0 ? null : byStart.put(backup.hashSlots.first(), backup);
            if (other != null) {
                throw new IOException(other.file + " and " + backup.file + " begin with the same hash slot, so they"
                        + " come from different splits; keep the backups of one cluster apart");
            }
        }
        for (GroupBackup backup : byStart.values()) {
            int end = backup.hashSlots.end();
            int groups = backup.name.hashSlotGroups();
            boolean isFoundingBoundary = IntStream.rangeClosed(1, groups)
                    .anyMatch(group -> KeyRanges.atFounding(group, groups).end() == end);
            // A restore gives the group all hash slots up to the next start, even if an older backup holds them.
            Integer nextStart = byStart.higherKey(backup.hashSlots.first());
            if (!isFoundingBoundary && (nextStart == null || nextStart > end)) {
                throw new IOException("no backup holds the hash slots from " + end + " on, which a split has taken from"
                        + " group " + backup.name.group() + "; back up the new group too");
            }
        }
    }

    /** Returns {@code group 1} or {@code groups 1-3, 7}, for ascending numbers. */
    public static String describe(List<Integer> groups) {
        StringJoiner ranges = new StringJoiner(", ", groups.size() == 1 ? "group " : "groups ", "");
        int first = 0;
        for (int i = 0; i < groups.size(); i++) {
            if (i + 1 == groups.size() || groups.get(i + 1) != groups.get(i) + 1) {
                ranges.add(groups.get(first) + (i == first ? "" : "-" + groups.get(i)));
                first = i + 1;
            }
        }
        return ranges.toString();
    }

    private static GroupBackup verify(Path file, int group, BackupObserver observer) throws IOException {
        BackupFile.Intact intact = BackupFile.verify(file, observer);
        SnapshotMeta header = intact.header();
        GroupName name = Optional.ofNullable(header.cluster())
                .flatMap(GroupName::parse)
                .filter(found -> found.group() == group)
                .orElseThrow(() -> new IOException(file + " holds " + header.cluster() + ", and not group " + group));
        HashSlotRange hashSlots =
                Objects.requireNonNullElse(intact.afterSplits(), KeyRanges.atFounding(group, name.hashSlotGroups()));
        return new GroupBackup(
                file,
                name,
                header.slot(),
                intact.bytes(),
                header.backupEpochMillis(),
                hashSlots,
                intact.usesExchange());
    }
}
