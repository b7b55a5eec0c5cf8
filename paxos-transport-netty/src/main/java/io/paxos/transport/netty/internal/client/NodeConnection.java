// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.client.NodeLimits;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.Connector;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.connect.KeepAlive;
import io.paxos.transport.netty.internal.connect.KnownHosts;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessageKind;
import io.paxos.transport.netty.internal.wire.OutgoingFrames;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A client's connection to one host and port. It sends a {@link ClientMessage.Hello}, waits for the
 * {@link ClientMessage.Welcome}, pings an idle node, and reconnects after a failure. Runs on the client's event loop.
 * <pre>
 * WAITING ── pause over ──▶ CONNECTING ── hello sent ──▶ GREETING ── welcome received ──▶ OPEN
 *
 * any state ── failure, refusal or timeout ──▶ WAITING
 * any state ── close() ──────────────────────▶ CLOSED
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
public final class NodeConnection extends NodeLink {
    private static final Logger LOG = Loggers.of(NodeConnection.class);

    private static final String VERSION_ADVICE = ". This client has protocol version " + ClientCodec.VERSION_MAX
            + ". Upgrade older servers to 0.6.0 or later before their clients";

    private static final String PORT_HINT =
            "check that this is the port for PaxosClient, and that the TLS settings match";

    private final int index;
    private final Address address;
    private final ClientSettings settings;
    private final EventLoop loop;
    private final KnownHosts knownHosts;
    private final HostAddresses hostAddresses = new HostAddresses();
    private final ClientLoop owner;
    private final OutgoingFrames frames = new OutgoingFrames();

    private @Nullable Channel channel;
    private boolean isHost;
    private ClientRight right = ClientRight.ADMIN;
    private boolean isLoginRefused;
    private boolean hasOtherSecret;

    private long attemptStartMillis;
    private long lastReceivedMillis;
    private long lastPingMillis;
    private long lastPingNonce;
    private boolean outageLogged;

    NodeConnection(int index, Address address, ClientLoop owner) {
        super(State.WAITING, NodeId.NONE, owner.settings);
        this.index = index;
        this.address = address;
        this.knownHosts = new KnownHosts(owner.settings.resolver());
        this.settings = owner.settings;
        this.loop = owner.loop;
        this.owner = owner;
    }

    public Address address() {
        return address;
    }

    boolean isAt(LeaderHint hint) {
        return address.port() == hint.port() && address.host().equals(hint.host());
    }

    @Override
    boolean hasLog() {
        return !isHost;
    }

    /** Returns the right of the latest login. A node without users allows everything. */
    ClientRight right() {
        return right;
    }

    /** Returns whether the latest attempt to connect has ended with a refused login. */
    boolean isLoginRefused() {
        return isLoginRefused;
    }

    /** Returns whether the latest attempt to connect has ended at a node without the secret that the client trusts. */
    boolean hasOtherSecret() {
        return hasOtherSecret;
    }

    private String portHint() {
        return settings.tls() instanceof SecretTrust ? SecretTrust.PORT_HINT : PORT_HINT;
    }

    @Override
    public boolean isInFirstAttempt() {
        return !isOpen() && !isClosed() && !outageLogged;
    }

    @Override
    public String describe() {
        String status;
        if (state == State.OPEN) {
            status = "connected to " + node + (leaveReason == null ? "" : ", but " + leaveReason);
        } else {
            status = Objects.requireNonNullElse(
                    hostAddresses.describeFailures(),
                    state == State.GREETING ? "no welcome yet; " + portHint() : "still connecting");
        }
        return address + " (" + status + ")";
    }

    @Override
    public void send(ClientMessage message) {
        frames.add(message);
    }

    public void send(int group, ClientMessage message) {
        frames.add(group, message);
    }

    /** Writes the queued messages to the socket. */
    void flush() {
        Channel current = channel;
        if (state == State.OPEN && current != null) {
            frames.flush(current);
        }
    }

    /** Reconnects, sends pings and checks timeouts. */
    void tick(long nowMillis) {
        switch (state) {
            case WAITING -> {
                if (nowMillis >= nextAttemptMillis) {
                    beginAttempt(nowMillis);
                }
            }
            case CONNECTING, GREETING -> {
                if (nowMillis - attemptStartMillis >= settings.connectTimeoutMillis()) {
                    String within = " within " + settings.connectTimeoutMillis() + " ms";
                    onLost(
                            state == State.GREETING
                                    ? "no welcome" + within + "; " + portHint()
                                    : "no connection" + within,
                            nowMillis);
                }
            }
            case OPEN -> checkOpenConnection(nowMillis);
            case CLOSED -> {}
        }
    }

