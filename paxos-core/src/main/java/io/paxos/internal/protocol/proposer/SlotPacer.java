// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.protocol.SlotPace;
import java.util.NavigableMap;

/**
 * Decides when the leader opens a slot, and how large its batch is. The window then lasts for a whole round trip.
 *
 * <p>Suppose 64 slots may be open, a slot takes 30 ms, and a command arrives every 0.1 ms. With a slot for each, the
 * window is full after 6 ms, and later commands wait up to 24 ms. These slots close together, so the pattern repeats.
 * The pacer therefore opens only the first half of the window at once. It spreads the second half over the time that
 * the last slot took.
 *
 * <p>On a host with many busy groups, a slot can spend most of its time in queues. A further small slot would only
 * lengthen them, so commands then wait for the open one. A long round trip alone causes no such wait.
 */
final class SlotPacer {

    /**
     * The size at which a batch ends in the first half of the window. In one large slot, a burst would be sent, forced
     * and applied in turn. In several slots, these steps overlap. But each slot costs all members processor time.
     */
    static final int PIPELINED_BATCH_BYTES = 256 << 10;

    /** A smaller window has too few slots to spread. */
    private static final int WINDOW_SLOTS_MIN = 16;

    /** On a faster link, a slot closes before the core's clock could release a waiting command. */
    private static final long SLOT_MILLIS_MIN = 4;

    /** If even the shortest slot takes this long, the quorum may be in another region. */
    private static final long DISTANT_MICROS = 10_000;

    private static final int AVERAGED_SLOTS = 8;

    private int windowSlots;
    private boolean isHostCrowded;
    private long averageMicros;
    private long shortestMicros;
    private long slotMillis;

    /** Starts without a measurement, for a new ballot. */
    void start(int openSlotsMax) {
        windowSlots = openSlotsMax;
        slotMillis = 0;
        averageMicros = 0;
        shortestMicros = Integer.MAX_VALUE;
    }

    void setHostCrowded(boolean isCrowded) {
        isHostCrowded = isCrowded;
    }

    void onChosen(OpenSlot chosen, long nowMillis) {
        slotMillis = nowMillis - chosen.openedMillis;
        if (isHostCrowded) {
            averageMicros += (1_000 * slotMillis - averageMicros) / AVERAGED_SLOTS;
            // The shortest time rises slowly, because a link may have become slower.
            shortestMicros = Math.min(shortestMicros + 1, 1_000 * slotMillis);
        }
    }

    /** The added millisecond allows for the resolution of the clock. */
    private boolean isQueueing() {
        return isHostCrowded && averageMicros >= shortestMicros * 3 / 2 + 1_000;
    }

    /**
     * Returns whether queued commands may have a slot now. A large batch never waits.
     *
     * @param open the open slots, by number
     */
    boolean mayOpen(NavigableMap<Long, OpenSlot> open, long queuedBytes, long nowMillis) {
        if (isQueueing() && queuedBytes < SlotPace.SMALL_BATCH_BYTES) {
            return open.isEmpty();
        }
        int half = windowSlots / 2;
        if (open.size() <= half
                || windowSlots < WINDOW_SLOTS_MIN
                || slotMillis < SLOT_MILLIS_MIN
                || queuedBytes >= PIPELINED_BATCH_BYTES) {
            return true;
        }
        long oldestMillis = nowMillis - open.firstEntry().getValue().openedMillis;
        return (open.size() - half) * slotMillis <= half * oldestMillis;
    }

    /**
     * A distant quorum gains nothing from waves. But a host that is overloaded from its start never sees a short slot,
     * and needs waves most. So waves also serve slots that spend half of their time in queues.
     */
    SlotPace pace(int openSlots, long queuedBytes) {
        if (!isQueueing() || (shortestMicros >= DISTANT_MICROS && averageMicros < 2 * shortestMicros)) {
            return SlotPace.FREE;
        }
        if (openSlots == 0) {
            return SlotPace.IDLE;
        }
        return queuedBytes == 0 ? SlotPace.OPEN : SlotPace.BACKLOGGED;
    }

    /** Returns the size at which the next batch ends. In the second half of the window, batches are full. */
    int enoughBytes(int openSlots) {
        return openSlots < windowSlots / 2 ? PIPELINED_BATCH_BYTES : Integer.MAX_VALUE;
    }
}
