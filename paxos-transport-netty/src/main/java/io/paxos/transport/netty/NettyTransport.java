// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.internal.base.Checks.checkPresent;

import io.netty.channel.EventLoopGroup;
import io.paxos.internal.base.PieceLender;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.internal.transport.TlsMark;
import io.paxos.message.Frame;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Peer;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.NettyVersion;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.UnidentifiedConnections;
import io.paxos.transport.netty.internal.member.Affiliation;
import io.paxos.transport.netty.internal.member.ConnectionSecurity;
import io.paxos.transport.netty.internal.member.DuplicateNodes;
import io.paxos.transport.netty.internal.member.FoundingCheck;
import io.paxos.transport.netty.internal.member.HandshakeInfo;
import io.paxos.transport.netty.internal.member.MemberTls;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.member.NettyTransportCounters;
import io.paxos.transport.netty.internal.member.OutboundLink;
import io.paxos.transport.netty.internal.member.PeerDirectory;
import io.paxos.transport.netty.internal.member.PeerRegistry;
import io.paxos.transport.netty.internal.member.PiecePool;
import io.paxos.transport.netty.internal.member.PortClosing;
import io.paxos.transport.netty.internal.member.RunningTransport;
import io.paxos.transport.netty.internal.member.TlsFailures;
import io.paxos.transport.netty.internal.member.TlsSettings;
import io.paxos.transport.netty.internal.member.TransportContext;
import io.paxos.transport.netty.internal.member.TransportLimits;
import io.paxos.transport.netty.internal.member.TransportMetrics;
import io.paxos.transport.netty.internal.member.TransportSettings;
import io.paxos.transport.netty.internal.member.UntilClosed;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries protocol messages ({@linkplain Frame frames}) between members over TCP, with or without mutual TLS.
 * <pre>{@code
 * Transport transport = NettyTransport.builder()
 *         .peers("n1=10.0.0.1:7101,n2=10.0.0.2:7101,n3=10.0.0.3:7101")
 *         .secretFile(Path.of("cluster.secret"))
 *         .build();
 * }</pre>
 *
 * <p>Each node opens one connection to each peer and sends frames only on that connection. A connection begins with a
 * handshake (the <em>hello</em>), in which both ends identify themselves. If a later frame names a different sender,
 * the transport closes the connection.
 *
 * <p>The configured peer list is only a starting point. The transport also connects to the {@linkplain #members members
 * in the log}, and to the address that a peer {@linkplain NettyTransportBuilder#advertise announces} in its hello.
 *
 * <p>Each peer has a budget of bytes in flight. If the budget is used up or no connection is open, the transport drops
 * and counts frames. The protocol retransmits them.
 *
 * <p>A port that other machines can reach needs the cluster's {@linkplain NettyTransportBuilder#secret secret}, or
 * {@linkplain NettyTransportBuilder#tls(TlsFiles) own certificates}. See {@code docs/one-log/security.md}.
 *
 * <p>One thread at a time may call {@link #send} and {@link #flush}. Any thread may call the other methods. The
 * receiver runs on an event loop, by default {@code paxos-<node>-io}, and must not block. If it throws, the transport
 * logs the error and closes the connection.
 */
public final class NettyTransport implements Transport {
    private static final Logger LOG = Loggers.of(NettyTransport.class);

    private final TransportSettings settings;
    private final TlsFailures tlsFailures;
    private final PiecePool pieces;
    private final TransportMetrics metrics = new TransportMetrics();
    private final RateLimitedLog warnings = new RateLimitedLog(LOG, System::nanoTime);
    private final Extensions extensions = new OwnExtensions();
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean joining;
    private volatile boolean carriesGroups;
    private volatile List<Peer> members = List.of();
    private volatile FoundingId founding = FoundingId.NONE;
    private volatile @Nullable AgeLedger ages;
    private volatile @Nullable TlsMark mark;
    private volatile boolean hasRemoteClients;
    private volatile boolean closed;
    private volatile @Nullable RunningTransport running;

    NettyTransport(TransportSettings settings) {
        this.settings = settings;
        this.tlsFailures = new TlsFailures(settings.limits(), System::nanoTime);
        this.pieces = new PiecePool(settings.allocator());
    }

    /**
     * Returns a builder with the default settings.
     *
     * @throws IllegalStateException if the class path lacks Netty 4.2
     */
    public static NettyTransportBuilder builder() {
        NettyVersion.requireWithTicker();
        return new NettyTransportBuilder();
    }

    @Override
    public void start(Introduction self, Receiver receiver) throws IOException {
        if (closed || !started.compareAndSet(false, true)) {
            throw new IllegalStateException("this transport was started or closed before: " + this);
        }
        RunningTransport current;
        try {
            current = new RunningTransport(settings, newContext(self, receiver), tlsFailures, mark);
        } catch (Throwable failed) {
            closed = true;
            throw failed;
        }
        running = current;
        if (closed) {
            current.close();
            return;
        }
        applyFounding();
        applyMembers();
        current.accept();
    }

    private synchronized void applyFounding() {
        RunningTransport current = running;
        TlsSettings tls = settings.tls();
        if (current != null) {
            current.local().directory().affiliate(new Affiliation(founding, tls != null && tls.insistsOnSecret()));
        }
    }

    private TransportContext newContext(Introduction self, Receiver receiver) throws IOException {
        NodeId node = self.self().node();
        PeerDirectory directory = new PeerDirectory(node, settings.peers(), joining);
        TransportLimits limits = settings.limits();
        HandshakeInfo ofNode =
                HandshakeInfo.of(self, new SecureRandom().nextLong(), NodeId.NONE, settings.carriedBytesMax());
        HandshakeInfo greeting = carriesGroups ? ofNode.asHost() : ofNode;
        TlsSettings tls = settings.tls();
        boolean requiresTls = PortClosing.isClosedFromStart(settings, mark);
        return new TransportContext(
                greeting,
                new UntilClosed(receiver, () -> closed),
                limits,
                directory,
                new PeerRegistry(greeting, directory),
                new FoundingCheck(directory, limits, System::nanoTime),
                new DuplicateNodes(limits, System::nanoTime),
                ages,
                new UnidentifiedConnections(limits.unidentifiedConnectionsMax()),
                metrics,
                warnings,
                settings.allocator(),
                pieces,
                settings.sockets(),
                tls == null
                        ? null
                        : new MemberTls(
                                tls,
                                requiresTls,
                                self,
                                directory,
                                settings.publicAddress(node),
                                limits,
                                settings.sockets(),
                                tlsFailures),
                new ConcurrentHashMap<>());
    }

    @Override
    public void carryGroups() {
        carriesGroups = true;
    }

    @Override
    public void members(List<Peer> peers) {
        members = List.copyOf(peers);
        applyMembers();
    }

    private synchronized void applyMembers() {
        RunningTransport current = running;
        if (current != null) {
            current.links().update(members);
        }
    }

    @Override
    public void send(NodeId to, Frame frame) {
        OutboundLink link = linkTo(to);
        if (link == null) {
            metrics.framesDropped.increment();
        } else {
            link.offer((MessageFrame) frame);
        }
    }

    @Override
    public void flush() {
        RunningTransport current = running;
        if (current != null) {
            current.links().flush();
        }
    }

    @Override
    public int frameBytesMax() {
        return settings.carriedBytesMax();
    }

    @Override
    public int frameBytesMaxTo(NodeId peer) {
        OutboundLink link = linkTo(peer);
        return link == null ? Integer.MAX_VALUE : link.frameBytesMax();
    }

    @Override
    public boolean dropsLargeFrames() {
        RunningTransport current = running;
        return current != null && !current.links().sizeProblems().isEmpty();
    }

    /**
     * Returns the transport's event loops. A client endpoint that shares them saves one thread switch in each
     * direction. Event loops that the transport created end when it closes.
     *
     * <p>Without a {@link NettyTransportBuilder#sockets} setting, the group accepts the application's NIO channels. If
     * the transport has selected epoll, these channels get separate threads.
     *
     * @throws IllegalStateException if the node has not started the transport yet
     */
    public EventLoopGroup eventLoopGroup() {
        return checkPresent(running, "transport: it is not started yet; build and start the node first")
                .publicGroup();
    }

    @Override
    public boolean isReachable(NodeId node) {
        OutboundLink link = linkTo(node);
        return link != null && link.isOpen();
    }

    /** Returns the version of the frame format on the latest connection to the peer, or 7 if there has been none. */
    @Override
    public int frameVersion(NodeId peer) {
        OutboundLink link = linkTo(peer);
        return link == null ? FrameFormat.PEER_VERSION_MIN : link.frameVersion();
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        RunningTransport current = running;
        return current == null || closed ? Set.of() : current.local().registry().backloggedPeers();
    }

    @Override
    public Map<NodeId, Duration> congestedPeers() {
        RunningTransport current = running;
        return current == null || closed ? Map.of() : current.links().congestedPeers();
    }

    private @Nullable OutboundLink linkTo(NodeId peer) {
        RunningTransport current = running;
        return current == null || closed ? null : current.links().get(peer);
    }

    /** Returns the TLS mode in effect. It is {@code OPTIONAL} while a plain cluster moves to the secret. */
    public TlsMode tlsMode() {
        RunningTransport current = running;
        MemberTls started = current == null ? null : current.local().tls();
        if (started != null) {
            return started.isRequired() ? TlsMode.REQUIRED : TlsMode.OPTIONAL;
        }
        return settings.tls() == null
                ? TlsMode.OFF
                : Objects.requireNonNullElse(settings.chosenMode(), TlsMode.REQUIRED);
    }

    /** Returns the listening address with the actual port, or null before the start. */
    public @Nullable InetSocketAddress localAddress() {
        RunningTransport current = running;
        return current == null ? null : current.address();
    }

    @Override
    public Extensions extensions() {
        return extensions;
    }

    @Override
    public void close() {
        closed = true;
        RunningTransport current = running;
        if (current != null) {
            current.close();
        }
    }

    @Override
    public String toString() {
        return "Netty transport, " + settings;
    }

    private final class OwnExtensions implements NettyExtensions {
        @Override
        @SuppressWarnings("ReferenceEquality") // A wrapper may equal the transport that it wraps.
        public Optional<PieceLender> lenderFor(Transport outermost) {
            return outermost == NettyTransport.this ? Optional.of(pieces::lendPieces) : Optional.empty();
        }

        @Override
        public Optional<Set<NodeId>> addressedNodes() {
            return Optional.of(Collections.unmodifiableSet(settings.peers().keySet()));
        }

        @Override
        public Optional<MemberAddress> connectionTo(NodeId peer) {
            return Optional.ofNullable(linkTo(peer)).map(OutboundLink::connectedProcess);
        }

        @Override
        public void addressHints(Map<NodeId, String> addresses) {
            RunningTransport current = running;
            if (current != null) {
                current.links().updateHints(addresses);
            }
        }

        @Override
        public void checkPort(NodeId self) {
            try {
                if (settings.tls() == null && settings.chosenMode() == null) {
                    settings.requireClosed(
                            settings.ownAddress(self).select().resolveForBind().getAddress());
                }
            } catch (IOException noAddress) {
                // The start reports this, and checks again.
            }
        }

        @Override
        public void useClientHost(String host) {
            hasRemoteClients = !new Address(host, 0).isLoopback();
        }

        @Override
        public boolean isOnLoopback(NodeId self) {
            return !hasRemoteClients && settings.isOnLoopback();
        }

        @Override
        public void useMark(TlsMark ofDirectory) {
            mark = ofDirectory;
        }

        @Override
        public void founding(FoundingId id) {
            founding = id;
            applyFounding();
        }

        @Override
        public Set<NodeId> takeOtherFoundings() {
            RunningTransport current = running;
            return current == null ? Set.of() : current.local().foundings().takeOtherFoundings();
        }

        @Override
        public void useAges(AgeLedger ofDirectory) {
            ages = ofDirectory;
        }

        @Override
        public List<String> openPorts() {
            InetSocketAddress bound = closed ? null : localAddress();
            return bound == null ? List.of() : settings.openPorts(bound);
        }

        @Override
        public void joining() {
            joining = true;
        }

        @Override
        public Optional<String> advertisedAddress() {
            RunningTransport current = running;
            if (current == null) {
                return Optional.empty();
            }
            return Optional.ofNullable(
                            current.local().directory().announcement().address())
                    .filter(address -> !address.isWildcard())
                    .map(Address::toString);
        }

        @Override
        public void checkAddress(String address) {
            Address.parse("address", address);
        }

        @Override
        public Map<String, Long> counterValues() {
            return metrics.byName();
        }

        @Override
        public Optional<SecretSource> secret() {
            return Optional.ofNullable(settings.secret());
        }

        @Override
        public Optional<Instant> certificateExpiry() {
            RunningTransport current = running;
            return Optional.ofNullable(current == null ? null : current.local().tls())
                    .flatMap(MemberTls::certificateExpiry);
        }

        @Override
        public List<String> problems() {
            RunningTransport current = running;
            return current == null || closed ? List.of() : current.problems();
        }

        @Override
        public Set<RestartHazard> restartHazards() {
            RunningTransport current = running;
            MemberTls tls = current == null || closed ? null : current.local().tls();
            return tls == null ? Set.of() : tls.restartHazards();
        }

        @Override
        public boolean failsTlsWith(NodeId peer) {
            return tlsFailures.failsWith(peer);
        }

        @Override
        public boolean lendsThreads() {
            return settings.eventLoopGroup() == null;
        }

        @Override
        public ConnectionSecurity security(NodeId peer) {
            RunningTransport current = running;
            return current == null || closed
                    ? ConnectionSecurity.NOT_CONNECTED
                    : current.links().security(peer);
        }

        @Override
        public NettyTransportCounters counters() {
            return metrics.counters();
        }
    }
}
