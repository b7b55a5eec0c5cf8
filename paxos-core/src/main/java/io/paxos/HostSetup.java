// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.host.HostConfiguration;
import io.paxos.internal.facade.host.HostDirectory;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.FirstStart;
import io.paxos.internal.facade.node.ListenerPair;
import io.paxos.internal.host.HostSettings;
import io.paxos.internal.host.agent.AgentSettings;
import io.paxos.internal.host.agent.DormantReplicas.DormancySettings;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.agent.PlacementMembers;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.host.relay.RelaySettings;
import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.node.runtime.NodeSettings;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and checks a {@link HostBuilder}, and derives the builders of the host's nodes from it. */
final class HostSetup implements HostConfiguration.Nodes {
    private static final int REPLICA_ALPHA = 128;
    private static final long REPLICA_SNAPSHOT_EVERY_BYTES = 16 << 20;

    /** The snapshots of a witness are tiny, and frequent ones keep the logs of many groups short. */
    private static final long WITNESS_SNAPSHOT_EVERY_BYTES = 1 << 20;

    /** A restart replays at most this much of the placement's log. */
    private static final long PLACEMENT_SNAPSHOT_EVERY_SLOTS = 1_000;

    /** Holds the largest plan, which has about 220 KiB, and fits into small frames. */
    private static final int PLACEMENT_PAGE_BYTES_MAX = 256 << 10;

    private static final int PLACEMENT_PAGE_SLOTS_MAX = 256;
    /** Fewer replicas start within seconds, so their first requests should not pay for dormancy. */
    private static final int DORMANCY_REPLICAS_MIN = 32;

    /** With a longer time, the leader's rare slots could wake one follower before the other becomes dormant. */
    private static final Duration DORMANT_AFTER_MAX = Duration.ofMinutes(30);

    private static final int CONCURRENT_MAX = 64;
    private static final Duration RELAY_SESSION_TIMEOUT = Duration.ofMinutes(20);
    private static final int RELAY_CHUNK_BYTES_MAX = 64 << 10;

    private static final long BACKLOG_BYTES_MIN = 16L << 20;
    private static final long DEFAULT_BACKLOG_BYTES_MAX = 256L << 20;

    /** Small files and buffers, because a host has many replicas. */
    private static final JournalOptions JOURNAL = new JournalOptions(8 << 20, true, 32 << 10);

    private final ClusterId cluster;
    private final NodeId node;
    private final Path directory;
    private final Transport transport;
    private final @Nullable Boolean formatIfEmpty;
    private final boolean join;
    private final List<PlannedHost> hosts;
    private final ObjIntConsumer<NodeBuilder> eachReplica;

    /** The replicas' settings, as the application has adjusted them for group 0. */
    private final NodeBuilder template;

    private Map<String, String> comparedSettings = Map.of();

    private HostSetup(HostBuilder<?> builder) {
        cluster = NodeSetup.requirePresent("cluster", builder.cluster);
        int nameLength = cluster.name().length();
        var _ = InvalidSettingException.checking(
                "cluster",
                () -> AllowedRange.require("cluster", nameLength, "characters", 1, GroupName.CLUSTER_LENGTH_MAX));
        node = NodeSetup.requirePresent("node", builder.node);
        directory = NodeSetup.requirePresent("directory", builder.directory);
        transport = NodeSetup.requirePresent("transport", builder.transport);
        formatIfEmpty = builder.formatIfEmpty;
        join = builder.join;
        hosts = InvalidSettingException.checking(
                "hosts", () -> plannedHosts(NodeSetup.requirePresent("hosts", builder.hosts), builder.zones));
        eachReplica = builder.eachReplica;
        template = adjustedBuilder(builder.eachReplica, 0);
    }

    /** @throws IllegalArgumentException if a setting is missing or invalid */
    static <M extends StateMachine> HostConfiguration<M> check(HostBuilder<M> builder) {
        return new HostSetup(builder).configurationOf(builder);
    }

