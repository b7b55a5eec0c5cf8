// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BacklogDetectorTest {
    private final BacklogDetector detector = new BacklogDetector();

    @Test
    void aFrameThatTakesLongIsABacklogUntilItsBytesStop() {
        detector.onRead(true, at(0));
        assertFalse(detector.hasBacklog(at(19)));
        assertTrue(detector.hasBacklog(at(20)));
        detector.onRead(true, at(400));
        assertTrue(detector.hasBacklog(at(899)));
        assertFalse(detector.hasBacklog(at(900)));
    }

    @Test
    void aReadThatEndsWithAFrameEndsTheBacklog() {
        detector.onRead(true, at(0));
        detector.onRead(false, at(100));
        assertFalse(detector.hasBacklog(at(100)));
        detector.onRead(true, at(110));
        assertFalse(detector.hasBacklog(at(120)));
    }

    private static long at(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
