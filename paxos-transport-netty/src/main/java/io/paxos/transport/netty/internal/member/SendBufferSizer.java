// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Adapts a socket's send buffer to its link. Belongs to the connection's event loop.
 *
 * <p>TCP sends at most one buffer per round trip, so a long, fast link needs a large buffer. But a heartbeat cannot
 * overtake the bytes in the buffer, so a slow link needs a small one. The buffer therefore holds a little more than the
 * link has recently carried in one round trip. While the buffer limits the rate, it grows with each measurement.
 */
final class SendBufferSizer {

    /** The spare part lets the rate rise. Linux adds to it, because it doubles the requested size. */
    private static final double ROUND_TRIPS_IN_BUFFER = 1.25;

    /** Filling an enlarged buffer looks like a higher rate. A measurement over several round trips hides that. */
    private static final int ROUND_TRIPS_PER_MEASUREMENT = 4;

    private static final long MEASUREMENT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private final int bytesMin;
    private final int bytesMax;
    private final long roundTripNanos;
    private final long measurementNanos;
    private final IntConsumer resize;
    private int bufferBytes;
    private long startNanos;
    private long writtenBytes;

    /**
     * @param bytesMin the current size of the buffer
     * @param roundTripNanos the round trip of the idle link
     * @param resize sets the size of the buffer
     */
    SendBufferSizer(int bytesMin, int bytesMax, long roundTripNanos, long nowNanos, IntConsumer resize) {
        this.bytesMin = bytesMin;
        this.bytesMax = bytesMax;
        this.roundTripNanos = roundTripNanos;
        this.measurementNanos = Math.max(MEASUREMENT_NANOS_MIN, ROUND_TRIPS_PER_MEASUREMENT * roundTripNanos);
        this.resize = resize;
        this.bufferBytes = bytesMin;
        this.startNanos = nowNanos;
    }

    /** Records that the socket has accepted bytes. */
    void onWritten(int bytes, long nowNanos) {
        writtenBytes += bytes;
        long elapsedNanos = nowNanos - startNanos;
        if (elapsedNanos < measurementNanos) {
            return;
        }
        double wantedBytes = ROUND_TRIPS_IN_BUFFER * writtenBytes * roundTripNanos / elapsedNanos;
        int newBytes = (int) Math.max(bytesMin, Math.min(bytesMax, wantedBytes));
        startNanos = nowNanos;
        writtenBytes = 0;
        if (newBytes != bufferBytes) {
            bufferBytes = newBytes;
            resize.accept(newBytes);
        }
    }
}