    private <M extends StateMachine> HostConfiguration<M> configurationOf(HostBuilder<M> builder) {
        PlacementSettings settings = InvalidSettingException.checking(
                "groups",
                () -> new PlacementSettings(
                        NodeSetup.requirePresent("groups", builder.groups), builder.replicas, template.alpha));
        if (!join && hosts.size() < builder.replicas) {
            throw new InvalidSettingException(
                    "hosts: " + builder.hosts + " are too few for " + builder.replicas + " replicas of each group",
                    null,
                    "hosts");
        }
        requireConcurrency("snapshotWritersMax", builder.snapshotWritersMax);
        CheckedConfiguration replica = NodeSetup.check(template.cluster(cluster)
                .node(node)
                .voters(node)
                .directory(directory)
                .transport(transport)
                .stateMachine(Entry::command)
                .witness(builder.witness)
                .witnessDropsLog(false));
        AllowedRange.require(
                "backlogBytesMax", backlogBytesMax(builder, replica.settings()), BACKLOG_BYTES_MIN, 1L << 40);
        comparedSettings = NodeSetup.comparedSettings(template, builder.time.check(template.electionTimeoutMin));
        AllowedRange.require("stateBytesMax", builder.stateBytesMax, "bytes", 1, Long.MAX_VALUE);
        AllowedRange.require("meteredGroupsMax", builder.meteredGroupsMax.orElse(0), 0, PlacementSettings.GROUPS_MAX);
        return new HostConfiguration<>(
                builder.stateMachines,
                cluster,
                node,
                directory,
                transport,
                settings,
                FirstStart.of(formatIfEmpty, transport, node, directory).mayFormat(),
                join,
                builder.meteredGroupsMax,
                builder.stateBytesMax,
                builder.stateBytes,
                builder.leaderTasks.size(),
                template.localReaders,
                replica.commandBytesMax(),
                template.submitTimeout,
                CallbackDispatcher.INLINE.equals(template.completionExecutor) ? null : template.completionExecutor,
                builder.time.clocks(template.electionTimeoutMin),
                coreSettings(builder, settings, replica.settings()),
                this);
    }

    private static long backlogBytesMax(HostBuilder<?> builder, NodeSettings replica) {
        long ofHeap = Math.max(HeapBudget.BYTES_MAX, Math.max(BACKLOG_BYTES_MIN, replica.submittedBytesMax()));
        return Objects.requireNonNullElse(builder.backlogBytesMax, Math.min(DEFAULT_BACKLOG_BYTES_MAX, ofHeap));
    }

    private HostSettings coreSettings(HostBuilder<?> builder, PlacementSettings settings, NodeSettings replica) {
        Timing timing = replica.options().timing();
        HostLogOptions hostLog = HostLogOptions.of(builder.sharedForce, template.directWrites);
        boolean restoring = builder.restoring;
        var agent = new AgentSettings(
                join ? null : () -> PlacementPlanner.firstPlan(settings, hosts, restoring),
                timing.electionTimeoutMaxMillis(),
                requireConcurrency("incomingReplicasMax", builder.incomingReplicasMax),
                Timeouts.require("leaderWait", builder.leaderWait).toMillis(),
                join,
                builder.witness);
        var relay = new RelaySettings(
                timing.electionTimeoutMaxMillis(),
                RELAY_SESSION_TIMEOUT.toMillis(),
                template.submittedCommandsMax,
                (int) Math.min(Integer.MAX_VALUE, replica.submittedBytesMax()),
                Math.min(RELAY_CHUNK_BYTES_MAX, transport.frameBytesMax() / 2));
        return new HostSettings(
                agent,
                timing,
                HostSettings.Crowding.DEFAULT.forProcessors(Runtime.getRuntime().availableProcessors()),
                backlogBytesMax(builder, replica),
                builder.snapshotWritersMax,
                JOURNAL,
                hostLog,
                relay,
                dormancyOf(builder));
    }

    private DormancySettings dormancyOf(HostBuilder<?> builder) {
        Duration unused = AllowedRange.require("dormantAfter", builder.dormantAfter, Duration.ZERO, DORMANT_AFTER_MAX);
        boolean isOff =
                unused.isZero() || !builder.leaderTasks.isEmpty() || !template.listener.equals(ListenerPair.NONE);
        if (isOff && builder.dormantAtFounding) {
            throw new IllegalArgumentException("dormantAtFounding: leader tasks, a listener or a dormantAfter of zero"
                    + " keep all replicas running; remove them or this setting");
        }
        return isOff
                ? DormancySettings.OFF
                : new DormancySettings(
                        unused.toMillis(), DORMANCY_REPLICAS_MIN, builder.dormantAtFounding, !builder.hasDormantAfter);
    }

    private static int requireConcurrency(String field, int value) {
        return (int) AllowedRange.require(field, value, 1, CONCURRENT_MAX);
    }

    private static List<PlannedHost> plannedHosts(List<NodeId> nodes, Map<NodeId, String> zones) {
        AllowedRange.require("hosts", nodes.size(), 1, Membership.MEMBERS_MAX);
        checkArgument(new TreeSet<>(nodes).size() == nodes.size(), "hosts: " + nodes + " names a host twice");
        checkArgument(
                nodes.containsAll(zones.keySet()), "zone: " + zones.keySet() + " are not all among the hosts " + nodes);
        return nodes.stream()
                .map(host -> new PlannedHost(host, zones.getOrDefault(host, ""), "", PlannedHost.Goal.SERVE))
                .toList();
    }

