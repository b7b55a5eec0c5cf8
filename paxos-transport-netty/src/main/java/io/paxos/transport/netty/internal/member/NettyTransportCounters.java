// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;

/**
 * The counters of a {@link NettyTransport} since it was built. They never decrease.
 *
 * @param framesSent frames passed to the operating system; between hosts, a bundle of messages counts as one
 * @param bytesSent bytes of these frames, without TLS overhead
 * @param framesReceived frames passed to the local node
 * @param bytesReceived bytes of these frames, without TLS overhead
 * @param framesDropped frames not sent, because no connection was open,
 *     {@link NettyTransportBuilder#peerBudgetBytesMax} was reached, or the peer does not accept their size or version
 * @param connectionsOpened outbound connections that the peer accepted after the identity check
 * @param connectionsAccepted inbound connections that this node accepted after the identity check
 * @param hellosRefused connections in either direction on which one end refused the other's identity
 * @param strangersClosed inbound connections closed because of a failed TLS handshake, a sender that did not identify
 *     itself, or an invalid frame
 * @param framesSkipped received frames of a kind that this release does not know
 */
public record NettyTransportCounters(
        long framesSent,
        long bytesSent,
        long framesReceived,
        long bytesReceived,
        long framesDropped,
        long connectionsOpened,
        long connectionsAccepted,
        long hellosRefused,
        long strangersClosed,
        long framesSkipped) {

    /** Creates counters without skipped frames. */
    public NettyTransportCounters(
            long framesSent,
            long bytesSent,
            long framesReceived,
            long bytesReceived,
            long framesDropped,
            long connectionsOpened,
            long connectionsAccepted,
            long hellosRefused,
            long strangersClosed) {
        this(
                framesSent,
                bytesSent,
                framesReceived,
                bytesReceived,
                framesDropped,
                connectionsOpened,
                connectionsAccepted,
                hellosRefused,
                strangersClosed,
                0);
    }
}
