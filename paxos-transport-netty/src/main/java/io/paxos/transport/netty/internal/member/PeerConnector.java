// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.Connector;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.connect.KnownHosts;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.TlsHandshakeLimit;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a connection to one peer open. All state belongs to one event loop.
 * <pre>
 * WAITING --backoff ends, or the peer connects to this node--> CONNECTING --welcome--> OPEN
 *    ^                                                             |                    |
 *    +------------------- all addresses failed --------------------+-- connection lost -+
 *
 * any state --close()--> CLOSED
 * </pre>
 *
 * <p>The {@linkplain ControlFrame.Welcome welcome} is the peer's acceptance of the connection. A <em>round</em> tries
 * each of the {@link PeerAddresses} once. It asks the {@link KnownHosts} for each host, and tries all of its IP
 * addresses. In mode {@link TlsMode#OPTIONAL}, a rejected TLS attempt is followed by a plain one to the same address.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
public final class PeerConnector implements OutboundConnection.Owner {
    private static final Logger LOG = Loggers.of(PeerConnector.class);

    /** Receives the results, on the event loop. */
    interface Listener {
        void onConnected(Channel channel, HandshakeInfo answer, long roundTripNanos);

        void onReceipt();

        void onPong(ControlFrame.Pong pong);

        void onDisconnected();
    }

    private enum State {
        WAITING,
        CONNECTING,
        OPEN,
        CLOSED
    }

    private final TransportContext local;
    private final NodeId peer;
    private final PeerAddresses addresses;
    private final EventLoop loop;
    private final Executor resolver;
    private final KnownHosts knownHosts;
    private final Listener listener;
    private final RetryBackoff backoff;

    /** Limits warnings per peer, so that one failing peer does not hide another. */
    private final RateLimitedLog warnings = new RateLimitedLog(LOG, System::nanoTime);

    /** IP addresses of the current host that have not failed in this round. The first one is in use. */
    private final Deque<InetAddress> candidates = new ArrayDeque<>();

    private State state = State.WAITING;
    private @Nullable Address address;
    private @Nullable HandshakeInfo welcome;
    private @Nullable InetAddress lastWorkingIp;
    private @Nullable Channel channel;
    private @Nullable Future<?> retryTimer;

    /** Why TLS failed at the current address, or null. */
    private @Nullable String tlsFailure;

    private volatile @Nullable MemberAddress connectedProcess;

    private long openedNanos;
    private boolean outageLogged;

    /** @param resolver runs name lookups and key generation, which must not block the event loop */
    PeerConnector(
            TransportContext local,
            NodeId peer,
            EventLoop loop,
            Executor resolver,
            KnownHosts.Resolver nameLookup,
            Listener listener) {
        this.local = local;
        this.peer = peer;
        this.addresses = new PeerAddresses(local.directory(), peer);
        this.loop = loop;
        this.resolver = resolver;
        this.knownHosts = new KnownHosts(nameLookup);
        this.listener = listener;
        TransportLimits limits = local.limits();
        this.backoff = new RetryBackoff(
                limits.reconnectMillisMin(),
                limits.reconnectMillisMax(),
                ThreadLocalRandom.current().nextLong());
    }

    /**
     * Starts a round at once, unless the connection is open. If an attempt is in progress, the round starts when that
     * attempt fails. Any thread may call this method.
     *
     * <p>This does not reset the backoff. Each node calls this method when its peer connects. With a reset, two nodes
     * whose connections break immediately would reconnect without a pause.
     */
    void wake() {
        EventLoops.executeUnlessShutDown(loop, this::beginRound);
    }

    /** Like {@link #wake}, but also closes a connection to the peer's previous process. Any thread may call it. */
    void onPeerConnected(HandshakeInfo hello, @Nullable SocketAddress source) {
        EventLoops.executeUnlessShutDown(loop, () -> {
            if (addresses.onAnnounced(hello.announcement().usableAddress(source), source)) {
                onPeerMoved(source);
            }
            if (state == State.OPEN && channel != null && welcome != null && replaces(hello, welcome)) {
                channel.close();
            }
            beginRound();
        });
    }

    /** The previous address of a pod answers nothing, so an attempt there would last until its timeout. */
    private void onPeerMoved(@Nullable SocketAddress source) {
        lastWorkingIp = source instanceof InetSocketAddress socket ? socket.getAddress() : null;
        if (state == State.CONNECTING && channel != null && !channel.isActive()) {
            channel.close();
        }
    }

    private boolean replaces(HandshakeInfo hello, HandshakeInfo currentPeer) {
        return hello.self().equals(currentPeer.self())
                ? hello.boot() > currentPeer.boot()
                : !local.directory().isVoter(currentPeer.self());
    }

    /** Returns the process at the other end of the open connection, or null. Any thread may call it. */
    @Nullable
    MemberAddress connectedProcess() {
        return connectedProcess;
    }

    /** Closes a connection that uses plain TCP. Any thread may call it. */
    void closeIfPlain() {
        EventLoops.executeUnlessShutDown(loop, () -> {
            if (channel != null && channel.isActive() && ChannelSecurity.of(channel) == ConnectionSecurity.PLAIN) {
                channel.close();
            }
        });
    }

    /** Closes the connection permanently. Any thread may call it. */
    void close() {
        EventLoops.executeUnlessShutDown(loop, () -> {
            state = State.CLOSED;
            EventLoops.cancel(retryTimer);
            if (channel != null) {
                channel.close();
            }
        });
    }

    private void beginRound() {
        addresses.beginRound();
        Address first = state == State.WAITING ? addresses.next() : null;
        if (first != null) {
            EventLoops.cancel(retryTimer);
            state = State.CONNECTING;
            resolve(first);
        }
    }

    private void resolve(Address next) {
        address = next;
        InetAddress source = addresses.sourceOf(next);
        runOffLoop(() -> lookUp(next.host(), source), this::onResolved);
    }

    /** Returns the host's IP addresses and then the source of its hello. If the lookup fails, returns the source. */
    private List<InetAddress> lookUp(String host, @Nullable InetAddress source) throws UnknownHostException {
        if (source == null) {
            return knownHosts.addressesOf(host);
        }
        try {
            return Stream.concat(knownHosts.addressesOf(host).stream(), Stream.of(source))
                    .distinct()
                    .toList();
        } catch (UnknownHostException unknown) {
            return List.of(source);
        }
    }

    private void onResolved(List<InetAddress> resolved) {
        for (InetAddress candidate : resolved) {
            if (candidate.equals(lastWorkingIp)) {
                candidates.addFirst(candidate);
            } else {
                candidates.addLast(candidate);
            }
        }
        tryNextCandidate();
    }

    private void tryNextCandidate() {
        MemberTls tls = local.tls();
        if (tls == null) {
            connect(null);
        } else {
            runOffLoop(tls::newConnectingEngine, this::connect);
        }
    }

    /**
     * Runs blocking work on the resolver's thread, and passes its result to {@code next} on the event loop. Even an
     * {@link Error} counts as a failed attempt, so that the state cannot remain CONNECTING indefinitely.
     */
    private <T> void runOffLoop(Callable<T> work, Consumer<T> next) {
        try {
            resolver.execute(() -> {
                try {
                    T result = work.call();
                    continueOnLoop(() -> next.accept(result));
                } catch (Throwable failed) {
                    continueOnLoop(() -> onFailure(failed));
                }
            });
        } catch (RejectedExecutionException shutDown) {
            LOG.debug("{}: closed while connecting to {}", local.nodeName(), peer);
        } catch (Throwable noThread) {
            onFailure(noThread);
        }
    }

    private void continueOnLoop(Runnable step) {
        EventLoops.executeUnlessShutDown(loop, () -> {
            if (state == State.CONNECTING) {
                step.run();
            }
        });
    }

    /** @param engine null for plain TCP */
    private void connect(@Nullable SSLEngine engine) {
        Bootstrap bootstrap = new Bootstrap()
                .channelFactory(local.sockets().dialling())
                .option(ChannelOption.ALLOCATOR, local.allocator())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_SNDBUF, local.limits().sendBufferBytes())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, local.limits().connectTimeoutMillis())
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel newChannel) {
                        initialize(newChannel, engine);
                    }
                });
        InetSocketAddress target = new InetSocketAddress(
                candidates.getFirst(), Objects.requireNonNull(address).port());
        channel = Connector.connect(bootstrap, loop, target, this::onFailure);
    }

    private void initialize(Channel newChannel, @Nullable SSLEngine engine) {
        local.limits().keepAlive().applyTo(newChannel);
        MemberTls tls = local.tls();
        if (tls != null && engine != null) {
            SslHandler handler = tls.newHandler(engine, newChannel);
            newChannel.pipeline().addLast(new TlsHandshakeLimit(handler), handler, new SlicedWrites(newChannel));
        }
        newChannel.pipeline().addLast(new OutboundConnection(local, peer, this));
    }

    @Override
    public void onWelcome(Channel openChannel, HandshakeInfo answer, long roundTripNanos) {
        if (state != State.CONNECTING) {
            openChannel.close();
            return;
        }
        state = State.OPEN;
        openedNanos = System.nanoTime();
        outageLogged = false;
        welcome = answer;
        Address used = Objects.requireNonNull(address);
        Address announced = answer.announcement().usableAddress(openChannel.remoteAddress());
        addresses.onConnected(used, announced);
        if (used.equals(local.directory().configuredAddress(peer))) {
            local.foundings().onReached(answer);
        }
        connectedProcess =
                new MemberAddress(answer.self(), answer.boot(), used.equals(announced) ? used.toString() : "");
        if (local.tls() != null) {
            local.tls().failures.onConnected(peer);
        }
        lastWorkingIp = candidates.getFirst();
        candidates.clear();
        local.metrics().connectionsOpened.increment();
        if (tlsFailure != null) {
            LOG.warn("{}: {} did not accept TLS ({}); connected in plain TCP", local.nodeName(), peer, tlsFailure);
        }
        LOG.info(
                "{}: connected to {} at {} ({}, frame version {})",
                local.nodeName(),
                answer,
                address,
                ChannelSecurity.of(openChannel) == ConnectionSecurity.TLS ? "TLS" : "plain TCP",
                local.greeting().commonVersion(answer));
        listener.onConnected(openChannel, answer, roundTripNanos);
    }

    @Override
    public void onReceipt() {
        listener.onReceipt();
    }

    @Override
    public void onPong(ControlFrame.Pong pong) {
        listener.onPong(pong);
    }

    private void onFailure(Throwable failure) {
        onClosed(FailureText.of(failure), false);
    }

    @Override
    public void onClosed(String reason, boolean tlsRejected) {
        channel = null;
        connectedProcess = null;
        listener.onDisconnected();
        if (state == State.CLOSED) {
            return;
        }
        if (tlsRejected && !local.requiresTls()) {
            tlsFailure = reason;
            connect(null);
            return;
        }
        String tlsFailureToLog = tlsRejected ? reason : tlsFailure;
        if (tlsFailureToLog != null && state == State.CONNECTING) {
            if (local.tls() != null) {
                local.tls().onFailure(peer, Objects.requireNonNull(address), tlsFailureToLog);
            }
            warnings.warn(
                    RateLimitedLog.Kind.REFUSED,
                    local.nodeName() + ": TLS with " + peer + " at " + address + " failed: " + tlsFailureToLog);
        }
        tlsFailure = null;
        candidates.pollFirst();
        if (!candidates.isEmpty()) {
            tryNextCandidate();
            return;
        }
        Address next = state == State.CONNECTING ? addresses.next() : null;
        if (next == null) {
            waitForNextRound(reason);
        } else {
            resolve(next);
        }
    }

    private void waitForNextRound(String reason) {
        long openMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - openedNanos);
        if (state == State.OPEN && openMillis > local.limits().reconnectMillisMax()) {
            backoff.reset(); // only after a lasting connection; otherwise the pauses keep growing
        }
        if (outageLogged) {
            LOG.debug("{}: {} at {} is still unreachable: {}", local.nodeName(), peer, address, reason);
        } else {
            outageLogged = true;
            LOG.info("{}: {} at {} is unreachable, trying again: {}", local.nodeName(), peer, address, reason);
        }
        state = State.WAITING;
        try {
            retryTimer = loop.schedule(this::beginRound, backoff.nextMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException shutDown) {
            LOG.debug("{}: the event loop of {} is shut down", local.nodeName(), peer);
        }
    }
}
