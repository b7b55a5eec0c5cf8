// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import java.util.concurrent.TimeUnit;

/**
 * Detects that the sender of an inbound connection has more data than the link carries. Such a stream nearly always
 * stops in the middle of a frame. A link that keeps up soon ends a read at a frame boundary.
 *
 * <p>The connection's event loop reports the reads. Any thread may ask for the result.
 */
final class BacklogDetector {
    /** Shorter transfers delay no heartbeat noticeably. */
    static final long DURATION_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** A longer silence means a broken link. TCP needs at least 200 ms to repair the loss of a last packet. */
    static final long SILENCE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** The first and the latest of the consecutive reads that ended within a frame. */
    private volatile long firstReadNanos;

    private volatile long lastReadNanos;
    private volatile boolean withinFrame;

    /** @param endsWithinFrame whether the bytes so far include the beginning of an incomplete frame or TLS record */
    void onRead(boolean endsWithinFrame, long nowNanos) {
        if (endsWithinFrame) {
            lastReadNanos = nowNanos;
            if (!withinFrame) {
                firstReadNanos = nowNanos;
                withinFrame = true;
            }
        } else if (withinFrame) {
            withinFrame = false;
        }
    }

    boolean hasBacklog(long nowNanos) {
        return withinFrame
                && nowNanos - firstReadNanos >= DURATION_NANOS_MIN
                && nowNanos - lastReadNanos < SILENCE_NANOS_MAX;
    }
}
