// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import io.paxos.BackupListener;
import io.paxos.DiskStateMachine;
import io.paxos.RestoreReport;
import io.paxos.StateMachine;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.host.NodeHandle;
import io.paxos.internal.facade.host.PlanSubmitter;
import io.paxos.internal.facade.node.DirectoryProbes;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.node.StateSizes;
import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.agent.RestoredDirectory;
import io.paxos.internal.host.placement.Capacities;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.Plan;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.backup.RestoreWriter;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the log of one group. This is the only way in which a group gets a second founding, so all old replicas
 * stop first.
 *
 * @param attempt differs from that of all earlier restores in this process
 * @param heldHashSlots see {@link io.paxos.internal.host.backup.RestoreSource#hashSlotsOf}
 */
record GroupRestore(
        HostRuntime<?> host,
        PlanSubmitter plans,
        int group,
        long attempt,
        Duration timeout,
        BackupListener listener,
        @Nullable HashSlotRange heldHashSlots,
        boolean acceptsEmptyLog,
        boolean isForced) {

    /** How many election timeouts a restore waits for a host that it does not reach. */
    private static final int RECONNECT_TIMEOUTS = 10;

    private static final String ADVICE_FOR_SILENT_HOSTS =
            " Start them, or run host drain --force for each that never starts again. Then repeat the restore";

    RestoreReport run(Path source) throws IOException, InterruptedException {
        await(planner -> planner.checkRestore(group, self()));
        if (host.configuration.agentSettings().isWitness()) { // The placement may not know that yet.
            throw new IllegalArgumentException(self() + " runs as a witness, and stores no state; use another host");
        }
        boolean isOffered = false;
        try {
            // A bad source must not stop the group. A finished restore must not be repeated from the kept replica.
            OwnReplica own = OwnReplica.at(source, host, group);
            RestoreReport report = own != null && (Files.isDirectory(own.path()) || isStopped())
                    ? stopAndStage(own)
                    : stageAndStop(source);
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

    private RestoreReport stageAndStop(Path source) throws IOException, InterruptedException {
        GroupRange staged = range();
        RestoreReport report = stage(source);
        awaitCapacity(StateSizes.of(replicas().pathOf(stagedName())));
        stopReplicas();
        if (Objects.equals(staged, range())) {
            return report;
        }
        // A split has changed the group's hash slots meanwhile. The group is stopped now, so they stay.
        replicas().delete(stagedName());
        return stage(source);
    }

    private @Nullable GroupRange range() {
        GroupRecord known = host.placement().groups().get(group);
        return known == null ? null : known.range();
    }

    /** Waits, because the groups that this host has just restored may be moving on to their own hosts. */
    private void awaitCapacity(long stateBytes) throws IOException, InterruptedException {
        if (!host.thread.await(() -> shortageFor(stateBytes).isEmpty(), timeout.toMillis())) {
            throw new IOException("group " + group + " is unchanged, because " + shortageFor(stateBytes)
                    + ". Restore it on another host, or raise the limit");
        }
    }

    private String shortageFor(long stateBytes) {
        return new Capacities(host.placement())
                .shortageFor(self(), group, stateBytes, host.configuration.stateBytesMax());
    }

    private RestoreReport stopAndStage(OwnReplica own) throws IOException, InterruptedException {
        MemberId member = null;
        if (Files.isDirectory(own.path())) {
            GroupRecord.Log log = log();
            if (log != null) {
                DirectoryBackups.checkDirectory(own.path(), nameOfGroup().toClusterId(), self(), this::addChecks);
                requireStateMachine(DirectoryProbes.hasStore(own.path()));
                own.requireComplete(log, timeout);
                own.requireSpace();
            }
            member = own.member();
        }
        stopReplicas();
        Path kept = own.keptPath(member);
        try {
            return stage(kept);
        } catch (IOException failed) {
            throw new IOException(
                    IoFailures.describe(failed) + ". Group " + group + " stays stopped; repeat the restore from " + kept
                            + ", from another host or from a backup",
                    failed);
        }
    }

    /** The restored replica is the only voter at first, so the group would stay down if it could not start. */
    private void requireStateMachine(boolean needsStore) throws IOException {
        StateMachine machine;
        try {
            machine = host.group(group)
                    .<StateMachine>map(NodeHandle::stateMachine)
                    .orElseGet(() -> host.configuration.stateMachines().apply(group));
        } catch (RuntimeException | AssertionError | LinkageError thrown) {
            throw new IOException(self() + " cannot create a state machine for group " + group + ": " + thrown, thrown);
        }
        if (needsStore && !(machine instanceof DiskStateMachine)) {
            throw new IllegalArgumentException("the source holds a store, but " + self() + " keeps its state in memory;"
                    + " start the hosts with --store disk, or with a DiskStateMachine");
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
        return host.configuration.node();
    }

    private GroupRecord.@Nullable Log log() {
        GroupRecord known = host.placement().groups().get(group);
        return known == null ? null : known.log();
    }

    private boolean isStopped() {
        return host.placement().groups().containsKey(group) && log() == null;
    }

    private GroupName nameOfGroup() {
        int hashSlotGroups = Objects.requireNonNull(host.placement().settings()).groups();
        return new GroupName(host.configuration.cluster(), group, hashSlotGroups);
    }

    private RestoreReport stage(Path source) throws IOException {
        Path staged = replicas().pathOf(stagedName());
        GroupRecord known = Objects.requireNonNull(host.placement().groups().get(group));
        requireHashSlots(known.hashSlots());
        long nowMicros = host.placementNode().epochMicros();
        ClusterId name = nameOfGroup().toClusterId();
        RestoreReport report = DirectoryBackups.restoreAt(nowMicros, source, staged, name, self(), listener, writer -> {
            writer.resetCommitTime(host.core.commitClock().seenMicros()); // A future time would spread to all groups.
            addChecks(writer);
            if (isForced) {
                writer.skipIfSourceHasFailed();
            }
            Optional.ofNullable(known.range()).ifPresent(writer::restrictTo);
        });
        requireStateMachine(DirectoryProbes.storesIn(staged).exists(DirectoryTree.ROOT));
        return report;
    }

    /** Only a backup states its hash slots. For a directory, the restored replica refuses the keys that it lacks. */
    private void requireHashSlots(HashSlotRange owned) {
        HashSlotRange held = heldHashSlots;
        if (held != null && (owned.count() == 0 || !held.encloses(owned))) {
            throw new IllegalArgumentException("the source holds the hash slots " + held + ", but group " + group
                    + " owns " + owned + "; restore all groups of a split cluster together");
        }
    }

    private void addChecks(RestoreWriter writer) {
        writer.restoreAsGroup(this::checkSource);
        if (!acceptsEmptyLog) {
            writer.refuseEmptyLog();
        }
    }

    private void checkSource(ClusterId source) {
        GroupName target = nameOfGroup();
        GroupName old = GroupName.parse(source).orElse(null);
        if (old == null) {
            if (target.group() != 1 || target.hashSlotGroups() != 1) {
                throw new IllegalArgumentException("the source holds the cluster " + source + ", which has one log and"
                        + " no groups; only group 1 of a cluster that was founded with 1 group can take it");
            }
            return;
        }
        if (old.group() != target.group() || old.hashSlotGroups() != target.hashSlotGroups()) {
            throw new IllegalArgumentException("the source holds group " + old.group() + " of " + old.hashSlotGroups()
                    + ", not group " + target.group() + " of " + target.hashSlotGroups());
        }
        if (!old.cluster().equals(target.cluster()) && !isStopped()) {
            listener.warning("the source belongs to the cluster " + old.cluster() + ", not to " + target.cluster());
        }
    }

    private void stopReplicas() throws IOException, InterruptedException {
        // A long wait would let the restore begin after its operator has given up.
        long reconnectMillis = Math.min(
                timeout.toMillis(),
                RECONNECT_TIMEOUTS * host.configuration.agentSettings().electionTimeoutMillis());
        if (!isStopped() && !host.thread.await(() -> silentHosts().isEmpty(), reconnectMillis)) {
            throw new IOException("group " + group + " is unchanged, because " + silentHosts() + " cannot be reached"
                    + " to stop it." + ADVICE_FOR_SILENT_HOSTS);
        }
        await(planner -> planner.stopGroup(group));
        if (!awaitGroup(known ->
                known.phase() != GroupRecord.Phase.STOPPED || known.replicas().isEmpty())) {
            GroupRecord known = host.placement().groups().get(group);
            throw new IOException("group " + group + " is stopped, but "
                    + (known == null ? Set.of() : known.replicas().keySet())
                    + " did not confirm it within " + timeout.toMillis() + " ms." + ADVICE_FOR_SILENT_HOSTS);
        }
    }

    /** Returns the hosts that would have to confirm a stop, but cannot. */
    private List<NodeId> silentHosts() {
        Placement placement = host.placement();
        return placement.hosts().values().stream()
                .filter(other -> other.plan().goal() != PlannedHost.Goal.ABANDON)
                .map(HostRecord::node)
                .filter(node -> placement.replicaOf(group, node) != null && !host.isReachable(node))
                .toList();
    }

    private boolean offer() {
        ReplicaRecord replica = host.placement().replicaOf(group, self());
        if (replica != null) {
            host.thread.execute(agent -> agent.offer(new RestoredDirectory(group, replica.assignment(), stagedName())));
        }
        return replica != null;
    }

    private void awaitConfirmation(Founding founding) throws IOException, InterruptedException {
        var _ = awaitGroup(known -> known.phase() != GroupRecord.Phase.RESTORING);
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
        host.prepareToBlock();
        RunningNode.await(plans.submit(command, timeout));
    }
}