    private void checkOpenConnection(long nowMillis) {
        if (leaveReason != null && hostAddresses.hasSeveral()) {
            onLost(leaveReason, nowMillis);
        } else if (nowMillis - lastReceivedMillis >= settings.silenceMillis()) {
            onLost("nothing received for " + (nowMillis - lastReceivedMillis) + " ms", nowMillis);
        } else if (nowMillis - Math.max(lastReceivedMillis, lastPingMillis) >= settings.silenceMillis() / 4) {
            lastPingMillis = nowMillis;
            send(new ClientMessage.Ping(++lastPingNonce));
        }
    }

    // ---- connecting -------------------------------------------------------------------------------------------------

    private void beginAttempt(long nowMillis) {
        state = State.CONNECTING;
        attemptStartMillis = nowMillis;
        long attemptId = nowMillis; // the start time identifies the attempt, so results of older ones are ignored
        // A slow name server must not delay the other connections.
        EventLoops.executeUnlessShutDown(owner.resolver, () -> resolveAndConnect(attemptId));
    }

    private void resolveAndConnect(long attemptId) {
        List<InetAddress> resolved = resolve();
        TlsFactory tls = settings.tls();
        if (tls != null) {
            tls.refresh();
        }
        EventLoops.executeUnlessShutDown(loop, () -> connect(resolved, attemptId));
    }

