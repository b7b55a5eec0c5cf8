// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.NodeBuilder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.examples.admin.AdminOptions;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.kv.cluster.ClusterCommands;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.cluster.HostBackend;
import io.paxos.examples.kv.node.NodeBackend;
import io.paxos.examples.kv.redis.ClientLimit;
import io.paxos.examples.kv.redis.CommandTable;
import io.paxos.examples.kv.redis.HandshakeCommands;
import io.paxos.examples.kv.redis.KvConnection;
import io.paxos.examples.kv.redis.KvListener;
import io.paxos.examples.kv.redis.MemberAccess;
import io.paxos.examples.kv.redis.Refusals;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvStores;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One node or host with its ports for clients. The server binds the Redis port first. If that port is in use, the start
 * thus fails before the log is written. Until the node runs, clients get {@code LOADING}.
 */
public final class KvServer implements AutoCloseable {

    private static final Logger LOG = Loggers.of(KvServer.class);

    /**
     * The settings of a server.
     *
     * @param groups null if the server has one log
     * @param dataDirectory the node's directory; it is formatted if it is empty or absent
     * @param join whether the node waits to be added to a running cluster
     * @param advertisedAddress the member address to announce; null for the entry in {@code cluster}
     * @param host the address for clients
     * @param port the Redis port; 0 selects a free one
     * @param clientPort the port for {@code PaxosClient}; 0 disables it
     * @param timeout the maximum time until a command is answered
     * @param onceTimeout the idle time after which a {@code ONCE} name expires
     * @param valueBytesMax maximum length of a value, in bytes
     * @param storeBound maximum size of the store
     * @param clientBufferBytes the memory budget for the clients of each port; 0 selects a share of the heap
     * @param ofReplica applies the settings that a single node and the replica of a group have in common
     */
    public record Settings(
            ClusterId clusterName,
            NodeId id,
            ClusterOption cluster,
            GroupOptions.@Nullable Settings groups,
            List<NodeId> preferredLeaders,
            Path dataDirectory,
            boolean join,
            @Nullable Address advertisedAddress,
            DeploymentOptions deployment,
            MemberAccess memberAccess,
            String host,
            int port,
            int clientPort,
            Duration timeout,
            Duration onceTimeout,
            int valueBytesMax,
            KvStoreOptions store,
            StoreBound storeBound,
            long clientBufferBytes,
            long snapshotEveryBytes,
            boolean logReads,
            TimeOptions time,
            Consumer<NodeBuilder> ofReplica) {}

    private final Settings settings;
    private final NettyTransport transport;
    private final KvBackend backend;
    private final KvStores stores;
    private final ClientSecurity security;
    private final RedisSecurity redisSecurity;
    private final InfoPage page;
    private final CompletableFuture<String> endReason = new CompletableFuture<>();
    private @Nullable PaxosServer running;
    private @Nullable KvListener listener;
    private @Nullable NettyClientEndpoint endpoint;
    private @Nullable KvAdmin admin;

    private KvServer(
            Settings settings, KvBackend backend, KvStores stores, NettyTransport transport, ClientSecurity security) {
        this.stores = stores;
        this.settings = settings;
        this.backend = backend;
        this.security = security;
        this.redisSecurity = security.newRedisSecurity(settings.id());
        this.transport = transport;
        this.page = new InfoPage(settings, backend);
    }

    /**
     * Starts the node and opens its ports.
     *
     * @throws IOException if a port for clients cannot be bound
     * @throws io.paxos.NodeStartException if the node cannot start
     * @throws OperatorException if a TLS file or the store cannot be used
     */
    static KvServer start(Settings settings, TlsOptions tls, ClientSecurity security, AdminOptions admin)
            throws IOException, OperatorException {
        GroupOptions.Settings groups = settings.groups();
        KvStores stores = settings.store().open(settings.dataDirectory(), groups);
        NettyTransport transport = tls.build(transportOf(settings));
        NettyExtensions.of(transport).useClientHost(settings.host());
        KvBackend backend = groups == null
                ? new NodeBackend(settings, stores.create(), transport)
                : new HostBackend(settings, groups, stores, transport);
        KvServer server = new KvServer(settings, backend, stores, transport, security);
        try {
            server.listen();
            server.admin = admin.isEnabled() ? new KvAdmin(admin, settings, server.page, backend) : null;
            server.serveUnlessStopped(backend.start(security, server.endReason::complete));
        } catch (Throwable thrown) { // errors too, or the port would stay open
            server.close();
            throw thrown;
        }
        LOG.info("{}: member sockets use {}", settings.id(), Sockets.preferred().equals(Sockets.NIO) ? "NIO" : "epoll");
        LOG.info(
                "{}: clients connect to {}:{}",
                settings.id(),
                settings.host(),
                server.address().getPort());
        return server;
    }

