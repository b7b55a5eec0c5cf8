// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.backup.BackupManifest;
import io.paxos.backup.ConsistentBackupFiles;
import io.paxos.backup.HostBackupWriter;
import io.paxos.callback.BackgroundCall;
import io.paxos.model.CommitTimes;
import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Placement;
import io.paxos.storage.IoFailures;
import io.paxos.time.CommitClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Writes a backup of all groups at one commit time. An instance serves one call.
 *
 * <ol>
 *   <li>One replica of each group takes a snapshot, and keeps it with the later log while this host renews a lease.
 *   <li>A read of all groups finds each one's last slot at one time. An effect has a higher time than its cause. So no
 *       group has received by then what another has not sent.
 *   <li>Each replica sends its snapshot, and its log up to that slot.
 * </ol>
 *
 * <p>If a group is founded meanwhile, it takes its snapshot too, and the second step is repeated.
 *
 * <p>No write waits for any step. If a step fails, the backup begins again, and avoids the host that has failed.
 */
final class ConsistentBackup {

    private static final int ATTEMPTS_MAX = 3;

    /** How often an attempt looks for a time, while new groups appear. */
    private static final int ROUNDS_MAX = 64;

    private static final long PAUSE_MILLIS = 1_000;
    private static final long FOUNDING_WAIT_MILLIS = 10_000;
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);
    private static final Duration TIME_TIMEOUT = Duration.ofSeconds(30);

    /** If this host dies, the replicas take snapshots again after this time. */
    private static final Duration LEASE = Duration.ofMinutes(2);

    /** How many groups are woken at once. */
    private static final int PREPARATIONS_MAX = 256;

    private record Source(GroupRecord group, NodeId host, long backup) {}

    private final PaxosHost<?> host;
    private final BackupListener listener;
    private final Duration lease;
    private final Set<NodeId> failedHosts = new HashSet<>();

    ConsistentBackup(PaxosHost<?> host, BackupListener listener) {
        this(host, listener, LEASE);
    }

    ConsistentBackup(PaxosHost<?> host, BackupListener listener, Duration lease) {
        this.lease = lease;
        this.host = host;
        this.listener = listener;
    }

    /** Implements {@link PaxosHost#backupConsistently}. */
    BackupReport write(Path target) throws IOException, InterruptedException {
        host.placementNode().prepareToBlock();
        CommitClock clock = host.runtime().core.commitClock();
        if (clock.seenMicros() == 0 && !clock.problems().isEmpty()) {
            throw new IOException(clock.problems().get(0));
        }
        if (!clock.isWanted()) {
            throw new IOException("a consistent backup needs commit time; start the hosts with commitTime(true), or"
                    + " with --commit-time. Without transactions and messages, an ordinary backup may be enough");
        }
        new HostBackupWriter(target, host.cluster(), host.node()).prepare(host.runtime().configuration.directory);
        try (var files = new ConsistentBackupFiles(target)) {
            return writeInAttempts(files);
        }
    }

    private BackupReport writeInAttempts(ConsistentBackupFiles files) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            try {
                return attempt(files, ended);
            } catch (IOException failed) {
                if (attempt == ATTEMPTS_MAX || host.runtime().end() != null) {
                    throw new IOException("wrote no backup: " + IoFailures.describe(failed), failed);
                }
                listener.warning("the backup begins again: " + IoFailures.describe(failed));
            } finally {
                ended.complete(true);
                files.deleteIncomplete();
            }
            var unused = host.runtime().thread.await(() -> host.runtime().end() != null, PAUSE_MILLIS);
        }
    }

    private BackupReport attempt(ConsistentBackupFiles files, CompletableFuture<Boolean> ended)
            throws IOException, InterruptedException {
        long backup = new SecureRandom().nextLong();
        List<Source> prepared = new CopyOnWriteArrayList<>();
        var unused = BackgroundCall.start("paxos-" + host.node() + "-backup-lease", () -> renewUntil(ended, prepared));
        Placement placement = confirmedPlacement();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            List<Source> added = newSources(placement, prepared, backup);
            prepared.addAll(added);
            prepare(added);
            List<Source> sources = prepared.stream()
                    .sorted(Comparator.comparingInt(source -> source.group.number()))
                    .toList();
            ReadAttempts.Success cut = await(
                    "find one time for all groups",
                    new ReadAttempts(host, (level, left) -> slotsAt(sources, level, left), TIME_TIMEOUT).run());
            placement = confirmedPlacement();
            // A group that is missing from the backup could have exchanged messages with the others before its time.
            if (newSources(placement, sources, backup).isEmpty()) {
                return writeFiles(files, sources, cut, placement);
            }
        }
        throw new IOException("groups are created or split faster than they can take a snapshot; wait until that ends");
    }

    private BackupReport writeFiles(
            ConsistentBackupFiles files, List<Source> sources, ReadAttempts.Success cut, Placement placement)
            throws IOException, InterruptedException {
        Map<Path, BackupInfo> written = new LinkedHashMap<>();
        SortedMap<Integer, Long> slots = new TreeMap<>();
        for (int i = 0; i < sources.size(); i++) {
            Source source = sources.get(i);
            int group = source.group.number();
            long slot = cut.results().get(i).slot();
            listener.groupBegins(group);
            Path file = files.writeGroup(group, source.host, slot, out -> copy(source, slot, out));
            written.put(file, new BackupInfo(slot, Files.size(file)));
            slots.put(group, slot);
        }
        placement.groups().values().stream()
                .filter(ConsistentBackup::isUnfoundedTenant)
                .forEach(group -> listener.warning("group " + group.number() + " is left out. It is empty, and waits"
                        + " for its first start on " + group.unreportedHosts()));
        files.writeManifest(new BackupManifest(CommitTimes.toInstant(cut.micros()), slots, placement.deletedGroups()));
        return new BackupReport(written, List.copyOf(slots.keySet()), List.of());
    }

    private Placement readPlacement() throws IOException, InterruptedException {
        return await("confirm the list of groups", host.placementNode().read(ReadLevel.LINEARIZABLE, host::placement))
                .value();
    }

    /** The caller of {@code createGroup} expects its group in the next backup, unless a host is down. */
    private boolean startsSoon(GroupRecord group) {
        return isUnfoundedTenant(group) && group.unreportedHosts().stream().allMatch(host.runtime()::isReachable);
    }

    private static boolean isUnfoundedTenant(GroupRecord group) {
        return group.phase() == GroupRecord.Phase.FOUNDING && !group.isUnborn();
    }

    private Placement confirmedPlacement() throws IOException, InterruptedException {
        Placement placement = readPlacement();
        List<Integer> starting = placement.groups().values().stream()
                .filter(this::startsSoon)
                .map(GroupRecord::number)
                .toList();
        if (!starting.isEmpty()) {
            var unused = host.runtime()
                    .thread
                    .await(
                            () -> starting.stream()
                                    .map(number -> host.placement().groups().get(number))
                                    .noneMatch(group -> group != null && startsSoon(group)),
                            FOUNDING_WAIT_MILLIS);
            placement = readPlacement();
        }
        for (GroupRecord group : placement.groups().values()) {
            if (group.log() == null && group.phase() != GroupRecord.Phase.FOUNDING) {
                throw new IOException("group " + group.number() + " is stopped; run group restore or group delete. An"
                        + " ordinary backup covers the other groups");
            }
            if (group.log() == null && group.hashSlots().count() > 0) {
                throw new IOException(
                        "group " + group.number() + " waits for its first start on " + group.unreportedHosts());
            }
        }
        if (placement.groups().values().stream().allMatch(group -> group.log() == null)) {
            throw new IOException("the cluster has no group that runs");
        }
        return placement;
    }

    /**
     * Returns a source for each running group that has none yet. A group that still waits for its founding has no data:
     * the keys of a split stay in the parent until then.
     */
    private List<Source> newSources(Placement placement, List<Source> known, long backup) throws IOException {
        SortedMap<Integer, GroupRecord> lacking = new TreeMap<>(placement.groups());
        for (Source source : known) {
            if (lacking.remove(source.group.number()) == null) {
                throw new IOException("group " + source.group.number() + " was deleted meanwhile");
            }
        }
        List<Source> sources = new ArrayList<>();
        for (GroupRecord group : lacking.values()) {
            if (group.log() != null) {
                sources.add(new Source(group, chooseHost(group), backup));
            }
        }
        return sources;
    }

    /** Prefers this host, which needs no network. */
    private NodeId chooseHost(GroupRecord group) throws IOException {
        return group.fullVoters().stream()
                .filter(voter -> host.isReachable(voter) && !group.hasLostVote(voter))
                .min(Comparator.<NodeId, Boolean>comparing(failedHosts::contains)
                        .thenComparing(voter -> !voter.equals(host.node())))
                .orElseThrow(() -> new IOException("no host of group " + group.number() + " can be reached"));
    }

    private void prepare(List<Source> sources) throws IOException, InterruptedException {
        for (int from = 0; from < sources.size(); from += PREPARATIONS_MAX) {
            List<Source> some = sources.subList(from, Math.min(sources.size(), from + PREPARATIONS_MAX));
            List<CompletableFuture<Boolean>> calls = some.stream()
                    .map(source -> call(source, ReplicaCall.prepareBackup(source.backup, lease), SNAPSHOT_TIMEOUT))
                    .toList();
            for (int i = 0; i < some.size(); i++) {
                var unused = await(some.get(i), calls.get(i));
            }
        }
    }

    private List<CompletableFuture<ReadResult<byte[]>>> slotsAt(List<Source> sources, ReadLevel level, Duration left) {
        return sources.stream()
                .map(source -> call(source, ReplicaCall.slotAt(level), left))
                .toList();
    }

    private void copy(Source source, long slot, OutputStream out) throws IOException, InterruptedException {
        long offset = 0;
        byte[] chunk;
        do {
            chunk = await(source, call(source, ReplicaCall.backupChunk(source.backup, slot, offset), SNAPSHOT_TIMEOUT));
            out.write(chunk);
            offset += chunk.length;
        } while (chunk.length > 0);
    }

    private void renewUntil(CompletableFuture<Boolean> ended, List<Source> sources) {
        while (!ended.copy()
                .completeOnTimeout(false, lease.toMillis() / 4, TimeUnit.MILLISECONDS)
                .join()) {
            keep(List.copyOf(sources), lease);
        }
        keep(List.copyOf(sources), Duration.ZERO);
    }

    /** Ignores failures. The next step of the attempt reports them, and an unrenewed lease ends by itself. */
    private void keep(List<Source> sources, Duration time) {
        for (int from = 0; from < sources.size(); from += PREPARATIONS_MAX) {
            CompletableFuture<?>[] calls =
                    sources.subList(from, Math.min(sources.size(), from + PREPARATIONS_MAX)).stream()
                            .map(source ->
                                    call(source, ReplicaCall.keepForBackup(source.backup, time), lease.dividedBy(4)))
                            .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(calls).handle((none, failed) -> true).join();
        }
    }

    private <T> CompletableFuture<T> call(Source source, ReplicaCall<T> call, Duration timeout) {
        GroupRecord.Log log = Objects.requireNonNull(source.group.log());
        return host.relay().log(source.group.number()).call(log.founding().id(), source.host, call, timeout);
    }

    private <T> T await(Source source, CompletableFuture<T> call) throws IOException, InterruptedException {
        try {
            return await("back up group " + source.group.number() + " on " + source.host, call);
        } catch (IOException failed) {
            failedHosts.add(source.host);
            throw failed;
        }
    }

    private static <T> T await(String step, CompletableFuture<T> call) throws IOException, InterruptedException {
        try {
            return call.get();
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            throw new IOException("cannot " + step + ": " + cause.getMessage(), cause);
        }
    }
}
