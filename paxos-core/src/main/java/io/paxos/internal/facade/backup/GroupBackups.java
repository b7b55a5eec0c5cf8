// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.BackupInfo;
import io.paxos.BackupListener;
import io.paxos.BackupOption;
import io.paxos.BackupReport;
import io.paxos.GroupLayout;
import io.paxos.internal.facade.host.HeapUse;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.host.RunningHost;
import io.paxos.internal.host.agent.DormantReplicas;
import io.paxos.internal.host.backup.BackupCollection;
import io.paxos.internal.host.backup.BackupCollection.GroupBackup;
import io.paxos.internal.host.backup.BackupManifest;
import io.paxos.internal.host.backup.HostBackupWriter;
import io.paxos.internal.host.backup.TenantList;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes or verifies the backups of many groups, and collects the report. An instance serves one call. */
public final class GroupBackups {
    /**
     * How many groups ask their quorums at once. A cut-off host waits for one timeout per this many groups, and a host
     * with sleeping groups wakes no more at once.
     */
    private static final int CONFIRMATIONS_MAX = 256;

    /** The most dormant replicas that run for the backup at once. */
    private static final int WAKES_MAX = 8;

    /** The most failures whose reasons one message contains. */
    private static final int REASONS_MAX = 3;

    /** Returns null if the group is skipped. */
    private interface GroupSource {
        @Nullable
        BackupInfo copy(int group, Path file) throws IOException, InterruptedException;
    }

    private interface TenantSource {
        TenantList read() throws IOException;
    }

    private record GroupWarnings(int group) implements BackupListener {
        @Override
        public void warning(String text) {
            BackupListener.super.warning("group " + group + ": " + text);
        }
    }

    private final Map<Path, BackupInfo> files = new LinkedHashMap<>();
    private final SortedSet<Integer> covered = new TreeSet<>();
    private final SortedMap<Integer, IOException> failures = new TreeMap<>();
    private final Map<Integer, NodeBackup> begun = new TreeMap<>();
    private final Set<Integer> listedTenants = new TreeSet<>();
    private final Set<Integer> held = new TreeSet<>();

    /** Implements {@code PaxosHost.backup}. */
    public BackupReport write(RunningHost<?> host, Path target) throws IOException, InterruptedException {
        HostRuntime<?> runtime = host.runtime;
        runtime.prepareToBlock();
        if (runtime.end() != null || !runtime.readiness.hasLoaded()) {
            throw new IOException(
                    host.node() + " has stopped, or has not loaded its groups yet: " + host.health.judge());
        }
        var writer = new HostBackupWriter(target, runtime.configuration.cluster(), host.node());
        writer.prepare(runtime.configuration.directory());
        TenantList tenants = TenantList.of(runtime.configuration.cluster(), currentPlacementOf(runtime));
        NavigableSet<Integer> own =
                groupsOf(host).filter(group -> votes(host, group)).collect(Collectors.toCollection(TreeSet::new));
        try {
            writeAll(writer, own, () -> tenants, (group, file) -> {
                if (!held.contains(group)) {
                    begin(host, own.tailSet(group));
                }
                try {
                    return copyRunning(host, group, file);
                } finally {
                    if (held.remove(group)) {
                        runtime.core.dormant().release(group);
                    }
                }
            });
        } finally {
            held.forEach(runtime.core.dormant()::release);
        }
        return reportOf(groupsOf(host).toList());
    }

    /** Without a majority, no tenant can be created, so the host's own placement is the best available. */
    private static Placement currentPlacementOf(HostRuntime<?> runtime) throws InterruptedException {
        try {
            var _ = runtime.placementNode().catchUp().get();
        } catch (ExecutionException unconfirmed) {
            new BackupListener() {}.warning("the list of tenants may be outdated: " + unconfirmed.getCause());
        }
        return runtime.placement();
    }

    private static Stream<Integer> groupsOf(RunningHost<?> host) {
        return host.layout().groups().stream().map(GroupLayout::number);
    }

    private static boolean votes(RunningHost<?> host, int group) {
        GroupRecord known = host.runtime.placement().groups().get(group);
        return known != null && known.fullVoters().contains(host.node());
    }

    /** Begins the backups of the first groups. Their replicas keep running until they are copied. */
    private void begin(RunningHost<?> host, Set<Integer> remaining) throws InterruptedException {
        HostRuntime<?> runtime = host.runtime;
        DormantReplicas dormant = runtime.core.dormant();
        List<Integer> batch = new ArrayList<>();
        int wakesLeft = Math.min(WAKES_MAX, HeapUse.wokenStatesMax());
        for (int group : remaining) {
            if (batch.size() == CONFIRMATIONS_MAX || wakesLeft == 0) {
                break;
            }
            if (dormant.contains(group) && !reachesMajority(runtime, group)) {
                if (batch.isEmpty()) {
                    return; // A start would wait without effect, and the replica could not close again.
                }
                break;
            }
            wakesLeft -= dormant.contains(group) ? 1 : 0;
            dormant.hold(group);
            held.add(group);
            batch.add(group);
        }
        runtime.awaitWakes(batch);
        batch.forEach(group ->
                runtime.group(group).ifPresent(replica -> begun.put(group, NodeBackup.begin(replica.node()))));
    }

