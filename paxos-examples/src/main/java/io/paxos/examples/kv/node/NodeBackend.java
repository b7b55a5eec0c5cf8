// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.NodeBuilder;
import io.paxos.NodeListener;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.ClientSecurity;
import io.paxos.examples.kv.KvBackend;
import io.paxos.examples.kv.KvServer;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.Saves;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.internal.operator.MemberService;
import io.paxos.transport.netty.internal.report.InfoWriter;
import io.paxos.transport.netty.internal.report.NodeFields;
import io.paxos.transport.netty.internal.report.ServerHealth;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the one node of a server without groups. */
public final class NodeBackend implements KvBackend {

    private final KvServer.Settings settings;
    private final KvStateMachine stateMachine;
    private final NettyTransport transport;
    private final NodeLog log;
    private volatile @Nullable PaxosNode node;
    private @Nullable OnceSessions onceSessions;
    private @Nullable OncePool oncePool;

    public NodeBackend(KvServer.Settings settings, KvStateMachine stateMachine, NettyTransport transport) {
        this.settings = settings;
        this.stateMachine = stateMachine;
        this.transport = transport;
        this.log = new NodeLog(stateMachine, settings.storeBound());
    }

    @Override
    public KvLog log() {
        return log;
    }

    @Override
    public @Nullable ClusterRoutes routes() {
        return null;
    }

    @Override
    public Saves saves() {
        return new Saves(() -> node, settings.dataDirectory());
    }

    @Override
    public PaxosServer start(ClientSecurity security, Consumer<String> onFailure) {
        PaxosNode started = startNode(onFailure);
        node = started;
        oncePool = new OncePool(
                SessionGateway.of(started.clients())::sessionCount,
                security.newQuota(SessionGateway.of(started.clients())::sessionCensus),
                settings.onceTimeout(),
                settings.timeout());
        OnceSessions sessions = new OnceSessions(
                SessionGateway.of(started.clients()),
                () -> started.read(ReadLevel.LINEARIZABLE, stateMachine::storeBytes),
                command -> storeRefusal(0, command),
                oncePool);
        onceSessions = sessions;
        log.serveMembers(new RedisMembers(
                new MemberService(started, settings.cluster().addressTexts()), settings.memberAccess()));
        log.startServing(started, sessions);
        started.metrics(); // starts the measurements for the figures in INFO
        return started;
    }

    private PaxosNode startNode(Consumer<String> onFailure) {
        NodeBuilder builder = settings.time().applyTo(PaxosNode.builder());
        settings.ofReplica().accept(builder);
        settings.deployment().formatIfEmpty(transport, settings.id()).ifPresent(builder::formatIfEmpty);
        return builder.cluster(settings.clusterName())
                .node(settings.id())
                .voters(settings.cluster().voters())
                .learners(List.copyOf(settings.cluster().learners()))
                .preferredLeaders(settings.preferredLeaders())
                .directory(settings.dataDirectory())
                .autoJoin(settings.deployment().joinsAutomatically())
                .join(settings.join())
                .transport(transport)
                .stateMachine(stateMachine)
                .listener(new FailureListener(onFailure))
                .start();
    }

    @Override
    public long storeBytes() {
        return stateMachine.storeBytes();
    }

    @Override
    public byte @Nullable [] storeRefusal(int group, byte[] command) {
        return settings.storeBound().refusal(command, stateMachine.storeBytes());
    }

    @Override
    public int sessionCount() {
        PaxosNode running = node;
        return running == null ? 0 : SessionGateway.of(running.clients()).sessionCount();
    }

    @Override
    public ServerHealth health() {
        return ServerHealth.of(node);
    }

    @Override
    public void writeInfo(InfoWriter page, ServerHealth health) {
        page.section("Persistence");
        page.field("loading", log.isLoading() ? 1 : 0);
        PaxosNode running = node;
        DetailedStatus status = running == null ? null : DetailedStatus.of(running.status());
        NodeFields.writePaxos(page, status, health);
        if (running != null && status != null) {
            NodeFields.writeRestartHazards(page, RunningServers.of(running).restartHazards());
            NodeFields.writeCounts(
                    page, RunningServers.of(running).counts(), running.metrics().figures());
            NodeFields.writeMembers(page, status);
            log.readCounts.writeTo(page);
            NodeFields.writeSnapshots(page, status);
            page.field("snapshot_every_bytes", settings.snapshotEveryBytes());
            page.field("store_bytes", stateMachine.storeBytes());
            page.field("store_slot", stateMachine.lastCommandSlot());
            page.field("store_bytes_max", settings.storeBound().bytesMax());
            NodeFields.writeDisk(page, running, status);
        }
        NodeFields.writePeers(page, settings.id(), status, settings.cluster().addressTexts(), transport);
    }

    @Override
    public void close() {
        log.close();
        PaxosNode running = node;
        if (running != null) {
            running.close();
        } else {
            transport.close();
        }
        if (onceSessions != null) {
            onceSessions.close();
            Objects.requireNonNull(oncePool).close();
            onceSessions = null;
        }
    }

    private record FailureListener(Consumer<String> onFailure) implements NodeListener {

        @Override
        public void failed(String reason, @Nullable Throwable cause) {
            onFailure.accept(reason);
        }
    }
}
