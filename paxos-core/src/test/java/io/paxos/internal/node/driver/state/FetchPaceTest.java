// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** Runs a {@link PieceWindow} with the default options over links in virtual time. */
class FetchPaceTest {

    private static final SnapshotOptions OPTIONS = SnapshotOptions.DEFAULT;
    private static final SnapshotId ID = new SnapshotId(1, 1L << 40, 0);
    private static final long WINDOW_BYTES_MIN = 4 << 20;

    /** Carries the answers one after the other. The receiver stores them without a delay. */
    private static final class Link implements PieceWindow.Ports {
        private record Answer(long nonce, long offset, int length, double arrivalMillis) {}

        private final PieceWindow window = new PieceWindow(OPTIONS, this);
        private final ArrayDeque<Answer> answers = new ArrayDeque<>();
        private final int roundTripMillis;
        private double bytesPerMillisecond;
        private int sourcePieceBytesMax = OPTIONS.pieceBytesMax();
        private Value piece = Value.of(new byte[0]);
        private long nowMillis;
        private double busyUntilMillis;
        private long nonce;
        private long storedBytes;
        private long requestedEnd;
        private int lastRequestBytes;

        Link(int megabytesPerSecond, int roundTripMillis) {
            this.bytesPerMillisecond = 1_000.0 * megabytesPerSecond;
            this.roundTripMillis = roundTripMillis;
            window.begin(0, 0);
        }

        @Override
        public long request(long offset, int length) {
            int sentBytes = Math.min(length, sourcePieceBytesMax);
            busyUntilMillis = Math.max(busyUntilMillis, (double) nowMillis) + sentBytes / bytesPerMillisecond;
            answers.add(new Answer(++nonce, offset, sentBytes, busyUntilMillis + roundTripMillis));
            requestedEnd = Math.max(requestedEnd, offset + length);
            lastRequestBytes = length;
            return nonce;
        }

        @Override
        public void store(long offset, Value stored) {
            assertEquals(storedBytes, offset);
            storedBytes += stored.length();
        }

        /** Returns the share of the link's capacity that the transfer has used meanwhile. */
        double runMillis(long millis) {
            long bytesBefore = storedBytes;
            for (long end = nowMillis + millis; nowMillis < end; nowMillis++) {
                while (!answers.isEmpty() && answers.getFirst().arrivalMillis() <= (double) nowMillis) {
                    deliver(answers.removeFirst());
                }
                window.requestMore(storedBytes, ID.bytes(), nowMillis);
                assertTrue(bytesInFlight() <= OPTIONS.windowBytesMax(), bytesInFlight() + " bytes in flight");
            }
            return (double) (storedBytes - bytesBefore) / (bytesPerMillisecond * (double) millis);
        }

        private void deliver(Answer answer) {
            piece = piece.length() == answer.length() ? piece : Value.of(new byte[answer.length()]);
            SnapshotPiece message = new SnapshotPiece(answer.nonce(), ID, answer.offset(), piece);
            if (window.awaits(message)) {
                window.accept(message, nowMillis);
            }
        }

        long bytesInFlight() {
            return requestedEnd - storedBytes;
        }
    }

    @Test
    void longLinkIsFilledBeyondTheSmallestWindow() {
        Link link = new Link(100, 100);
        link.runMillis(1_000);
        double share = link.runMillis(2_000);
        assertTrue(share > 0.97, "4 MiB per round trip would give 0.42, and this gives " + share);
    }

    @Test
    void slowLinkKeepsSmallPiecesAndNearlyTheSmallestWindow() {
        Link link = new Link(5, 1);
        assertEquals(1, link.runMillis(5_000), 0.02);
        assertTrue(link.lastRequestBytes <= OPTIONS.pieceBytes() * 1.1, link.lastRequestBytes + " bytes");
        assertTrue(link.bytesInFlight() <= WINDOW_BYTES_MIN * 1.1, link.bytesInFlight() + " bytes");
    }

    /** With 4 MiB in the buffers of such a link, no vote arrived in time, and the survivors elected no leader. */
    @Test
    void verySlowLinkNeverHoldsMoreThanTwoPieces() {
        Link link = new Link(1, 1);
        link.bytesPerMillisecond = 60;
        for (int second = 0; second < 60; second++) {
            link.runMillis(1_000);
            assertTrue(link.answers.size() <= 2, link.answers.size() + " pieces after " + second + " s");
        }
        assertEquals(1, link.runMillis(200_000), 0.02);
    }

    @Test
    void fastShortLinkGetsLargePiecesButNoLongQueue() {
        Link link = new Link(100, 1);
        link.runMillis(500);
        assertEquals(OPTIONS.pieceBytesMax(), link.lastRequestBytes);
        assertTrue(link.bytesInFlight() <= WINDOW_BYTES_MIN * 1.25, link.bytesInFlight() + " bytes");
    }

    @Test
    void piecesShrinkWhenTheLinkSlowsDown() {
        Link link = new Link(100, 1);
        link.runMillis(500);
        link.bytesPerMillisecond = 5_000;
        link.runMillis(3_000);
        assertTrue(link.lastRequestBytes <= OPTIONS.pieceBytes() * 1.1, link.lastRequestBytes + " bytes");
    }

    @Test
    void lostPieceReturnsTheWindowToItsSmallestSize() {
        Link link = new Link(100, 100);
        link.runMillis(1_000);
        link.answers.removeFirst();
        link.runMillis(1_000);
        assertTrue(link.bytesInFlight() <= WINDOW_BYTES_MIN + OPTIONS.pieceBytesMax(), link.bytesInFlight() + " bytes");
    }

    /** The released versions send at most 128 KiB per piece. */
    @Test
    void olderSourceStillGetsAllRequestsAtOnce() {
        Link link = new Link(100, 30);
        link.sourcePieceBytesMax = OPTIONS.pieceBytes();
        link.runMillis(1_000);
        assertEquals(1, link.runMillis(1_000), 0.02);
        assertEquals(OPTIONS.pieceBytes(), link.lastRequestBytes);
    }
}