    private static NodeBuilder adjustedBuilder(ObjIntConsumer<NodeBuilder> adjustment, int group) {
        NodeBuilder replica = PaxosNode.builder().alpha(REPLICA_ALPHA);
        replica.isGroupReplica = true;
        replica.defaultSnapshotEveryBytes = REPLICA_SNAPSHOT_EVERY_BYTES;
        replica.failurePolicy = FailurePolicy.WAIT_UNLESS_TEMPORARY;
        adjustment.accept(replica, group);
        if (replica.failurePolicy == FailurePolicy.WAIT_UNLESS_TEMPORARY
                && !replica.listener.equals(ListenerPair.NONE)) {
            // The application may rely on NodeListener.failed.
            replica.failurePolicy = FailurePolicy.WAIT_AFTER_RESTART;
        }
        boolean setsOwnPart = Stream.of(
                        replica.cluster,
                        replica.node,
                        replica.voters,
                        replica.directory,
                        replica.transport,
                        replica.stateMachine)
                .anyMatch(Objects::nonNull);
        if (setsOwnPart
                || replica.join
                || !replica.learners.isEmpty()
                || !replica.preferredLeaders.isEmpty()
                || !(replica.quorums instanceof QuorumSystem.Majority)) {
            throw new IllegalArgumentException("eachReplica: the host sets the cluster, node, members, quorums, leader,"
                    + " directory, transport and state machine of each replica. Use moveGroup to choose a leader");
        }
        checkArgument(!replica.autoJoin, "eachReplica: autoJoin works only with one log; use addHost");
        checkArgument(!replica.witness, "eachReplica: only a whole host is a witness; call witness on its builder");
        if (replica.time.isSet()) {
            throw new IllegalArgumentException("eachReplica: all groups share one clock; call commitTime and"
                    + " clockErrorMax on the host's builder");
        }
        return replica;
    }

    @Override
    public CheckedConfiguration placement(boolean isNewHost, Transport link, StateMachine machine) {
        return NodeSetup.check(placementBuilder(isNewHost).transport(link).stateMachine(machine));
    }

    private NodeBuilder placementBuilder(boolean isNewHost) {
        NodeBuilder builder = PaxosNode.builder()
                .cluster(cluster)
                .node(node)
                .alpha(REPLICA_ALPHA)
                .directory(HostDirectory.placementIn(directory))
                .join(join)
                .snapshotEverySlots(PLACEMENT_SNAPSHOT_EVERY_SLOTS)
                .directWrites(template.directWrites)
                .heartbeat(template.heartbeat)
                .electionTimeout(template.electionTimeoutMin, template.electionTimeoutMax)
                .retransmit(template.retransmit)
                .diskStopAfter(template.diskStopAfter)
                .pageSlotsMax(PLACEMENT_PAGE_SLOTS_MAX)
                .pageBytesMax(PLACEMENT_PAGE_BYTES_MAX)
                .batchBytesMax(PLACEMENT_PAGE_BYTES_MAX);
        builder.formatIfEmpty = isNewHost ? formatIfEmpty : Boolean.FALSE;
        builder.hostDirectory = directory;
        builder.hostSettings = comparedSettings;
        builder.diskResignAfter = template.diskResignAfter;
        builder.diskWellAfter = template.diskWellAfter;
        builder.foundingLearnersMax = Membership.MEMBERS_MAX;
        FoundingPlan plan = PlacementMembers.foundingPlan(hosts, REPLICA_ALPHA);
        if (join) { // A joining node asks only its voters, and any host may vote by now.
            Stream<NodeId> all = Stream.concat(plan.voters().stream(), plan.learners().stream());
            return builder.voters(all.limit(Membership.VOTERS_MAX).toList());
        }
        return builder.voters(plan.voters()).learners(plan.learners());
    }

    @Override
    public CheckedConfiguration replica(
            HostPorts.ReplicaStart start, Path files, Transport link, @Nullable StateMachine machine) {
        NodeBuilder replica = adjustedBuilder(eachReplica, start.group());
        if (start.isWitness()) {
            replica.witness(true).snapshotEveryBytes(WITNESS_SNAPSHOT_EVERY_BYTES);
        } else {
            replica.witnessDropsLog(false); // All hosts may share their adjustments.
        }
        replica.stateMachine = machine;
        return NodeSetup.check(replica.directory(files)
                .transport(link)
                .cluster(start.cluster())
                .node(node)
                .voters(start.contacts().voters())
                .alpha(start.contacts().alpha())
                .formatIfEmpty(false)
                .join(true));
    }
}