    private List<InetAddress> resolve() {
        try {
            return knownHosts.addressesOf(address.host());
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    private void connect(List<InetAddress> resolved, long attemptId) {
        if (state != State.CONNECTING || attemptId != attemptStartMillis) {
            return;
        }
        if (resolved.isEmpty()) {
            onLost("unknown host", settings.nowMillis());
            return;
        }
        TlsFactory tls = settings.tls();
        Bootstrap bootstrap = new Bootstrap()
                .channelFactory(settings.sockets().dialling())
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, settings.connectTimeoutMillis())
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel socket) {
                        KeepAlive.CLIENTS.applyTo(socket);
                        if (tls != null) {
                            SSLEngine engine = tls.newEngine(address.host(), address.port());
                            owner.handshakes.addTls(socket, engine);
                        }
                        socket.pipeline().addLast(new Connection());
                    }
                });
        channel = Connector.connect(
                bootstrap,
                loop,
                new InetSocketAddress(hostAddresses.select(resolved), address.port()),
                failure -> onConnectFailed(attemptId, FailureText.of(failure)));
    }

    private void onConnectFailed(long attemptId, String why) {
        if (state == State.CONNECTING && attemptId == attemptStartMillis) {
            onLost(why, settings.nowMillis());
        }
    }

    private void onLost(String why, long nowMillis) {
        boolean wasOpen = state == State.OPEN;
        isLoginRefused = false;
        hasOtherSecret = false;
        state = State.WAITING;
        leaveReason = null;
        hostAddresses.onFailure(why);
        nextAttemptMillis = nowMillis + (hostAddresses.hasUntried() ? 0 : backoff.nextMillis());
        closeChannel();
        if (!outageLogged) {
            outageLogged = true;
            LOG.info("{}: no connection to {}: {}; retrying", settings.name(), address, why);
        }
        if (wasOpen) {
            lastOpenMillis = nowMillis;
            owner.onClosed(index);
        }
    }

    /** Closes an open connection, and reconnects after a pause. */
    public void disconnect(String reason) {
        if (isOpen()) {
            onLost(reason, settings.nowMillis());
        }
    }

    public void close() {
        state = State.CLOSED;
        closeChannel();
    }

    private void closeChannel() {
        frames.clear();
        Channel old = channel;
        channel = null;
        if (old != null) {
            old.close();
        }
    }

    // ---- the connection ---------------------------------------------------------------------------------------------

    private final class Connection extends ByteToMessageDecoder {
        private int frameLength;
        private int group;
        private boolean hasGroups;
        private FoundingId founding = FoundingId.NONE;
        private ClientRight grantedRight = ClientRight.ADMIN;

        @SuppressWarnings("ReferenceEquality") // A channel is its identity.
        private boolean isCurrent(ChannelHandlerContext ctx) {
            return channel == ctx.channel();
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) throws Exception {
            if (!isCurrent(ctx)) {
                ctx.close();
                return;
            }
            state = State.GREETING;
            ClientMessage.Login login = settings.login();
            if (login != null) {
                frames.add(login);
            }
            frames.add(new ClientMessage.Hello(
                    ClientCodec.VERSION_MIN,
                    ClientCodec.VERSION_MAX,
                    settings.frameBytesMax(),
                    settings.cluster(),
                    settings.name()));
            frames.flush(ctx.channel());
            super.channelActive(ctx);
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (!isCurrent(ctx)) {
                in.skipBytes(in.readableBytes());
                return;
            }
            if (frameLength == 0) {
                if (in.readableBytes() < ClientCodec.HEADER_BYTES) {
                    return;
                }
                frameLength = ClientCodec.lengthOfAnswer(
                        in.internalNioBuffer(in.readerIndex(), ClientCodec.HEADER_BYTES), settings.frameBytesMax());
            }
            int length = frameLength;
            if (in.readableBytes() < length) {
                return;
            }
            ClientMessage message = ClientCodec.decode(in.internalNioBuffer(in.readerIndex(), length));
            in.skipBytes(length);
            frameLength = 0;
            receive(message);
        }

        private void receive(ClientMessage message) {
            if (message instanceof ClientMessage.Refusal refusal) {
                LOG.debug("{}: refused by {}: {}", settings.name(), address, refusal);
                String advice = refusal.reason() == ClientMessage.Reason.VERSION ? VERSION_ADVICE : "";
                onLost("refused, " + refusal.reason() + ": " + refusal.text() + advice, settings.nowMillis());
                isLoginRefused = refusal.reason() == ClientMessage.Reason.LOGIN;
            } else if (message instanceof ClientMessage.Time time) {
                settings.time().observe(time.micros());
            } else if (message instanceof ClientMessage.Group next) {
                group = next.number();
                hasGroups = true;
            } else if (state == State.OPEN && group != 0 && !isAboutConnection(message)) {
                owner.onGroupMessage(index, group, message);
            } else if (state == State.OPEN) {
                if (message instanceof ClientMessage.Leader report) {
                    reportedLeader = report.leader();
                }
                owner.onMessage(index, message);
            } else if (message instanceof ClientMessage.Leader redirect) {
                owner.onRedirected(redirect.leader());
            } else if (message instanceof ClientMessage.Founded founded) {
                founding = founded.founding();
            } else if (message instanceof ClientMessage.LoggedIn loggedIn) {
                grantedRight = loggedIn.right();
            } else if (message instanceof ClientMessage.Welcome welcome) {
                String objection = owner.admit(index, welcome, founding, hasGroups);
                if (objection != null) {
                    onLost(objection, settings.nowMillis());
                    return;
                }
                state = State.OPEN;
                frames.sendTimeOf(settings.time()::micros);
                isHost = hasGroups;
                right = grantedRight;
                isLoginRefused = false;
                hasOtherSecret = false;
                reportedLeader = welcome.leader();
                node = welcome.node();
                log = founding;
                limits = new NodeLimits(
                        welcome.commandsMax(),
                        welcome.bytesMax(),
                        welcome.readsMax(),
                        welcome.commandBytesMax(),
                        welcome.frameBytesMax());
                backoff.reset();
                outageLogged = false;
                LOG.debug("{}: {} is {}", settings.name(), address, welcome.node());
                owner.onOpened(index, welcome);
            } else {
                throw new MalformedFrameException(
                        "client message: " + ClientMessageKind.of(message) + " came before the welcome");
            }
        }

        private boolean isAboutConnection(ClientMessage message) {
            return message instanceof ClientMessage.Pong || message instanceof ClientMessage.Routes;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
            if (isCurrent(ctx)) {
                lastReceivedMillis = settings.nowMillis();
            }
            super.channelRead(ctx, message);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
            super.channelReadComplete(ctx);
            owner.onReadComplete();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            Throwable failure = FailureText.unwrap(cause);
            if (!isCurrent(ctx)) {
                ctx.close();
            } else if (settings.tls() instanceof SecretTrust && SecretTrust.isOtherSecret(failure)) {
                onLost(SecretTrust.OTHER_SECRET, settings.nowMillis());
                hasOtherSecret = true;
                owner.onReadComplete();
            } else {
                onLost(describeFailure(failure), settings.nowMillis());
            }
        }

        private String describeFailure(Throwable failure) {
            String text = FailureText.of(failure);
            if (state == State.OPEN) {
                return text;
            }
            if (failure instanceof SSLException) {
                return "the TLS handshake failed: " + text;
            }
            return (failure instanceof MalformedFrameException ? "the server uses another protocol" : text) + "; "
                    + portHint();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) throws Exception {
            super.channelInactive(ctx);
            if (isCurrent(ctx)) {
                onLost(
                        state == State.OPEN
                                ? "the node closed the connection"
                                : "closed before the welcome; " + portHint(),
                        settings.nowMillis());
                owner.onReadComplete();
            }
        }
    }

    @Override
    public String toString() {
        return address + " " + state;
    }
}
