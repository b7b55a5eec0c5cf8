// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures the round trip of an outbound connection with pings, and detects a queue on its path. A ping travels with
 * other frames, so an idle connection sends none.
 *
 * <p>Two consecutive pings must be late, even without the {@linkplain LoopStalls stalls} of both processes. A cold or
 * busy JVM answers late too, and must not lengthen the next failover. Only one ping is in flight, so a single pause is
 * no congestion, also with a peer that reports no stalls.
 *
 * <p>The connection's event loop reports the pings. Any thread may ask for the result.
 */
final class CongestionDetector {
    static final long PING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A shorter queue delays no heartbeat noticeably. */
    static final long QUEUE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(40);

    /** Bursts recur, and the next one can fill the queue faster than a ping returns. */
    static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A full queue drops packets. TCP needs this many round trips if it loses the retransmission too. */
    private static final int ROUND_TRIPS_PER_REPAIR = 5;

    /** The two timeouts of that repair take at least this long on Linux. */
    private static final long REPAIR_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(600);

    /** The longest recent round trip through a queue. */
    private record Peak(long roundTripNanos, long measuredNanos) {}

    private final long delayNanosMax;
    private long shortestNanos;
    private long previousNanos;
    private boolean wasQueued;
    private long pingSentNanos;
    private boolean awaitsPong;
    private volatile @Nullable Peak peak;

    /**
     * @param roundTrip an upper bound of the round trip without a queue
     * @param delayMillisMax upper bound of the result
     */
    CongestionDetector(Duration roundTrip, int delayMillisMax, long nowNanos) {
        this.shortestNanos = roundTrip.toNanos();
        this.delayNanosMax = TimeUnit.MILLISECONDS.toNanos(delayMillisMax);
        this.pingSentNanos = nowNanos;
    }

    /** Keeps the measurements for a new connection, whose own handshake may have waited in the queue. */
    void onReconnected() {
        awaitsPong = false;
    }

    /** Returns whether a ping is due. The caller must then send it. */
    boolean startPingIfDue(long nowNanos) {
        if (awaitsPong || nowNanos - pingSentNanos < PING_INTERVAL_NANOS) {
            return false;
        }
        awaitsPong = true;
        pingSentNanos = nowNanos;
        return true;
    }

    /**
     * Returns whether a period of congestion begins with this pong.
     *
     * @param stalls by how much stalls of the two processes can have delayed the round trip
     */
    boolean onPong(Duration stalls, long nowNanos) {
        if (!awaitsPong) {
            return false;
        }
        awaitsPong = false;
        long latestNanos = nowNanos - pingSentNanos;
        long sustainedNanos = Math.min(latestNanos, previousNanos);
        previousNanos = latestNanos;
        shortestNanos = Math.min(shortestNanos, latestNanos);
        boolean isQueued = latestNanos - stalls.toNanos() - shortestNanos >= QUEUE_NANOS_MIN;
        boolean isSustained = isQueued && wasQueued;
        wasQueued = isQueued;
        Peak known = peak;
        boolean replacesPeak = known == null
                || sustainedNanos >= known.roundTripNanos
                || nowNanos - known.measuredNanos >= MEMORY_NANOS / 2;
        if (replacesPeak && isSustained) {
            peak = new Peak(sustainedNanos, nowNanos);
            return known == null || nowNanos - known.measuredNanos >= MEMORY_NANOS;
        }
        return false;
    }

    /** Returns the longest time that a round trip may take now, or null if the path has had no queue recently. */
    @Nullable
    Duration delayMax(long nowNanos) {
        Peak known = peak;
        if (known == null || nowNanos - known.measuredNanos >= MEMORY_NANOS) {
            return null;
        }
        return Duration.ofNanos(
                Math.min(delayNanosMax, REPAIR_NANOS_MIN + ROUND_TRIPS_PER_REPAIR * known.roundTripNanos));
    }
}
