// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.paxos.internal.base.log.Loggers;
import io.paxos.model.NodeId;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Closes an outbound connection if the peer stops confirming what it receives. Belongs to the connection's event loop.
 *
 * <p>After a partition ends, TCP can wait up to two minutes before it retransmits. A new connection works immediately,
 * so reconnecting recovers faster.
 *
 * <p>On an idle connection, the watchdog sends probes for the peer to confirm. Unlike TCP keepalive, they also reveal a
 * stalled process or proxy. Peers that support only version 1 of the frame format do not understand probes, so their
 * idle connections rely on TCP keepalive.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
final class PeerWatchdog {
    private static final Logger LOG = Loggers.of(PeerWatchdog.class);

    private static final int CHECKS_PER_TIMEOUT = 4;
    private static final int CHECK_MILLIS_MAX = 1_000;
    private static final byte[] PROBE = ControlCodec.encode(new ControlFrame.Probe());

    private final TransportContext local;
    private final NodeId peer;
    private final Channel channel;
    private boolean wroteSinceCheck;
    private boolean awaitingReceipt;
    private long unconfirmedSinceNanos;

    PeerWatchdog(TransportContext local, NodeId peer, Channel channel) {
        this.local = local;
        this.peer = peer;
        this.channel = channel;
    }

    /** Checks the connection periodically until it closes. */
    void start() {
        long millis = Math.min(CHECK_MILLIS_MAX, local.limits().deadPeerMillis() / CHECKS_PER_TIMEOUT);
        Future<?> checks =
                channel.eventLoop().scheduleWithFixedDelay(this::check, millis, millis, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> checks.cancel(false));
    }

    void onWrite() {
        wroteSinceCheck = true;
        if (!awaitingReceipt) {
            awaitingReceipt = true;
            unconfirmedSinceNanos = System.nanoTime();
        }
    }

    void onReceipt() {
        awaitingReceipt = false;
    }

    private void check() {
        long silentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - unconfirmedSinceNanos);
        if (awaitingReceipt && silentMillis >= local.limits().deadPeerMillis()) {
            LOG.info("{}: {} confirmed nothing for {} ms; reconnecting", local.nodeName(), peer, silentMillis);
            channel.close();
        } else if (!wroteSinceCheck) {
            onWrite();
            if (channel.isWritable()) {
                channel.writeAndFlush(Unpooled.wrappedBuffer(PROBE));
            }
        }
        wroteSinceCheck = false;
    }
}
