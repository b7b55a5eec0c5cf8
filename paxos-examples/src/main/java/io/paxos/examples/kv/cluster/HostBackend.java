// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.HostBuilder;
import io.paxos.HostedGroup;
import io.paxos.NodeEnd;
import io.paxos.PaxosHost;
import io.paxos.PaxosServer;
import io.paxos.examples.cli.DaemonThread;
import io.paxos.examples.kv.ClientSecurity;
import io.paxos.examples.kv.GroupOptions;
import io.paxos.examples.kv.KvBackend;
import io.paxos.examples.kv.KvServer;
import io.paxos.examples.kv.node.ReadCounts;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.Saves;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.KvStores;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.ServerMeters;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.internal.operator.LayoutService;
import io.paxos.transport.netty.internal.report.HostFields;
import io.paxos.transport.netty.internal.report.InfoWriter;
import io.paxos.transport.netty.internal.report.LayoutReport;
import io.paxos.transport.netty.internal.report.NodeFields;
import io.paxos.transport.netty.internal.report.ServerHealth;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the host of a server with groups. */
public final class HostBackend implements KvBackend {

    private final KvServer.Settings settings;
    private final GroupOptions.Settings groups;
    private final KvStores stores;
    private final NettyTransport transport;
    private final ClusterRoutes routes;
    private final ReadCounts reads = new ReadCounts();
    private volatile @Nullable KvReplicas replicas;
    private volatile @Nullable RedisLayout layout;
    private volatile boolean loaded;

    public HostBackend(
            KvServer.Settings settings, GroupOptions.Settings groups, KvStores stores, NettyTransport transport) {
        this.settings = settings;
        this.groups = groups;
        this.stores = stores;
        this.transport = transport;
        this.routes =
                new ClusterRoutes(settings.id(), groups.redisAddress(), groups.listsAllGroups(), groups.isCrossSlot());
    }

    /** Returns null until the host has started. */
    public @Nullable PaxosHost<KvStateMachine> host() {
        KvReplicas running = replicas;
        return running == null ? null : running.host;
    }

    @Override
    public KvLog log() {
        return new HostKvLog(() -> layout);
    }

    @Override
    public ClusterRoutes routes() {
        return routes;
    }

    @Override
    public Saves saves() {
        return new Saves(() -> {
            PaxosHost<KvStateMachine> host = host();
            return host == null
                    ? null
                    : host.groups().stream().map(HostedGroup::node).toList();
        });
    }

    @Override
    public PaxosServer start(ClientSecurity security, Consumer<String> onFailure) {
        HostBuilder<KvStateMachine> builder = PaxosHost.builder(group -> stores.create())
                .cluster(settings.clusterName())
                .node(settings.id())
                .hosts(settings.cluster().voters())
                .groups(groups.count())
                .replicas(groups.replicas())
                .restoring(groups.restoring())
                .directory(settings.dataDirectory())
                .join(settings.join())
                .transport(transport)
                .stateBytesMax(settings.storeBound().bytesMax(), KvStateMachine::storeBytes)
                .dormantAfter(Duration.ZERO) // The size limit and the expiry of keys need the state of each replica.
                .eachReplica(settings.ofReplica());
        settings.deployment().formatIfEmpty(transport, settings.id()).ifPresent(builder::formatIfEmpty);
        groups.zones().forEach(builder::zone);
        settings.time().applyTo(builder);
        if (groups.isCrossSlot()) { // A read of several groups needs it, even before the first transaction.
            builder.commitTime(true);
        }
        Optional.ofNullable(groups.meteredGroupsMax()).ifPresent(builder::meteredGroupsMax);
        PaxosHost<KvStateMachine> host = builder.start();
        KvReplicas started = new KvReplicas(host, settings, security, reads);
        LayoutService service = new LayoutService(host, settings.cluster().addressTexts());
        started.runAtRefresh(service::measureLoad);
        layout = new RedisLayout(service, settings.memberAccess());
        replicas = started;
        routes.start(started);
        UsersComparison users = new UsersComparison(host, security.users());
        started.runAtRefresh(users::publish);
        GroupGateways.of(host.clients()).register(users);
        new DaemonThread(() -> reportFailure(host, onFailure), "kv-host-end").start();
        var _ = host.metrics(); // starts the measurements for the figures in INFO
        return host;
    }

    private static void reportFailure(PaxosHost<?> host, Consumer<String> onFailure) {
        try {
            NodeEnd end = host.awaitEnd();
            if (end.failed()) {
                onFailure.accept(end.reason());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public long storeBytes() {
        KvReplicas running = replicas;
        return running == null ? 0 : running.storeBytes();
    }

    @Override
    public byte @Nullable [] storeRefusal(int group, byte[] command) {
        KvReplicas running = replicas;
        return running == null ? null : running.storeRefusal(group, command);
    }

    @Override
    public int sessionCount() {
        KvReplicas running = replicas;
        return running == null ? 0 : running.sessionCount();
    }

    @Override
    public ServerHealth health() {
        PaxosHost<KvStateMachine> host = host();
        return host == null ? ServerHealth.starting("this host is reading its placement") : ServerHealth.of(host);
    }

    @Override
    public void writeInfo(InfoWriter page, ServerHealth health) {
        PaxosHost<KvStateMachine> host = host();
        if (!loaded && host != null && (health.ready() || hasReplayed(host))) {
            loaded = true;
        }
        page.section("Persistence");
        page.field("loading", loaded ? 0 : 1);
        page.section("Cluster");
        page.field("cluster_enabled", 1);
        DetailedStatus placement = host == null
                ? null
                : DetailedStatus.of(RunningServers.of(host).placementNode().status());
        NodeFields.writePaxos(page, placement, health);
        if (host != null && placement != null) {
            NodeFields.writeRestartHazards(
                    page,
                    RunningServers.of(RunningServers.of(host).placementNode()).restartHazards());
            NodeFields.writeCounts(
                    page,
                    ServerMeters.of(host.metrics()).counts(),
                    host.metrics().figures());
            NodeFields.writeMembers(page, placement);
            HostFields.writeGroups(page, LayoutReport.of(host));
        }
        reads.writeTo(page);
        page.section("Snapshots");
        page.field("snapshot_every_bytes", settings.snapshotEveryBytes());
        page.field("store_bytes", storeBytes());
        page.field("store_bytes_max", settings.storeBound().bytesMax());
        NodeFields.writePeers(page, settings.id(), placement, settings.cluster().addressTexts(), transport);
    }

    /** Some clients wait while a host is loading. A host without a majority must answer them with an error instead. */
    private static boolean hasReplayed(PaxosHost<?> host) {
        Set<Integer> failed = host.failedGroups().keySet();
        return !DetailedStatus.of(RunningServers.of(host).placementNode().status())
                        .isLoading()
                && host.layout().hashSlotGroups() > 0
                && host.layout().groups().stream()
                        .filter(group -> group.voters().contains(host.node()) && !failed.contains(group.number()))
                        .filter(group -> !host.layout().isWitness(host.node()))
                        .allMatch(group -> host.group(group.number())
                                .filter(replica -> !DetailedStatus.of(
                                                replica.node().status())
                                        .isLoading())
                                .isPresent());
    }

    @Override
    public void close() {
        KvReplicas running = replicas;
        if (running != null) {
            running.close();
        } else {
            transport.close();
        }
        stores.close();
    }
}