    private static NettyTransportBuilder transportOf(Settings settings) {
        NettyTransportBuilder builder =
                NettyTransport.builder().peers(settings.cluster().toString());
        Address advertised = settings.advertisedAddress();
        if (advertised != null) {
            builder.advertise(advertised.host(), advertised.port());
            if (!settings.cluster().addresses().containsKey(settings.id())) {
                builder.bind(advertised.host(), advertised.port());
            }
        }
        return settings.deployment().applyTo(builder);
    }

    private void listen() throws IOException {
        ClusterRoutes routes = backend.routes();
        ClusterCommands cluster = routes == null ? null : new ClusterCommands(settings.clusterName(), routes);
        CommandTable table = new CommandTable(
                new HandshakeCommands(Main.Version.text(), page::text, cluster),
                backend.saves(),
                settings.valueBytesMax());
        RespLimits limits =
                RespLimits.DEFAULT.withArgumentBytesMax(Math.max(settings.valueBytesMax(), KvCommand.KEY_BYTES_MAX));
        InetSocketAddress address = new InetSocketAddress(settings.host(), settings.port());
        MemoryBudget memory = new MemoryBudget(settings.clientBufferBytes());
        Refusals refusals = new Refusals(System::nanoTime);
        GroupOptions.Settings groups = settings.groups();
        listener = KvListener.open(
                address,
                ClientLimit.ofThisProcess(groups == null ? 0 : groups.replicasPerHost()),
                new KvConnection.Port(limits, table, backend.log(), routes, memory, refusals, redisSecurity.gate));
    }

    /** A node that stops at once also ends the threads of the client port. Its own reason then matters more. */
    private void serveUnlessStopped(PaxosServer started) throws IOException {
        try {
            serve(started);
        } catch (IOException unbound) {
            if (started.health().isLive()) {
                throw unbound;
            }
        }
    }

    private void serve(PaxosServer started) throws IOException {
        running = started;
        GroupGateways groups = started instanceof PaxosHost<?> host ? GroupGateways.of(host.clients()) : null;
        SessionGateway gateway =
                groups == null ? SessionGateway.of(((PaxosNode) started).clients()) : groups.placement();
        if (settings.clientPort() != 0) {
            var builder = security.applyTo(NettyClientEndpoint.on(settings.host(), settings.clientPort()));
            NettyClientEndpoint newEndpoint = (groups == null ? builder.gateway(gateway) : builder.gateways(groups))
                    .commandFilter((group, command) -> Optional.ofNullable(backend.storeRefusal(group, command))
                            .map(reply -> new String(reply, 1, reply.length - 1, StandardCharsets.UTF_8).strip()))
                    .logReads(settings.logReads())
                    .connectionsMax(ServerLimits.ENDPOINT_CONNECTIONS_MAX)
                    .bufferBytesMax(settings.clientBufferBytes())
                    .eventLoopGroup(transport.eventLoopGroup())
                    .start();
            endpoint = newEndpoint;
            LOG.info("{}: PaxosClient connects to {}", settings.id(), newEndpoint.localAddress());
        }
        KvListener redisPort = Objects.requireNonNull(listener);
        NettyClientEndpoint clientPort = endpoint;
        redisSecurity.start(gateway::register);
        security.start(gateway::register, () -> {
            redisPort.recheckLogins();
            if (clientPort != null) {
                clientPort.recheckLogins();
            }
        });
        gateway.register(stores.status());
        monitor(started);
    }

    private void monitor(PaxosServer started) {
        ServerLimits limits = new ServerLimits(backend, settings.storeBound(), Objects.requireNonNull(listener));
        page.reportLimits(limits::reasons);
        if (admin != null) {
            admin.attach(started);
            limits.publishTo(admin);
            if (endpoint != null) {
                ServerLimits.publishTo(admin, endpoint);
            }
        }
    }

    /** Returns the address of the Redis port. */
    InetSocketAddress address() {
        return checkPresent(listener, "not listening").address();
    }

    /** Waits for {@link #stop} or a failure of the node. Returns the failure's reason, or an empty string. */
    String awaitEnd() {
        return endReason.join();
    }

    /** Returns whether the node has failed, and a restart would fail again or do harm. */
    boolean needsOperator() {
        return running != null && running.needsOperator();
    }

    public KvBackend backend() {
        return backend;
    }

    void stop() {
        endReason.complete("");
    }

    /**
     * Stops the server within a few seconds. Connections close after the node, so that waiting clients learn the
     * outcome of their commands. Further calls have no effect.
     */
    @Override
    public synchronized void close() {
        page.beginClosing();
        if (listener != null) {
            listener.stopAccepting();
        }
        if (endpoint != null) {
            endpoint.close(); // before the node closes, so that clients switch to another node
            endpoint = null;
        }
        backend.close();
        if (listener != null) {
            listener.close();
            listener = null;
        }
        security.close();
        redisSecurity.close();
        if (admin != null) {
            admin.close();
            admin = null;
        }
    }
}
