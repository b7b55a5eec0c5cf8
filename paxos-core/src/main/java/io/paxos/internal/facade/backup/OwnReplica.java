// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.BackupListener;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.host.NodeHandle;
import io.paxos.internal.facade.node.DirectoryProbes;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.node.StateSizes;
import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.agent.ReplicaDirectory;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The host's own replica, as the source of a restore. The restore can copy it only after the group has stopped, and
 * that cannot be undone. So these checks come first.
 */
record OwnReplica(HostRuntime<?> host, int group, Path path) {

    /** Returns null if the source is another path, or a replica that has ended. */
    static @Nullable OwnReplica at(Path source, HostRuntime<?> host, int group) throws IOException {
        Path absolute = source.toAbsolutePath().normalize();
        Path path = Files.exists(absolute) ? absolute.toRealPath() : absolute;
        Path parent = path.getParent();
        Path replicas = host.directory.replicas().pathOf("");
        boolean isOwn = ReplicaDirectory.named(String.valueOf(path.getFileName()))
                        .filter(found -> found.group() == group)
                        .isPresent()
                && parent != null
                && Files.isDirectory(parent)
                && Files.isDirectory(replicas)
                && Files.isSameFile(parent, replicas);
        return isOwn ? new OwnReplica(host, group, path) : null;
    }

    MemberId member() throws IOException {
        return SurvivingLog.ownerOf(new FileStorage(path)).member();
    }

    /**
     * Returns the name that the directory has after the stop.
     *
     * @param member its identity, or null if an interrupted restore has already renamed it
     */
    Path keptPath(@Nullable MemberId member) throws IOException {
        FileHostStorage replicas = host.directory.replicas();
        List<Path> found = new ArrayList<>();
        for (String name : replicas.list()) {
            if (name.startsWith(path.getFileName() + ".")
                    && name.endsWith(ReplicaDirectories.KEPT_SUFFIX)
                    && (member == null || isOf(member, name))) {
                found.add(replicas.pathOf(name));
            }
        }
        if (found.size() != 1) {
            throw new IOException(path + " does not exist" + (found.isEmpty() ? "" : "; name one of " + found));
        }
        return found.get(0);
    }

    private boolean isOf(MemberId member, String name) {
        try {
            return SurvivingLog.ownerOf(host.directory.replicas().directory(name))
                    .member()
                    .equals(member);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Throws if the replica is still catching up, or if it is damaged while another voter could be the source. */
    void requireComplete(GroupRecord.Log log, Duration timeout) throws IOException, InterruptedException {
        host.wakeAndAwait(List.of(group));
        RunningNode node = host.group(group).map(NodeHandle::node).orElse(null);
        // A group that has never had a leader has no slots that this replica could lack.
        boolean isNew = node != null && log.leader().isNone() && node.status().knownChosen() == 0;
        boolean isComplete = (node == null || isNew) ? log.settled().isVoter(member()) : catchesUp(node, timeout);
        if (!isComplete) {
            throw new IOException(path + " has not caught up with group " + group + "; use a voter or a backup");
        }
        boolean hasOtherVoter = log.settled().fullVoters().stream()
                .anyMatch(voter -> !voter.node().equals(host.configuration.node()) && host.isReachable(voter.node()));
        String damage = hasOtherVoter && !isNew ? damage() : null;
        if (damage != null) {
            throw new IOException(path + " is damaged; restore on another voter. To use it anyway, copy it and name"
                    + " the copy. The damage: " + damage);
        }
    }

    /** Without a leader, the replica cannot get any further, so it only has to load its own log. */
    private boolean catchesUp(RunningNode node, Duration timeout) throws InterruptedException {
        CompletableFuture<?> read = node.catchUp();
        var _ = host.thread.await(() -> read.isDone() || isLoadedWithoutLeader(node), timeout.toMillis());
        return (read.isDone() && !read.isCompletedExceptionally()) || isLoadedWithoutLeader(node);
    }

    private static boolean isLoadedWithoutLeader(RunningNode node) {
        return node.leader().isEmpty() && !node.status().isLoading();
    }

    private @Nullable String damage() {
        try {
            if (!DirectoryProbes.hasStore(path)) {
                var _ = DirectoryBackups.copy(path, OutputStream.nullOutputStream(), new BackupListener() {});
                return null;
            }
            InspectedJournal log = InspectedJournal.of(path);
            InspectedJournal.Refusal refusal = log.refusal();
            return refusal != null
                    ? refusal.message()
                    : log.damage().stream()
                            .findFirst()
                            .map(first -> first.place().toString())
                            .orElse(null);
        } catch (IOException failed) {
            return IoFailures.describe(failed);
        }
    }

    /** Throws if the disk has no space for the newest snapshot or the store. The log's share is unknown. */
    void requireSpace() throws IOException {
        long needed = StateSizes.of(path);
        long free = Files.getFileStore(path).getUsableSpace();
        checkIo(free >= needed, "a restore from " + path + " needs " + needed + " bytes, but " + free + " are free");
    }
}
