// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Runs the sizer on a model of a link, in virtual time. The sender always has data. */
class SendBufferSizerTest {

    private static final int BYTES_MIN = 256 << 10;
    private static final int BYTES_MAX = 16 << 20;
    private static final int ROUND_TRIP_MILLIS = 30;

    private int bufferBytes = BYTES_MIN;
    private int largestBytes = BYTES_MIN;
    private int bufferedBytes;
    private long nowMillis;

    private SendBufferSizer newSizer(int bytesMax) {
        return new SendBufferSizer(BYTES_MIN, bytesMax, ROUND_TRIP_MILLIS * 1_000_000L, 0, bytes -> {
            bufferBytes = bytes;
            largestBytes = Math.max(largestBytes, bytes);
        });
    }

    /** Runs for some seconds. Returns the bytes that the link carries in the last millisecond. */
    private int run(SendBufferSizer sizer, int linkBytesPerMilli) {
        int carried = 0;
        for (long end = nowMillis + 30_000; nowMillis < end; nowMillis++) {
            int accepted = Math.max(0, bufferBytes - bufferedBytes);
            bufferedBytes += accepted;
            if (accepted > 0) {
                sizer.onWritten(accepted, nowMillis * 1_000_000);
            }
            carried = Math.min(linkBytesPerMilli, bufferedBytes / ROUND_TRIP_MILLIS);
            bufferedBytes -= carried;
        }
        return carried;
    }

    @Test
    void aLongFastLinkIsFilledWithoutDelayingHeartbeatsByAnotherRoundTrip() {
        assertEquals(100_000, run(newSizer(BYTES_MAX), 100_000));
        assertTrue(largestBytes < 2 * ROUND_TRIP_MILLIS * 100_000, largestBytes + " bytes");
    }

    @Test
    void aSlowLinkKeepsTheSmallestBuffer() {
        run(newSizer(BYTES_MAX), 250);
        assertEquals(BYTES_MIN, largestBytes);
    }

    @Test
    void theBufferShrinksWhenTheLinkBecomesSlow() {
        SendBufferSizer sizer = newSizer(BYTES_MAX);
        run(sizer, 100_000);
        run(sizer, 1_000);
        assertEquals(BYTES_MIN, bufferBytes);
    }

    @Test
    void theBufferStopsAtItsLimit() {
        run(newSizer(1 << 20), 100_000);
        assertEquals(1 << 20, largestBytes);
    }
}
