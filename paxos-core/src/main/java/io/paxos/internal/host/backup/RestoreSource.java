// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.backup.BackupFile;
import io.paxos.internal.node.backup.BackupObserver;
import io.paxos.internal.node.backup.BackupScan;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the data of a group in a backup, a collection of backups, a replica's directory or a host's directory. */
public final class RestoreSource {
    private static final Pattern REPLICA = Pattern.compile("([1-9]\\d{0,6})-(\\d{1,18})(\\.kept)?");

    private final Path path;
    private final boolean isCollection;

    /** Empty if the path holds one log. */
    private final SortedMap<Integer, List<Path>> candidates = new TreeMap<>();

    /** Verifying a backup reads all of it, so each is verified once. */
    private final Map<Integer, BackupCollection.GroupBackup> verified = new HashMap<>();

    private BackupFile.@Nullable Intact verifiedFile;

    private @Nullable TenantList listed;

    /** Returns the source for a restore of all groups. It lacks the groups that its lists of tenants call deleted. */
    public static RestoreSource ofAllGroups(Path path) throws IOException {
        RestoreSource source = new RestoreSource(path);
        if (source.isCollection) {
            source.listed = BackupCollection.withTenantsIn(path).tenants();
            source.omitDeleted(source.listed);
        }
        return source;
    }

    /** Ignores the data that deleted groups have left. */
    public void omitDeleted(@Nullable TenantList tenants) {
        if (tenants != null) {
            candidates.keySet().removeAll(tenants.deletedGroups());
        }
    }

    public RestoreSource(Path path) throws IOException {
        this.path = path;
        this.isCollection = Files.isDirectory(path) && !Files.exists(path.resolve("identity"));
        if (isCollection) {
            candidates.putAll(BackupCollection.in(path).files());
        } else if (Files.isDirectory(path.resolve("groups"))) {
            for (Path replica : BackupCollection.entriesOf(path.resolve("groups"))) {
                Matcher name = REPLICA.matcher(String.valueOf(replica.getFileName()));
                if (name.matches()) {
                    candidates
                            .computeIfAbsent(Integer.valueOf(name.group(1)), group -> new ArrayList<>())
                            .add(replica);
                }
            }
        }
    }

    /** Returns the groups of a collection or a host's directory. */
    public Set<Integer> groups() {
        return candidates.keySet();
    }

    public boolean isHostDirectory() {
        return !isCollection && !candidates.isEmpty();
    }

    /**
     * Returns the first hash slot of each group that a split has created, by group. Only backups state that.
     *
     * @throws IOException if the backup of such a group is missing
     */
    public SortedMap<Integer, Integer> children(BackupObserver observer) throws IOException {
        SortedMap<Integer, Integer> starts = new TreeMap<>();
        List<BackupCollection.GroupBackup> backups = new ArrayList<>();
        for (int group : isCollection ? groups() : Set.<Integer>of()) {
            BackupCollection.GroupBackup backup = newestOf(group, observer);
            backups.add(backup);
            if (group > backup.name().hashSlotGroups() && backup.hashSlots().count() > 0) {
                starts.put(group, backup.hashSlots().first());
            }
        }
        BackupCollection.requireChildren(backups);
        return starts;
    }

    /** Returns the tenants that a collection lists, or has files of. It must have a file. */
    public TenantList tenants(BackupObserver observer) throws IOException {
        BackupCollection.GroupBackup any = newestOf(candidates.firstKey(), observer);
        new BackupCollection(candidates, listed).requireListOf(any);
        SortedSet<Integer> withFile = new TreeSet<>();
        for (int group : groups()) {
            if (newestOf(group, observer).hashSlots().count() == 0) {
                withFile.add(group);
            }
        }
        if (listed != null) {
            return listed.with(withFile, List.of());
        }
        if (!withFile.isEmpty()) {
            observer.warning("the backup has no list of tenants, so each file of a tenant is restored. Delete the"
                    + " groups again that the old cluster had deleted");
        }
        return new TenantList(any.name().cluster(), withFile, new TreeSet<>());
    }

    /** Returns the manifest of a consistent backup, after a check of its files. Returns null for any other source. */
    public @Nullable BackupManifest manifest(BackupObserver observer) throws IOException {
        BackupManifest manifest = isCollection ? BackupManifest.in(path) : null;
        if (manifest != null) {
            List<BackupCollection.GroupBackup> backups = new ArrayList<>();
            for (int group : groups()) {
                backups.add(newestOf(group, observer));
            }
            manifest.requireMatch(backups);
        }
        return manifest;
    }

    /** Returns the group's newest backup file, or the directory of its newest replica. */
    public Path pathOf(int group, BackupObserver observer) throws IOException {
        if (isCollection) {
            return newestOf(group, observer).file();
        }
        if (candidates.isEmpty()) {
            return path;
        }
        List<Path> replicas = candidates.getOrDefault(group, List.of());
        checkIo(!replicas.isEmpty(), path + " holds no replica of group " + group);
        return Collections.max(replicas, Comparator.comparingLong(RestoreSource::assignmentOf));
    }

    /** Returns whether the group's data provably comes from the log with this founding. */
    public boolean isFromLog(int group, FoundingId log, BackupObserver observer) throws IOException {
        Path data = pathOf(group, observer);
        if (!Files.isDirectory(data)) {
            try (SnapshotSource backup = BackupFile.open(data)) {
                return backup.meta().founding().equals(log);
            }
        }
        try {
            Founding founding = SurvivingLog.ownerOf(new FileStorage(data)).founding();
            return founding != null && founding.id().equals(log);
        } catch (JournalException unusable) {
            return false;
        }
    }

    /** Returns the hash slots that splits have left in the group's backup. Returns null if it states none. */
    public @Nullable HashSlotRange hashSlotsOf(int group, BackupObserver observer) throws IOException {
        if (!isCollection) {
            return Files.isRegularFile(path) ? verifiedFile().afterSplits() : null;
        }
        BackupCollection.GroupBackup backup = newestOf(group, observer);
        HashSlotRange atFounding = KeyRanges.atFounding(group, backup.name().hashSlotGroups());
        return backup.hashSlots().equals(atFounding) ? null : backup.hashSlots();
    }

    /** Returns whether the group's data shows transactions or messages. */
    public boolean usesExchange(int group, BackupObserver observer) throws IOException {
        if (isCollection) {
            return newestOf(group, observer).usesExchange();
        }
        Path data = pathOf(group, observer);
        if (!Files.isDirectory(data)) {
            return Files.isRegularFile(data) && verifiedFile().usesExchange();
        }
        try {
            FileStorage replica = new FileStorage(data);
            return !SurvivingLog.isInUse(replica) && BackupScan.usesExchange(replica);
        } catch (JournalException unusable) {
            return false; // The restore refuses this directory, and explains why.
        }
    }

    private BackupFile.Intact verifiedFile() throws IOException {
        if (verifiedFile == null) {
            verifiedFile = BackupFile.verify(path, warning -> {});
        }
        return verifiedFile;
    }

    private BackupCollection.GroupBackup newestOf(int group, BackupObserver observer) throws IOException {
        BackupCollection.GroupBackup backup = verified.get(group);
        if (backup == null) {
            backup = new BackupCollection(candidates, null).newestOf(group, observer);
            verified.put(group, backup);
        }
        return backup;
    }

    /** The replica with the highest assignment is the newest. Earlier restores have kept the others. */
    private static long assignmentOf(Path replica) {
        Matcher name = REPLICA.matcher(String.valueOf(replica.getFileName()));
        return name.matches() ? Long.parseLong(name.group(2)) : 0;
    }
}
