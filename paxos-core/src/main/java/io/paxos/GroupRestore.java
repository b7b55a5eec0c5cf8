// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.host.ReplicaDirectories;
import io.paxos.host.ReplicaDirectory;
import io.paxos.host.RestoredDirectory;
import io.paxos.journal.SurvivingLog;
import io.paxos.model.ClusterId;
import io.paxos.model.Founding;
import io.paxos.model.GroupName;
import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.PlacementPlanner;
import io.paxos.placement.Plan;
import io.paxos.placement.ReplicaRecord;
import io.paxos.runtime.FileHostStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the log of one group. This is the only way in which a group gets a second founding, so all old replicas
 * stop first.
 *
 * @param attempt differs from that of all earlier restores in this process
 */
record GroupRestore(
        HostRuntime<?> host, PlanSubmitter plans, int group, long attempt, Duration timeout, BackupListener listener) {

    RestoreReport run(Path source) throws IOException, InterruptedException {
        await(planner -> planner.checkRestore(group, self()));
        boolean isOffered = false;
        try {
            RestoreReport report;
            if (isOwnReplica(source)) {
                stopReplicas();
                report = stage(keptPathOf(source));
            } else {
                report = stage(source); // A bad source must not stop the group.
                stopReplicas();
            }
            Founding founding = Objects.requireNonNull(
                    SurvivingLog.ownerOf(replicas().directory(stagedName())).founding());
            deleteEarlierAttempts();
            await(planner -> planner.restoreGroup(group, self()));
            isOffered = offer();
            awaitConfirmation(founding);
            return report;
        } finally {
            if (!isOffered) { // Otherwise the agent may be renaming it.
                replicas().delete(stagedName());
            }
        }
    }

    private FileHostStorage replicas() {
        return host.directory.replicas();
    }

    private String stagedName() {
        return ReplicaDirectories.restoreName(group, attempt);
    }

    /** The agent has confirmed the stop, so it no longer uses them. */
    private void deleteEarlierAttempts() throws IOException {
        for (String name : replicas().list()) {
            if (name.startsWith(ReplicaDirectories.restorePrefix(group)) && !name.equals(stagedName())) {
                replicas().delete(name);
            }
        }
    }

    private NodeId self() {
        return host.configuration.node;
    }

    private boolean isOwnReplica(Path source) throws IOException {
        Path absolute = source.toAbsolutePath().normalize();
        String name = String.valueOf(absolute.getFileName());
        Path parent = absolute.getParent();
        Path replicas = replicas().pathOf("");
        return ReplicaDirectory.named(name)
                        .filter(found -> found.group() == group)
                        .isPresent()
                && (Files.isDirectory(absolute) || (isStopped() && Files.isDirectory(keptPathOf(absolute))))
                && parent != null
                && Files.isDirectory(replicas)
                && Files.isSameFile(parent, replicas);
    }

    /** An interrupted restore has already renamed its source. A finished one must not be repeated by mistake. */
    private boolean isStopped() {
        GroupRecord known = host.placement().groups().get(group);
        return known != null && known.log() == null;
    }

    private static Path keptPathOf(Path replica) {
        Path absolute = replica.toAbsolutePath().normalize();
        return absolute.resolveSibling(absolute.getFileName() + ReplicaDirectories.KEPT_SUFFIX);
    }

    private RestoreReport stage(Path source) throws IOException {
        Path staged = replicas().pathOf(stagedName());
        int hashSlotGroups = Objects.requireNonNull(host.placement().settings()).groups();
        GroupName name = new GroupName(host.configuration.cluster, group, hashSlotGroups);
        return Backup.restore(source, staged, name.toClusterId(), self(), listener, old -> checkSource(old, name));
    }

    private void checkSource(ClusterId source, GroupName target) {
        GroupName old = GroupName.parse(source)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the source holds the cluster " + source + ", which has one log and no groups"));
        if (old.group() != target.group() || old.hashSlotGroups() != target.hashSlotGroups()) {
            throw new IllegalArgumentException("the source holds group " + old.group() + " of " + old.hashSlotGroups()
                    + ", not group " + target.group() + " of " + target.hashSlotGroups());
        }
        if (!old.cluster().equals(target.cluster()) && !isStopped()) {
            listener.warning("the source belongs to the cluster " + old.cluster() + ", not to " + target.cluster());
        }
    }

    private void stopReplicas() throws IOException, InterruptedException {
        await(planner -> planner.stopGroup(group));
        if (!awaitGroup(known ->
                known.phase() != GroupRecord.Phase.STOPPED || known.replicas().isEmpty())) {
            GroupRecord known = host.placement().groups().get(group);
            throw new IOException("group " + group + " is stopped, but "
                    + (known == null ? Set.of() : known.replicas().keySet())
                    + " did not confirm it within " + timeout.toMillis() + " ms. Start them, or run host drain --force"
                    + " for each that never starts again. Then repeat the restore");
        }
    }

    private boolean offer() {
        ReplicaRecord replica = host.placement().replicaOf(group, self());
        if (replica != null) {
            host.thread.execute(agent -> agent.offer(new RestoredDirectory(group, replica.assignment(), stagedName())));
        }
        return replica != null;
    }

    private void awaitConfirmation(Founding founding) throws IOException, InterruptedException {
        var unused = awaitGroup(known -> known.phase() != GroupRecord.Phase.RESTORING);
        if (!runsWith(host.placement().groups().get(group), founding)) {
            throw new IOException("the restore of group " + group + " is not confirmed; check the status, and repeat it"
                    + " if the group is still stopped");
        }
    }

    /** A running group proves nothing by itself, because the restore of another host may have won. */
    static boolean runsWith(@Nullable GroupRecord known, Founding founding) {
        GroupRecord.Log log = known == null ? null : known.log();
        return log != null && log.founding().equals(founding);
    }

    private boolean awaitGroup(Predicate<GroupRecord> condition) throws InterruptedException {
        return host.thread.await(
                () -> {
                    GroupRecord known = host.placement().groups().get(group);
                    return known == null || condition.test(known);
                },
                timeout.toMillis());
    }

    private void await(Function<PlacementPlanner, Plan> command) throws InterruptedException {
        host.placementNode.prepareToBlock();
        PaxosNode.await(plans.submit(command, timeout));
    }
}
