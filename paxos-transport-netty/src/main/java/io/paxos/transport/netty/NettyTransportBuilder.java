// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.internal.base.Checks.checkArgument;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.connect.NativeSockets;
import io.paxos.transport.netty.internal.connect.SettingRange;
import io.paxos.transport.netty.internal.connect.SharedLoops;
import io.paxos.transport.netty.internal.member.TlsSettings;
import io.paxos.transport.netty.internal.member.TransportLimits;
import io.paxos.transport.netty.internal.member.TransportSettings;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.SecretSource;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link NettyTransport}. It needs {@link #bind}, or an entry for the local node in {@link #peers}. Not
 * thread-safe.
 *
 * <p>An invalid value causes an {@link IllegalArgumentException} that names the setting, the value and the allowed
 * range. Setters check addresses and durations, and {@link #build} checks numbers and files.
 */
public final class NettyTransportBuilder {
    private final Map<NodeId, Address> peers = new TreeMap<>();
    private @Nullable Address bind;
    private @Nullable Address advertise;
    private @Nullable Integer frameBytesMax;
    private int sendBufferBytes = TransportLimits.DEFAULT.sendBufferBytes();
    private int sendBufferBytesMax = TransportLimits.DEFAULT.sendBufferBytesMax();
    private @Nullable Long peerBudgetBytesMax;
    private int unidentifiedConnectionsMax = TransportLimits.DEFAULT.unidentifiedConnectionsMax();
    private int ioThreads = TransportLimits.DEFAULT.ioThreads();
    private int connectTimeoutMillis = TransportLimits.DEFAULT.connectTimeoutMillis();
    private int helloTimeoutMillis = TransportLimits.DEFAULT.helloTimeoutMillis();
    private int deadPeerMillis = TransportLimits.DEFAULT.deadPeerMillis();
    private int reconnectMillisMin = TransportLimits.DEFAULT.reconnectMillisMin();
    private int reconnectMillisMax = TransportLimits.DEFAULT.reconnectMillisMax();
    private ByteBufAllocator allocator = PooledByteBufAllocator.DEFAULT;
    private @Nullable Sockets sockets;
    private @Nullable EventLoopGroup eventLoopGroup;
    private @Nullable CredentialSource tlsSource;
    private @Nullable SecretSource secret;
    private @Nullable TlsMode tlsMode;
    private int tlsReloadMillis = CertificateReloader.INTERVAL_MILLIS_DEFAULT;
    private InstantSource clock = InstantSource.system();
    private Map<String, String> environment = System.getenv();

    NettyTransportBuilder() {}

    /**
     * Sets the listening address. Port 0 selects a free port. If the host has several addresses, the transport uses the
     * first that belongs to this machine. Default: the local node's entry in the peer list.
     */
    public NettyTransportBuilder bind(String host, int port) {
        bind = Address.checked("bind", host, port, 0);
        return this;
    }

    /**
     * Sets the address that this node announces to other members, so that they find it after a move. Default: the local
     * node's entry in the peer list, or else the listening address.
     */
    public NettyTransportBuilder advertise(String host, int port) {
        advertise = Address.advertised(host, port);
        return this;
    }

    /**
     * Adds a peer. The transport tries all addresses of the host one after another. An entry for the local node is
     * allowed, so all nodes can use the same list.
     */
    public NettyTransportBuilder peer(NodeId node, String host, int port) {
        checkArgument(!node.isNone(), "peer: NodeId.NONE is not allowed");
        peers.put(node, Address.checked("peer " + node, host, port, 1));
        return this;
    }

    /**
     * Adds the peers of a list such as {@code "n1=10.0.0.1:7101,n2=kv-2.example.com:7101,n3=[fd00::3]:7101"}. If the
     * list contains this node, {@link #bind} is optional.
     *
     * <p>If DNS names can get new IP addresses, lower the Java security properties {@code networkaddress.cache.ttl} and
     * {@code networkaddress.cache.negative.ttl}.
     *
     * <p>To change the address of a node, stop it. If it moves to another machine, move its whole directory too. Put
     * the new address into the node's own list, and start the node. It announces the address to the other members. If
     * all nodes move at once, update the list on every node.
     *
     * @throws IllegalArgumentException if an entry is malformed, or a node or an address appears twice
     */
    public NettyTransportBuilder peers(String list) {
        peers.putAll(AddressList.parseByNode("peers", list));
        return this;
    }

    /**
     * Sets the cluster's secret, with which members recognize each other and encrypt. All nodes get the same value,
     * from {@code paxos-kv secret}. The node's ports for clients use it too. A port that other machines can reach needs
     * a secret, {@linkplain #tls(TlsFiles) own certificates}, or an explicit {@link #tlsMode}.
     *
     * <p>Default, unless own certificates are set: the environment variable {@code PAXOS_SECRET}, or the file that
     * {@code PAXOS_SECRET_FILE} names.
     *
     * @param value one secret, or several between commas or line ends. The first one signs, and all are trusted
     */
    public NettyTransportBuilder secret(String value) {
        secret = SecretSource.ofText("secret", Objects.requireNonNull(value, "secret"));
        return this;
    }

    /** Like {@link #secret}, with the content of a file. The running transport reloads the file. */
    public NettyTransportBuilder secretFile(Path file) {
        secret = SecretSource.ofFile(Objects.requireNonNull(file, "secretFile"));
        return this;
    }

    /**
     * Enables mutual TLS between members. {@link #build} reads the PEM files, and the running transport reloads them.
     *
     * <p>The certificate must allow {@code serverAuth} and {@code clientAuth}. A subject alternative name must identify
     * the node: the URI {@code paxos://CLUSTER/NODE}, or else the node's host in the peer list.
     *
     * <p>Wildcards and common names do not count. If the certificates have no such URI, add a new node to every peer
     * list before you start it. Any process that connects to the port sees the node's certificate.
     *
     * <p><b>To replace the CA,</b> follow these steps. After each step, wait until every node has logged the reload and
     * is healthy. A node keeps trusting a CA in its CA file even after that CA has expired.
     * <ol>
     *   <li>Append the new CA to every CA file.
     *   <li>Replace every node's certificate and key.
     *   <li>Remove the old CA from every CA file.
     *   <li>If a key was stolen, also restart each node, because open connections stay open.
     * </ol>
     * <table>
     *   <caption>Messages about TLS</caption>
     *   <tr><th>Message</th><th>Remedy</th></tr>
     *   <tr><td>{@code n1.crt and n1.key do not belong together}</td><td>Install the matching key</td></tr>
     *   <tr><td>{@code TLS with n2 will fail after the next restart}</td><td>Restart no node until you have renewed the
     *     certificate, or added the missing CA to every CA file</td></tr>
     *   <tr><td>{@code it claims to be n2, but its certificate names n3}</td><td>Give n2 its own certificate, and check
     *     the cluster name in it</td></tr>
     *   <tr><td>{@code the certificate is not signed by a trusted CA}</td><td>Add the CA to the CA file, or add the
     *     intermediate CAs to the certificate</td></tr>
     *   <tr><td>{@code Received fatal alert}</td><td>The other node has refused this node's certificate. Its log has
     *     the reason</td></tr>
     * </table>
     *
     * @param certificate the node's certificate and those of any intermediate CAs, in any order
     * @param privateKey the node's unencrypted private key, in PKCS #8, PKCS #1 or SEC 1
     * @param trustedCas the certificates of the CAs that may sign members
     */
    public NettyTransportBuilder tls(Path certificate, Path privateKey, Path trustedCas) {
        return tls(new TlsFiles(certificate, privateKey, trustedCas));
    }

    /** Enables mutual TLS between members, as {@link #tls(Path, Path, Path)} does. */
    public NettyTransportBuilder tls(TlsFiles files) {
        return tlsFrom(Objects.requireNonNull(files, "tls").asSource());
    }

    /** Enables mutual TLS with credentials that need not be files. */
    public NettyTransportBuilder tlsFrom(CredentialSource source) {
        tlsSource = source;
        return this;
    }

    /**
     * Sets the TLS mode. By default, a node with a secret or own certificates requires TLS. A node of a plain cluster
     * that gets the secret accepts plain TCP until all members have it. A node with neither starts only on loopback.
     *
     * <p>{@code OFF} and {@code OPTIONAL} open the port to any process, for example inside a service mesh. The node's
     * health then has the code {@code open_port}.
     */
    public NettyTransportBuilder tlsMode(TlsMode mode) {
        tlsMode = Objects.requireNonNull(mode, "tlsMode");
        return this;
    }

    /** Sets the time between two reads of the secret's file or the TLS files. Range: 10 ms to 1 hour. Default: 60 s. */
    public NettyTransportBuilder tlsReloadInterval(Duration interval) {
        tlsReloadMillis = millisOf("tlsReloadInterval", interval, TransportLimits.TIMEOUT_MILLIS_MIN);
        return this;
    }

    /** Replaces the environment variables, for tests. */
    NettyTransportBuilder environment(Map<String, String> variables) {
        environment = variables;
        return this;
    }

    /** Sets the source of the date for certificate checks, for tests. */
    NettyTransportBuilder clock(InstantSource source) {
        clock = source;
        return this;
    }

    /**
     * Sets the maximum frame size. Range: 4 KiB to 256 MiB. A connection uses the smaller limit of its
     * two ends. A frame must hold the protocol's largest page (a run of log entries sent as one message) and one
     * command batch.
     *
     * <p>Without this call, the limit is an eighth of the heap, from 4 to 65 MiB. So the transport carries the slots of
     * any {@code batchBytesMax}, also those of another member.
     * With it, no frame exceeds the value, and the health reports a slot that is larger.
     */
    public NettyTransportBuilder frameBytesMax(int bytes) {
        frameBytesMax = bytes;
        return this;
    }

    /**
     * Sets the maximum number of outgoing bytes per peer that the operating system has not accepted yet. The transport
     * drops further frames. Minimum: {@link #frameBytesMax} plus 64 KiB. The last 64 KiB are reserved for small, urgent
     * frames.
     *
     * <p>The default is 16 MiB. After a frame above 4 MiB, it holds 16 such frames, or an eighth of the heap if that is
     * less. It always holds two.
     */
    public NettyTransportBuilder peerBudgetBytesMax(long bytes) {
        peerBudgetBytesMax = bytes;
        return this;
    }

    /**
     * Sets a fixed size for the socket's send buffer for each peer. Range: 16 KiB to 64 MiB. By default, the buffer
     * follows the link, between 256 KiB and 16 MiB. Linux limits it to {@code net.core.wmem_max}. A larger buffer
     * allows more bytes per round trip, but delays heartbeats on a slow link.
     */
    public NettyTransportBuilder sendBufferBytes(int bytes) {
        sendBufferBytes = bytes;
        sendBufferBytesMax = bytes;
        return this;
    }

    /**
     * Sets the maximum number of inbound connections whose sender has not identified itself yet. At the limit, a new
     * connection evicts the oldest. Range: 1 to 65,536. Default: 64.
     */
    public NettyTransportBuilder unidentifiedConnectionsMax(int connections) {
        unidentifiedConnectionsMax = connections;
        return this;
    }

    /** Sets the number of I/O threads, unless {@link #eventLoopGroup} is set. Range: 1 to 64. Default: 1. */
    public NettyTransportBuilder ioThreads(int threads) {
        ioThreads = threads;
        return this;
    }

    /** Sets the time limit for opening a TCP connection. Range: 10 ms to 1 hour. Default: 2 s. */
    public NettyTransportBuilder connectTimeout(Duration timeout) {
        connectTimeoutMillis = millisOf("connectTimeout", timeout, TransportLimits.TIMEOUT_MILLIS_MIN);
        return this;
    }

    /**
     * Sets the time limit for both ends of a new connection to identify themselves, including the TLS handshake. Range:
     * 10 ms to 1 hour. Default: 3 s.
     */
    public NettyTransportBuilder helloTimeout(Duration timeout) {
        helloTimeoutMillis = millisOf("helloTimeout", timeout, TransportLimits.TIMEOUT_MILLIS_MIN);
        return this;
    }

    /**
     * Sets how long sent bytes may remain unacknowledged by a peer before this node reconnects. Range: 1 s to 1 hour.
     * Default: 5 s.
     */
    public NettyTransportBuilder deadPeerTimeout(Duration timeout) {
        deadPeerMillis = millisOf("deadPeerTimeout", timeout, TransportLimits.DEAD_PEER_MILLIS_MIN);
        return this;
    }

    /**
     * Sets the first and the longest pause between connection attempts. Range: 1 ms to 1 hour. Defaults: 50 ms and 2 s.
     * The pause doubles after each failure, and is shortened randomly by up to a half.
     */
    public NettyTransportBuilder reconnect(Duration min, Duration max) {
        int minMillis = millisOf("reconnect min", min, 1);
        reconnectMillisMax = millisOf("reconnect max", max, minMillis);
        reconnectMillisMin = minMillis;
        return this;
    }

    /**
     * Sets the buffer allocator. Snapshot transfers borrow up to 16 MiB of direct memory from it. Default: Netty's
     * pooled allocator, regardless of system properties.
     */
    public NettyTransportBuilder allocator(ByteBufAllocator bufferAllocator) {
        allocator = bufferAllocator;
        return this;
    }

    /**
     * Sets the socket implementation, which must match any {@link #eventLoopGroup}. Default: NIO or epoll to match that
     * group, and otherwise {@link Sockets#preferred()}.
     */
    public NettyTransportBuilder sockets(Sockets implementation) {
        sockets = implementation;
        return this;
    }

    /** Uses the application's event loops. The transport does not shut them down. */
    public NettyTransportBuilder eventLoopGroup(EventLoopGroup group) {
        eventLoopGroup = group;
        return this;
    }

    /**
     * Reads the secret or the TLS files, if any, and creates the transport. The node starts the transport.
     *
     * @throws IllegalArgumentException if no address is set, a number is out of range, or a credential is unusable
     */
    public NettyTransport build() {
        checkArgument(bind != null || !peers.isEmpty(), "bind: missing; set bind, or include this node in the peers");
        int frameBytes = Objects.requireNonNullElse(frameBytesMax, TransportLimits.DEFAULT.frameBytesMax());
        TransportLimits limits = new TransportLimits(
                frameBytes,
                Objects.requireNonNullElse(peerBudgetBytesMax, TransportLimits.defaultBudgetBytes(frameBytes)),
                peerBudgetBytesMax == null,
                sendBufferBytes,
                sendBufferBytesMax,
                unidentifiedConnectionsMax,
                ioThreads,
                connectTimeoutMillis,
                helloTimeoutMillis,
                deadPeerMillis,
                reconnectMillisMin,
                reconnectMillisMax);
        SecretSource usedSecret = checkSecret();
        EventLoopGroup loops = sockets == null ? SharedLoops.unwrap(eventLoopGroup) : eventLoopGroup;
        Sockets selected = sockets != null ? sockets : NativeSockets.suits(loops) ? Sockets.preferred() : Sockets.NIO;
        return new NettyTransport(new TransportSettings(
                bind,
                advertise,
                peers,
                limits,
                allocator,
                selected,
                sockets == null && loops == null && NativeSockets.isAvailable(),
                loops,
                eventLoopGroup,
                loadTls(usedSecret),
                usedSecret,
                frameBytesMax != null ? frameBytesMax : TransportLimits.defaultCarriedBytesMax(),
                tlsMode));
    }

    private @Nullable SecretSource checkSecret() {
        if (secret != null && tlsSource != null) {
            throw new InvalidSettingException(
                    "secret: a node has the secret or own certificates, and not both; remove secret or tls",
                    null,
                    "secret",
                    "tls");
        }
        try {
            SecretSource used = secret != null || tlsSource != null
                    ? secret
                    : SecretSource.ofEnvironment(environment).orElse(null);
            if (used != null) {
                used.read();
            }
            return used;
        } catch (IOException unusable) {
            String reason = String.valueOf(unusable.getMessage());
            throw new InvalidSettingException(
                    reason.startsWith("secret: ") ? reason : "secret: " + reason, unusable, "secret");
        }
    }

    private @Nullable TlsSettings loadTls(@Nullable SecretSource usedSecret) {
        if (tlsMode == TlsMode.OFF || (tlsMode == null && tlsSource == null && usedSecret == null)) {
            return null;
        }
        if (tlsSource == null && usedSecret == null) {
            throw new InvalidSettingException(
                    "tlsMode: " + tlsMode + " needs a secret, or a certificate, a key and CAs; set secret or tls",
                    null,
                    "tlsMode");
        }
        try {
            TlsCredentials own = tlsSource == null ? null : TlsCredentials.load(tlsSource, clock);
            return new TlsSettings(tlsMode, own, usedSecret, tlsReloadMillis, clock);
        } catch (IOException unusable) {
            throw new InvalidSettingException("tls: " + unusable.getMessage(), unusable, "tls");
        }
    }

    private static int millisOf(String setting, Duration value, int millisMin) {
        return SettingRange.requireMillis(
                setting, value, Duration.ofMillis(millisMin), Duration.ofMillis(TransportLimits.HOUR_MILLIS));
    }
}
