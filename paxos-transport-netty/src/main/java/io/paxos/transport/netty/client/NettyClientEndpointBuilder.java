// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.netty.channel.EventLoopGroup;
import io.paxos.ClientGateway;
import io.paxos.HostGateway;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.connect.NativeSockets;
import io.paxos.transport.netty.internal.connect.SettingRange;
import io.paxos.transport.netty.internal.connect.SharedLoops;
import io.paxos.transport.netty.internal.endpoint.EndpointAccess;
import io.paxos.transport.netty.internal.endpoint.EndpointAccess.Encryption;
import io.paxos.transport.netty.internal.endpoint.EndpointAccess.Opening;
import io.paxos.transport.netty.internal.endpoint.EndpointContext;
import io.paxos.transport.netty.internal.endpoint.EndpointGuard;
import io.paxos.transport.netty.internal.endpoint.EndpointLimits;
import io.paxos.transport.netty.internal.endpoint.EndpointTls;
import io.paxos.transport.netty.internal.endpoint.SessionQuota;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import io.paxos.transport.netty.internal.tls.SecretSource;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link NettyClientEndpoint}. On loopback, only {@link #gateway} or {@link #gateways} is required. A
 * value out of range causes an {@link IllegalArgumentException}, at the latest in {@link #start}. Not thread-safe.
 *
 * <p>On any other address, the endpoint also needs TLS, and a {@link #guard} or client certificates. If the node has
 * the secret of its cluster, TLS needs no setting. The clients then {@linkplain PaxosClientBuilder#trust trust} its
 * public part. On loopback, such an endpoint accepts both TLS and plain TCP. An own certificate replaces the secret.
 */
public final class NettyClientEndpointBuilder {
    private final Address bind;
    private final Map<NodeId, Address> addresses = new TreeMap<>();
    private @Nullable SessionGateway gateway;
    private @Nullable GroupGateways host;
    private @Nullable TlsFactory contextTls;
    private @Nullable TlsCredentials credentials;
    private int tlsReloadMillis = CertificateReloader.INTERVAL_MILLIS_DEFAULT;
    private int connectionsMax = EndpointLimits.DEFAULT.connectionsMax();
    private int sessionsMax = EndpointLimits.DEFAULT.sessionsMax();
    private int commandsMax = EndpointLimits.DEFAULT.commandsMax();
    private @Nullable Integer commandBytesMax;
    private int readsMax = EndpointLimits.DEFAULT.readsMax();
    private @Nullable Integer frameBytesMax;
    private @Nullable Integer answerBytesMax;
    private long bufferBytesMax = EndpointLimits.DEFAULT.bufferBytesMax();
    private int helloTimeoutMillis = EndpointLimits.DEFAULT.helloTimeoutMillis();
    private int ioThreads = EndpointLimits.DEFAULT.ioThreads();
    private boolean logReads;
    private boolean tlsOptional;
    private boolean openToAll;
    private boolean clientCertificates;
    private @Nullable ClientGuard guard;
    private @Nullable GroupGuard groupGuard;
    private @Nullable BiFunction<Integer, byte[], Optional<String>> commandFilter;
    private int userSessionsMax = SessionQuota.SESSIONS_DEFAULT;
    private @Nullable Sockets sockets;
    private @Nullable EventLoopGroup eventLoopGroup;

    NettyClientEndpointBuilder(Address bind) {
        this.bind = bind;
    }

    /** Sets the node to serve. Pass {@code node.clients()}. */
    public NettyClientEndpointBuilder gateway(ClientGateway gateway) {
        this.gateway = SessionGateway.of(gateway);
        this.host = null;
        return this;
    }

    /**
     * Sets the host whose groups to serve. Pass {@code host.clients()}. Clients learn the endpoint's address from the
     * other hosts.
     *
     * <p>{@link #sessionsMax}, {@link #commandsMax}, {@link #commandBytesMax} and {@link #readsMax} then hold for each
     * group of a connection. The other limits hold for all of the host's groups together.
     */
    public NettyClientEndpointBuilder gateways(HostGateway host) {
        GroupGateways groups = GroupGateways.of(host);
        this.gateway = groups.placement();
        this.host = groups;
        return this;
    }

    /**
     * Adds the address at which another node serves clients. A client can then find a leader that is missing from its
     * own list. An entry for this node is allowed, so all nodes can share one list.
     *
     * <p>After the first membership change, each node records its own entry, or else its listening address, in the log.
     * An address in the log takes precedence.
     */
    public NettyClientEndpointBuilder clientAddress(NodeId node, String host, int port) {
        addresses.put(node, Address.checked("client address of " + node, host, port, 1));
        return this;
    }

    /** Calls {@link #clientAddress} for each entry of a list such as {@code n1=host:7400,n2=[::1]:7400}. */
    public NettyClientEndpointBuilder clientAddresses(String list) {
        addresses.putAll(AddressList.parseByNode("clientAddresses", list));
        return this;
    }

    /**
     * Enables TLS with a certificate chain in any order, and an unencrypted private key. Reads both PEM files at once.
     * The running endpoint reloads them, and adds their expiry and problems to the node's metrics and health.
     *
     * @throws IllegalArgumentException if a file is missing or invalid, or the key belongs to no certificate
     */
    public NettyClientEndpointBuilder tls(Path certificateChain, Path privateKey) {
        return tlsFrom(new CredentialFiles(certificateChain, privateKey, null));
    }

    /** Enables TLS with credentials that need not be files. */
    public NettyClientEndpointBuilder tlsFrom(CredentialSource source) {
        try {
            credentials = TlsCredentials.load(source, InstantSource.system());
        } catch (IOException unusable) {
            throw new IllegalArgumentException("tls: " + unusable.getMessage(), unusable);
        }
        return this;
    }

    /**
     * Enables TLS with the key managers of a context.
     *
     * @param clientCertificates whether clients need a certificate that the context's trust managers accept
     */
    public NettyClientEndpointBuilder tls(SSLContext context, boolean clientCertificates) {
        contextTls = TlsFactory.forServer(context, clientCertificates);
        this.clientCertificates = clientCertificates;
        credentials = null;
        return this;
    }

    /**
     * Sets whether the endpoint accepts plain TCP, besides any TLS. Beyond loopback, it still needs a {@link #guard},
     * and the node's health shows the open port. Use it while clients move to TLS, or if the network encrypts. Default:
     * false.
     */
    public NettyClientEndpointBuilder tlsOptional(boolean optional) {
        tlsOptional = optional;
        return this;
    }

    /**
     * Sets whether the endpoint serves every caller. It then accepts plain TCP, and <b>a client without a login may do
     * everything</b>, whatever a {@link #guard} would decide. TLS and the guard still work for the clients that use
     * them. Beyond loopback, the node's health shows the open port.
     *
     * <p>Use it while clients get their logins, or if the network admits only your own programs. Default: false.
     */
    public NettyClientEndpointBuilder openToAll(boolean open) {
        openToAll = open;
        return this;
    }

    /**
     * Lets a guard decide on each client and its right. The endpoint then keeps the sessions of different users apart.
     * Give all nodes the same guard. Without one, every client may do everything, and a client that logs in is refused.
     *
     * <p>The guard also decides on a client without a login, which is {@linkplain ClientLogin#isAnonymous anonymous}.
     * Once it has admitted one beyond loopback, the node's health shows an open port.
     */
    public NettyClientEndpointBuilder guard(ClientGuard guard) {
        this.guard = Objects.requireNonNull(guard, "guard");
        return this;
    }

    /** Like {@link #guard(ClientGuard)}, with a second guard for the right in each group. Needs {@link #gateways}. */
    public NettyClientEndpointBuilder guard(ClientGuard guard, GroupGuard groupGuard) {
        this.groupGuard = Objects.requireNonNull(groupGuard, "groupGuard");
        return guard(guard);
    }

    /**
     * Lets the application refuse commands for a reason that can change, such as a full store. {@code validate} cannot
     * do that, because it must not read the state. The client reports a refused command as invalid. If an earlier copy
     * may have passed, it reports the real outcome, or an unknown one.
     *
     * @param filter gets the group, or 0 for one log, and each command, also within a transaction. It returns
     *     the reason for a refusal. It runs on an event loop, and must not block or throw. It may see a command again
     */
    public NettyClientEndpointBuilder commandFilter(BiFunction<Integer, byte[], Optional<String>> filter) {
        commandFilter = Objects.requireNonNull(filter, "filter");
        return this;
    }

    /**
     * Sets how many sessions each user of a {@link #guard} may have in the cluster. A user that opens sessions through
     * several nodes at once can exceed it somewhat. A user gets fewer if other users have filled much of the session
     * table. Range: 1 to 65,536. Default: 16,384.
     */
    public NettyClientEndpointBuilder userSessionsMax(int sessions) {
        userSessionsMax = sessions;
        return this;
    }

    /** Sets the time between two reads of the TLS files or the secret. Range: 10 ms to 1 hour. Default: 60 s. */
    public NettyClientEndpointBuilder tlsReloadInterval(Duration interval) {
        tlsReloadMillis =
                SettingRange.requireMillis("tlsReloadInterval", interval, Duration.ofMillis(10), Duration.ofHours(1));
        return this;
    }

    /**
     * Sets whether clients may read and hold the log, through {@link PaxosClient#reader}. The log reveals the commands
     * of all clients. With a {@link #guard}, a client also needs {@link ClientRight#ADMIN}. Default: false.
     */
    public NettyClientEndpointBuilder logReads(boolean enabled) {
        logReads = enabled;
        return this;
    }

    /** Sets the maximum number of clients. Further ones are refused. Range: 1 to 1,000,000. Default: 1,024. */
    public NettyClientEndpointBuilder connectionsMax(int connections) {
        connectionsMax = connections;
        return this;
    }

    /** Sets the maximum number of sessions of one connection. Range: 1 to 65,536. Default: 16. */
    public NettyClientEndpointBuilder sessionsMax(int sessions) {
        sessionsMax = sessions;
        return this;
    }

    /**
     * Sets how many commands a connection may have in flight before the endpoint stops reading from it. Range: 1 to
     * 1,000,000. Default: 4,096.
     */
    public NettyClientEndpointBuilder commandsMax(int commands) {
        commandsMax = commands;
        return this;
    }

    /**
     * Sets how many payload bytes a connection may have in flight before the endpoint stops reading from it. Range: 1
     * byte to 1 GiB. Default: 16 MiB, and at least two commands of the node's largest size.
     */
    public NettyClientEndpointBuilder commandBytesMax(int bytes) {
        commandBytesMax = bytes;
        return this;
    }

    /**
     * Sets how many reads a connection may have in flight before the endpoint stops reading from it. Range: 1 to
     * 1,000,000. Default: 1,024.
     */
    public NettyClientEndpointBuilder readsMax(int reads) {
        readsMax = reads;
        return this;
    }

    /**
     * Sets the maximum length of a frame from a client. Each command and query must fit into one frame. Range: 4 KiB to
     * 256 MiB. Default: 4 MiB, and at least the node's largest command.
     */
    public NettyClientEndpointBuilder frameBytesMax(int bytes) {
        frameBytesMax = bytes;
        return this;
    }

    /**
     * Sets how many bytes of answers a client may leave unread before it is disconnected. Range: {@link #frameBytesMax}
     * to 1 GiB. Default: 64 MiB, or half of a smaller heap.
     */
    public NettyClientEndpointBuilder answerBytesMax(int bytes) {
        answerBytesMax = bytes;
        return this;
    }

    /**
     * Sets the memory for the requests and unsent answers of all clients together. Above it, large requests wait, and
     * clients that neither send nor read are closed. Range: 1 MiB to 1 TiB. Default: 0, which selects a sixteenth of
     * the heap, and at least 16 MiB.
     */
    public NettyClientEndpointBuilder bufferBytesMax(long bytes) {
        bufferBytesMax = bytes;
        return this;
    }

    /** Sets how long a client may take to send its hello, including TLS. Range: 10 ms to 1 hour. Default: 3 s. */
    public NettyClientEndpointBuilder helloTimeout(Duration timeout) {
        helloTimeoutMillis =
                SettingRange.requireMillis("helloTimeout", timeout, Duration.ofMillis(10), Duration.ofHours(1));
        return this;
    }

    /** Sets the number of I/O threads. Range: 1 to 64. Default: 1. */
    public NettyClientEndpointBuilder ioThreads(int threads) {
        ioThreads = threads;
        return this;
    }

    /**
     * Sets the socket implementation, which must match any {@link #eventLoopGroup}. Default: NIO or epoll to match that
     * group, and otherwise {@link Sockets#preferred()}.
     */
    public NettyClientEndpointBuilder sockets(Sockets sockets) {
        this.sockets = sockets;
        return this;
    }

    /**
     * Runs the endpoint on existing event loops, which it does not shut down. By default, it has its own I/O threads.
     *
     * <p>Sharing the loops of the node's transport saves a thread switch in each direction. But client traffic and
     * {@code StateMachine.validate} can then delay heartbeats. Keep the default if there are many clients. TLS
     * handshakes always run on separate threads.
     */
    public NettyClientEndpointBuilder eventLoopGroup(EventLoopGroup eventLoopGroup) {
        this.eventLoopGroup = eventLoopGroup;
        return this;
    }

    /**
     * Binds the port, and starts to serve clients.
     *
     * @throws IOException if the address cannot be bound, or the secret cannot be read
     * @throws IllegalArgumentException if the gateway is missing, or a value is out of range. Also if other machines
     *     could reach the port, and it lacks TLS or logins
     */
    public NettyClientEndpoint start() throws IOException {
        SessionGateway node = gateway;
        if (node == null) {
            throw new IllegalArgumentException(
                    "gateway: missing; call gateway(node.clients()) or gateways(host.clients())");
        }
        if (groupGuard != null && host == null) {
            throw new IllegalArgumentException(
                    "guard: a node has no groups; omit the GroupGuard, or call gateways(host.clients())");
        }
        EndpointLimits limits = limitsFor(node);
        AllowedRange.require("userSessionsMax", userSessionsMax, 1, SessionTable.CLIENT_SESSIONS_MAX);
        InetSocketAddress resolved = bind.resolveForBind();
        SecretSource secret =
                NettyExtensions.secretOf(node.transportExtensions()).orElse(null);
        EndpointAccess access = new EndpointAccess(
                resolved.getAddress().isLoopbackAddress(),
                encryptionWith(secret),
                openToAll ? Opening.ALL : tlsOptional ? Opening.PLAIN_TCP : Opening.NONE,
                guard != null);
        access.requireClosedOrChosen(bind);
        TlsFactory tls = newTls(node.node(), secret);
        EventLoopGroup loops = sockets == null ? SharedLoops.unwrap(eventLoopGroup) : eventLoopGroup;
        Sockets selected = sockets != null ? sockets : NativeSockets.suits(loops) ? Sockets.preferred() : Sockets.NIO;
        EndpointGuard logins = guard == null
                ? null
                : new EndpointGuard(
                        access.around(guard),
                        groupGuard == null ? null : access.aroundGroups(groupGuard),
                        node,
                        userSessionsMax);
        var warnings = new RateLimitedLog(Loggers.of(NettyClientEndpoint.class), System::nanoTime);
        var context = new EndpointContext(node, host, limits, new TreeMap<>(addresses), warnings, logReads, logins);
        if (commandFilter != null) {
            context.filterCommands(commandFilter);
        }
        return new NettyClientEndpoint(bind, resolved, context, host, tls, access, selected, loops);
    }

    private Encryption encryptionWith(@Nullable SecretSource secret) {
        if (credentials != null) {
            return Encryption.OWN_CERTIFICATE;
        }
        if (contextTls != null) {
            return clientCertificates ? Encryption.MUTUAL : Encryption.OWN_CERTIFICATE;
        }
        return secret == null ? Encryption.NONE : Encryption.SECRET;
    }

    private @Nullable TlsFactory newTls(NodeId node, @Nullable SecretSource secret) throws IOException {
        Address own = addresses.getOrDefault(node, bind);
        TlsCredentials loaded = credentials;
        if (loaded == null && contextTls == null && secret != null) {
            List<String> hosts = own.isWildcard() ? List.of() : List.of(own.host());
            loaded = TlsCredentials.load(secret.forPort(hosts), InstantSource.system());
        }
        return loaded == null ? contextTls : new EndpointTls(node, "client port", own, loaded, tlsReloadMillis);
    }

    private EndpointLimits limitsFor(SessionGateway node) {
        int largestCommandBytes = host == null ? node.commandBytesMax() : host.commandBytesMax();
        int frameBytes = frameBytesMax != null
                ? frameBytesMax
                : EndpointLimits.defaultFrameBytesMax(largestCommandBytes, answerBytesMax);
        return new EndpointLimits(
                connectionsMax,
                sessionsMax,
                commandsMax,
                commandBytesMax != null ? commandBytesMax : EndpointLimits.defaultCommandBytesMax(largestCommandBytes),
                readsMax,
                frameBytes,
                answerBytesMax != null ? answerBytesMax : EndpointLimits.defaultAnswerBytesMax(frameBytes),
                helloTimeoutMillis,
                ioThreads,
                bufferBytesMax);
    }
}
