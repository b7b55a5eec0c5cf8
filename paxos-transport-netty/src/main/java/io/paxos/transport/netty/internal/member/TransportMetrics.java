// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** The live counters from which {@link NettyTransportCounters} are copied. Thread-safe. */
public final class TransportMetrics {
    final LongAdder framesSent = new LongAdder();
    final LongAdder bytesSent = new LongAdder();
    final LongAdder framesReceived = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    public final LongAdder framesDropped = new LongAdder();
    final LongAdder connectionsOpened = new LongAdder();
    final LongAdder connectionsAccepted = new LongAdder();
    final LongAdder hellosRefused = new LongAdder();
    final LongAdder strangersClosed = new LongAdder();
    final LongAdder framesSkipped = new LongAdder();

    public NettyTransportCounters counters() {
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

    public Map<String, Long> byName() {
        Map<String, Long> values = new TreeMap<>();
        values.put("frames.sent", framesSent.sum());
        values.put("bytes.sent", bytesSent.sum());
        values.put("frames.received", framesReceived.sum());
        values.put("bytes.received", bytesReceived.sum());
        values.put("frames.dropped", framesDropped.sum());
        values.put("connections.opened", connectionsOpened.sum());
        values.put("connections.accepted", connectionsAccepted.sum());
        values.put("hellos.refused", hellosRefused.sum());
        values.put("strangers.closed", strangersClosed.sum());
        values.put("frames.skipped", framesSkipped.sum());
        return values;
    }
}
