// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

/**
 * Adapts the size of the pieces, and the bytes in flight, to the link from one source.
 *
 * <p>Each piece costs both members an iteration, so a fast link needs large pieces. But a heartbeat cannot overtake a
 * piece, so a slow link needs small ones. A long link needs more bytes in flight. Bytes beyond its round trip only wait
 * in the source's send queue, which the source also needs for values.
 */
final class FetchPace {

    /** The time that one piece may occupy the link. */
    private static final int PIECE_MILLIS = 10;

    /** The time that pieces may wait for a slow link. Votes cannot overtake those in the buffers of the network. */
    private static final int QUEUE_MILLIS_MAX = 500;

    private static final int QUEUED_BYTES_MIN = 32 << 10;
    private static final int MEASUREMENT_MILLIS_MIN = 50;

    /** While the window limits the rate, it grows by this factor with each measurement. */
    private static final double ROUND_TRIPS_IN_WINDOW = 1.5;

    /** The share of the previous rate that a slower measurement keeps, because a force or a pause distorts it. */
    private static final double RATE_KEPT = 0.75;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final SnapshotOptions options;

    private int sourcePieceBytesMax;
    private long roundTripMillis = UNKNOWN;
    private boolean hasLostPieces;
    private double bytesPerMillisecond;
    private long measuredSinceMillis;
    private long measuredBytes;

    FetchPace(SnapshotOptions options) {
        this.options = options;
        restart(0);
    }

    /** Forgets the measurements, because another source may have another link. */
    void restart(long nowMillis) {
        sourcePieceBytesMax = options.pieceBytesMax();
        roundTripMillis = UNKNOWN;
        hasLostPieces = false;
        bytesPerMillisecond = 0;
        measuredSinceMillis = nowMillis;
        measuredBytes = 0;
    }

    /** Records the time from a request to its answer. The shortest one includes the least waiting. */
    void onRoundTrip(long millis) {
        roundTripMillis = Math.min(roundTripMillis, millis);
    }

    /**
     * Records that an answer was lost, probably to a full send queue. Other groups' pieces in that queue look like a
     * long link, so the window returns to its smallest size.
     */
    void onLoss() {
        hasLostPieces = true;
    }

    /** Records that the source has shortened a piece. Each remainder would cost a further round trip. */
    void onShortPiece(int bytes) {
        sourcePieceBytesMax = Math.min(sourcePieceBytesMax, bytes);
    }

    void onPiece(int bytes, long nowMillis) {
        measuredBytes += bytes;
        long elapsedMillis = nowMillis - measuredSinceMillis;
        if (elapsedMillis >= MEASUREMENT_MILLIS_MIN && elapsedMillis / 2 >= roundTripMillis) {
            bytesPerMillisecond = Math.max(RATE_KEPT * bytesPerMillisecond, (double) measuredBytes / elapsedMillis);
            measuredSinceMillis = nowMillis;
            measuredBytes = 0;
        }
    }

    /** Returns the length of the next request. */
    int pieceBytes() {
        double wantedBytes = Math.max(bytesPerMillisecond * PIECE_MILLIS, (double) windowBytes() / options.piecesMax());
        return (int) Math.max(options.pieceBytes(), Math.min(sourcePieceBytesMax, wantedBytes));
    }

    /** Returns how many bytes may be requested but not yet stored. */
    long windowBytes() {
        double queuedBytes = Math.max(QUEUED_BYTES_MIN, bytesPerMillisecond * QUEUE_MILLIS_MAX);
        long bytesMin = Math.min((long) options.piecesMax() * options.pieceBytes(), (long) queuedBytes);
        double linkBytes = hasLostPieces ? 0 : ROUND_TRIPS_IN_WINDOW * bytesPerMillisecond * (double) roundTripMillis;
        return (long) Math.min((double) options.windowBytesMax(), (double) bytesMin + linkBytes);
    }
}
