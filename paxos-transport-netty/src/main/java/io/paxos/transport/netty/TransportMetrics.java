// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import java.util.concurrent.atomic.LongAdder;

/** The live counters behind {@link NettyTransportCounters}. Thread-safe. */
final class TransportMetrics {
    final LongAdder framesSent = new LongAdder();
    final LongAdder bytesSent = new LongAdder();
    final LongAdder framesReceived = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    final LongAdder framesDropped = new LongAdder();
    final LongAdder connectionsOpened = new LongAdder();
    final LongAdder connectionsAccepted = new LongAdder();
    final LongAdder hellosRefused = new LongAdder();
    final LongAdder strangersClosed = new LongAdder();
    final LongAdder framesSkipped = new LongAdder();

    NettyTransportCounters counters() {
        return new NettyTransportCounters(
                framesSent.sum(),
                bytesSent.sum(),
                framesReceived.sum(),
                bytesReceived.sum(),
                framesDropped.sum(),
                connectionsOpened.sum(),
                connectionsAccepted.sum(),
                hellosRefused.sum(),
                strangersClosed.sum(),
                framesSkipped.sum());
    }
}