    private static boolean reachesMajority(HostRuntime<?> runtime, int group) {
        GroupRecord known = runtime.placement().groups().get(group);
        List<NodeId> voters = known == null ? List.of() : known.voters();
        return 2 * voters.stream().filter(runtime::isReachable).count() > voters.size();
    }

    /** A group that has moved away meanwhile is skipped, because another host now covers it. */
    private @Nullable BackupInfo copyRunning(RunningHost<?> host, int group, Path file)
            throws IOException, InterruptedException {
        try {
            NodeBackup backup = begun.remove(group);
            if (backup != null && backup.node().runtime().stopOutcome() != null) { // It may run again by now.
                backup = host.runtime
                        .group(group)
                        .map(again -> NodeBackup.begin(again.node()))
                        .orElse(null);
            }
            if (backup == null && !held.contains(group)) {
                throw new IOException(
                        host.node() + " cannot confirm that it is up to date (most voters are unreachable);"
                                + " back up another member, or copy its files with Backup if the majority is lost");
            }
            if (backup == null) {
                throw new IOException(host.runtime.problems().getOrDefault(group, "its replica does not run"));
            }
            return backup.writeTo(file, new GroupWarnings(group));
        } catch (IOException failed) {
            if (votes(host, group)) {
                throw failed;
            }
            return null;
        }
    }

    /** Copies each replica of a stopped or cut-off host. The files have the names that {@link #write} gives them. */
    public BackupReport copy(Path hostDirectory, Path target, BackupOption... options)
            throws IOException, InterruptedException {
        HostFiles host = HostFiles.require(hostDirectory);
        var writer = new HostBackupWriter(target, host.cluster(), host.host());
        writer.prepare(hostDirectory);
        writeAll(writer, host.groups(), () -> SurvivingPlacement.tenantsOf(host), (group, file) -> {
            Path replica = Objects.requireNonNull(host.directoryOf(group));
            return DirectoryBackups.copy(replica, file, new GroupWarnings(group), options);
        });
        checkIo(!covered.isEmpty(), hostDirectory + " holds no replica");
        Path any = Objects.requireNonNull(host.directoryOf(covered.first()));
        int hashSlotGroups = GroupName.parse(
                        SurvivingLog.ownerOf(new FileStorage(any)).cluster())
                .map(GroupName::hashSlotGroups)
                .orElseThrow(() -> new IOException(any + " holds a cluster with one log, and no group"));
        return reportOf(Stream.concat(IntStream.rangeClosed(1, hashSlotGroups).boxed(), listedTenants.stream())
                .toList());
    }

    /** Implements {@code Backup.verifyGroups}. */
    public BackupReport verify(Path directory) throws IOException {
        checkIo(Files.isDirectory(directory), directory + " is not a directory");
        BackupManifest manifest = BackupManifest.in(directory);
        BackupCollection collection = BackupCollection.withTenantsIn(directory);
        List<GroupBackup> backups = new ArrayList<>();
        GroupBackup first = null;
        for (int group : collection.files().keySet()) {
            GroupBackup newest = collection.checkNewestOf(group, new GroupWarnings(group)::warning);
            backups.add(newest);
            first = first == null ? newest : first;
            BackupCollection.requireSameCluster(first, newest);
            files.put(newest.file(), new BackupInfo(newest.slot(), newest.bytes()));
            covered.add(group);
        }
        if (first == null) {
            throw new IOException(directory + " holds no backups of groups");
        }
        BackupCollection.requireChildren(backups);
        if (manifest != null) {
            manifest.requireMatch(backups);
        } else if (collection.tenants() == null) {
            new BackupListener() {}.warning(BackupCollection.WITHOUT_LIST);
        }
        return reportOf(collection.missingGroups(first));
    }

    private void writeAll(HostBackupWriter writer, Set<Integer> groups, TenantSource tenants, GroupSource source)
            throws IOException, InterruptedException {
        try {
            var _ = writer.writeAll(groups, new HostBackupWriter.GroupCopy() {
                @Override
                public boolean write(int group, Path file) throws IOException, InterruptedException {
                    BackupInfo info = source.copy(group, file);
                    if (info != null) {
                        files.put(file, info);
                        covered.add(group);
                    }
                    return info != null;
                }

                @Override
                public TenantList tenants() throws IOException {
                    TenantList list = tenants.read();
                    listedTenants.addAll(list.tenants());
                    return list;
                }

                @Override
                public void onFailure(int group, IOException failure) {
                    failures.put(group, failure);
                }
            });
        } catch (IOException summary) {
            if (failures.isEmpty()) {
                throw summary;
            }
            String reasons = failures.entrySet().stream()
                    .limit(REASONS_MAX)
                    .map(each -> ". Group " + each.getKey() + ": " + IoFailures.describe(each.getValue()))
                    .collect(Collectors.joining());
            throw new IOException(summary.getMessage() + reasons, failures.get(failures.firstKey()));
        }
    }

    private BackupReport reportOf(List<Integer> wanted) {
        return new BackupReport(
                files,
                List.copyOf(covered),
                wanted.stream().filter(group -> !covered.contains(group)).toList());
    }
}
