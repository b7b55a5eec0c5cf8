// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.WritePermits.Permit;
import io.paxos.internal.node.work.StateWrite;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WritePermitsTest {
    private long nowMillis;
    private final WritePermits permits = new WritePermits(2, () -> nowMillis);

    private Permit begin(StateWrite kind) {
        Permit permit = permits.request(kind, () -> {});
        assertTrue(permits.tryBegin(permit));
        return permit;
    }

    @Test
    void writesBeginInOrderHoweverLongTheyWait() {
        Permit first = begin(StateWrite.SNAPSHOT);
        Permit second = begin(StateWrite.COPY);
        Permit third = permits.request(StateWrite.SNAPSHOT, () -> {});
        Permit fourth = permits.request(StateWrite.COPY, () -> {});
        nowMillis += 3_600_000;
        first.onStep();
        second.onStep();
        assertFalse(permits.tryBegin(third));

        permits.release(first);
        assertFalse(permits.tryBegin(fourth));
        assertTrue(permits.tryBegin(third));
        assertFalse(permits.tryBegin(fourth));
    }

    @Test
    void hangingWritesDelayTheOthersOnlyOnce() {
        Permit hanging = begin(StateWrite.SNAPSHOT);
        begin(StateWrite.SNAPSHOT);
        Permit next = permits.request(StateWrite.SNAPSHOT, () -> {});
        nowMillis += WritePermits.SNAPSHOT_STALL_MILLIS - 1;
        assertFalse(permits.tryBegin(next));
        nowMillis++;
        assertTrue(permits.tryBegin(next));

        permits.release(begin(StateWrite.SNAPSHOT));
        hanging.onStep();
        assertFalse(permits.tryBegin(permits.request(StateWrite.SNAPSHOT, () -> {})));
    }

    @Test
    void flushesOvertakeLongCopiesWithinTheLimit() {
        Permit first = begin(StateWrite.COPY);
        Permit second = begin(StateWrite.COPY);
        Permit copy = permits.request(StateWrite.COPY, () -> {});
        Permit[] flushes = {
            permits.request(StateWrite.FLUSH, () -> {}),
            permits.request(StateWrite.FLUSH, () -> {}),
            permits.request(StateWrite.FLUSH, () -> {})
        };
        nowMillis += WritePermits.STORE_STALL_MILLIS - 1;
        first.onStep();
        second.onStep();
        assertFalse(permits.tryBegin(flushes[0]));

        nowMillis++;
        assertFalse(permits.tryBegin(copy));
        assertFalse(permits.tryBegin(flushes[1]));
        assertTrue(permits.tryBegin(flushes[0]));
        assertTrue(permits.tryBegin(flushes[1]));
        assertFalse(permits.tryBegin(flushes[2]));
    }

    @Test
    void stoppedNodeLeavesTheQueue() {
        Permit stopped = permits.request(StateWrite.SNAPSHOT, () -> {});
        permits.release(stopped);
        begin(StateWrite.SNAPSHOT);
        begin(StateWrite.FLUSH);
    }

    @Test
    void theEndOfAWriteWakesOnlyTheNextOne() {
        List<String> woken = new ArrayList<>();
        Permit first = begin(StateWrite.SNAPSHOT);
        Permit next = permits.request(StateWrite.SNAPSHOT, () -> woken.add("next"));
        permits.request(StateWrite.SNAPSHOT, () -> woken.add("last"));
        first.release();
        assertEquals(List.of("next"), woken);
        assertTrue(next.tryBegin());
        assertEquals(List.of("next", "last"), woken);
    }
}
