// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A connection whose handshake took 100 ms. */
class CongestionDetectorTest {
    private final CongestionDetector detector = new CongestionDetector(Duration.ofMillis(100), 5_000, 0);
    private long nowNanos;

    @Test
    void onePingIsInFlightAndAtMostTenLeavePerSecond() {
        assertFalse(detector.startPingIfDue(pass(99)));
        assertTrue(detector.startPingIfDue(pass(1)));
        detector.onPong(Duration.ZERO, pass(1));
        assertFalse(detector.startPingIfDue(pass(98)));
        assertTrue(detector.startPingIfDue(pass(1)));
        assertFalse(detector.startPingIfDue(pass(1_000)));
    }

    @Test
    void aDistantPeerIsNoCongestion() {
        roundTrips(100, 139, 139);
        assertNull(detector.delayMax(nowNanos));
    }

    @Test
    void singlePausesAreNoCongestion() {
        roundTrips(900, 1, 2_000, 1, 2_000, 1);
        assertNull(detector.delayMax(nowNanos));
    }

    @Test
    void aSlowProcessIsNoCongestion() {
        for (int i = 0; i < 10; i++) {
            roundTripWithStalls(400, 261);
        }
        assertNull(detector.delayMax(nowNanos));
    }

    @Test
    void aQueueCountsInFullAlthoughTheProcessIsSlowToo() {
        roundTripWithStalls(400, 260);
        roundTripWithStalls(400, 260);
        assertEquals(Duration.ofMillis(2_600), detector.delayMax(nowNanos));
    }

    private void roundTripWithStalls(long millis, long stalledMillis) {
        assertTrue(detector.startPingIfDue(pass(100)));
        detector.onPong(Duration.ofMillis(stalledMillis), pass(millis));
    }

    @Test
    void twoLatePingsAllowSeveralOfTheShorterRoundTrip() {
        roundTrips(1, 41, 300);
        assertEquals(Duration.ofMillis(805), detector.delayMax(nowNanos));
        roundTrips(400, 50, 50);
        assertEquals(Duration.ofMillis(2_100), detector.delayMax(nowNanos));
    }

    @Test
    void theDelayEndsAtTheLimit() {
        roundTrips(3_000, 3_000);
        assertEquals(Duration.ofSeconds(5), detector.delayMax(nowNanos));
    }

    @Test
    void aQueueIsForgottenAfterAMinute() {
        roundTrips(200, 200);
        assertEquals(Duration.ofMillis(1_600), detector.delayMax(pass(59_999)));
        assertNull(detector.delayMax(pass(1)));
    }

    @Test
    void aShorterQueueReplacesAnOldOneBeforeThatExpires() {
        roundTrips(400, 400, 1);
        pass(30_000);
        roundTrips(60, 60);
        assertEquals(Duration.ofMillis(900), detector.delayMax(pass(59_000)));
    }

    @Test
    void aReconnectionKeepsTheShortestRoundTripAndForgetsTheLostPing() {
        roundTrips(1);
        assertTrue(detector.startPingIfDue(pass(100)));
        detector.onReconnected();
        roundTrips(100, 100);
        assertEquals(Duration.ofMillis(1_100), detector.delayMax(nowNanos));
    }

    @Test
    void pongsWithoutAPingAreIgnored() {
        detector.onPong(Duration.ZERO, pass(1_000));
        detector.onPong(Duration.ZERO, pass(1_000));
        assertNull(detector.delayMax(nowNanos));
    }

    private void roundTrips(long... millis) {
        for (long each : millis) {
            assertTrue(detector.startPingIfDue(pass(100)));
            detector.onPong(Duration.ZERO, pass(each));
        }
    }

    private long pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        return nowNanos;
    }
}
