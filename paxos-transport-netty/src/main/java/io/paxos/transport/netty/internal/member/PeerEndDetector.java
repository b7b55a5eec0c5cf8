// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import io.paxos.internal.base.ClassPreloader;
import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.internal.connect.Connector;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects that a peer's process has ended. The operating system then closes both connections, and refuses new ones.
 * Only {@link #onHello} runs outside the link's event loop.
 * <pre>
 *   watching ── both connections are closed ──▶ probing ── the port refuses ──▶ reports the end
 *      ▲                                           │
 *      └── a connection opens, a probe stays open, or the last probe has failed in another way
 * </pre>
 *
 * <p>A <em>probe</em> is a TCP connection without any bytes, to the address that has last worked. The port of an ending
 * process may still accept it, and resets it a moment later. So a probe that closes is repeated. A proxy that accepts
 * and closes every probe proves nothing. With epoll, an immediate reset can look like a refusal. That is harmless,
 * because this node then has no way to the peer either.
 *
 * <p>The inbound connection must be closed too. Its queued heartbeats would otherwise follow the report, and a firewall
 * that rejects only new connections would look like an end.
 *
 * <p>A hello with a higher boot also proves the end of the earlier process. That works through a proxy too.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
final class PeerEndDetector {
    private static final Logger LOG = Loggers.of(PeerEndDetector.class);

    private static final int PROBES_MAX = 4;

    /** A probe that stays open for this long has reached a running process. */
    private static final long OPEN_MILLIS_MAX = 100;

    static {
        ClassPreloader.load(PeerEndDetector.class, InboundConnection.class, FailureText.class);
    }

    private record Suspect(HandshakeInfo process, InetSocketAddress address) {}

    private final TransportContext local;
    private final EventLoop loop;

    /** The process at the other end of the last outbound connection. Null after its probes have begun. */
    private @Nullable Suspect suspect;

    private boolean isOutboundOpen;

    /** A peer that has never connected cannot be the leader, so it needs no probe. */
    private boolean hasInboundClosed;

    /** Rises with each change that makes the probes in progress obsolete. */
    private long generation;

    /** The process of the last inbound connection, until its end is reported. */
    private final AtomicReference<@Nullable HandshakeInfo> lastHello = new AtomicReference<>();

    PeerEndDetector(TransportContext local, EventLoop loop) {
        this.local = local;
        this.loop = loop;
    }

    /** Runs on the loop of the inbound connection, so that the report precedes the frames of the new process. */
    void onHello(HandshakeInfo hello) {
        HandshakeInfo earlier = lastHello.getAndSet(hello);
        if (earlier != null && earlier.self().equals(hello.self()) && earlier.boot() < hello.boot()) {
            LOG.info("{}: {} has ended; its next process has connected", local.nodeName(), earlier);
            report(earlier);
        }
    }

    private void report(HandshakeInfo process) {
        local.receiver().peerEnded(new Introduction(process.cluster(), process.self(), process.boot()));
    }

    void onOutboundOpened(HandshakeInfo process, @Nullable SocketAddress address) {
        suspect = address instanceof InetSocketAddress socket ? new Suspect(process, socket) : null;
        isOutboundOpen = true;
        generation++;
    }

    void onOutboundClosed() {
        isOutboundOpen = false;
        probeIfSilent();
    }

    void setInboundOpen(boolean isOpen) {
        hasInboundClosed = !isOpen;
        generation += isOpen ? 1 : 0;
        probeIfSilent();
    }

    /** Ends the detection, because this node closes the link itself. */
    void close() {
        suspect = null;
        generation++;
    }

    private void probeIfSilent() {
        Suspect silent = suspect;
        if (silent != null && !isOutboundOpen && hasInboundClosed) {
            suspect = null;
            new Probe(silent, generation, 1).connect();
        }
    }

    private final class Probe extends ChannelInboundHandlerAdapter {
        private final Suspect target;
        private final long ofGeneration;
        private final int number;
        private boolean hasStayedOpen;

        Probe(Suspect target, long ofGeneration, int number) {
            this.target = target;
            this.ofGeneration = ofGeneration;
            this.number = number;
        }

        void connect() {
            Bootstrap bootstrap = new Bootstrap()
                    .channelFactory(local.sockets().dialling())
                    .option(ChannelOption.ALLOCATOR, local.allocator())
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, local.limits().connectTimeoutMillis())
                    .handler(this);
            Connector.connect(bootstrap, loop, target.address, this::onFailure);
        }

        private void onFailure(Throwable failure) {
            if (!(failure instanceof ConnectException) || failure instanceof ConnectTimeoutException) {
                repeat();
            } else if (generation == ofGeneration) {
                HandshakeInfo process = target.process;
                LOG.info("{}: {} has ended; {} refuses connections", local.nodeName(), process, target.address);
                lastHello.updateAndGet(last -> last != null && last.boot() > process.boot() ? last : null);
                report(process);
            }
        }

        private void repeat() {
            if (generation == ofGeneration && number < PROBES_MAX && !loop.isShuttingDown()) {
                new Probe(target, ofGeneration, number + 1).connect();
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            loop.schedule(() -> closeAsOpen(ctx.channel()), OPEN_MILLIS_MAX, TimeUnit.MILLISECONDS);
        }

        private void closeAsOpen(Channel channel) {
            hasStayedOpen = true;
            channel.close();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ReferenceCountUtil.release(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (!hasStayedOpen) {
                repeat();
            }
        }
    }
}
