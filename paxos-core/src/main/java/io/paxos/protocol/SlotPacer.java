// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import java.util.NavigableMap;

/**
 * Decides when the leader opens a slot, and how large its batch is. The window then lasts for a whole round trip.
 *
 * <p>Suppose 64 slots may be open, a slot takes 30 ms, and a command arrives every 0.1 ms. With a slot for each, the
 * window is full after 6 ms, and later commands wait up to 24 ms. These slots close together, so the pattern repeats.
 * The pacer therefore opens only the first half of the window at once. It spreads the second half over the time that
 * the last slot took.
 */
final class SlotPacer {

    /**
     * The size at which a batch ends in the first half of the window. In one large slot, a burst would be sent, forced
     * and applied in turn. In several slots, these steps overlap.
     */
    static final int PIPELINED_BATCH_BYTES = 128 << 10;

    /** A smaller window has too few slots to spread. */
    private static final int WINDOW_SLOTS_MIN = 16;

    /** On a faster link, a slot closes before the core's clock could release a waiting command. */
    private static final long SLOT_MILLIS_MIN = 4;

    private int windowSlots;
    private long slotMillis;

    /** Starts without a measurement, for a new ballot. */
    void start(int openSlotsMax) {
        windowSlots = openSlotsMax;
        slotMillis = 0;
    }

    void onChosen(OpenSlot chosen, long nowMillis) {
        slotMillis = nowMillis - chosen.openedMillis;
    }

    /**
     * Returns whether queued commands may have a slot now. A large batch never waits.
     *
     * @param open the open slots, by number
     */
    boolean mayOpen(NavigableMap<Long, OpenSlot> open, long queuedBytes, long nowMillis) {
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

    /** Returns the size at which the next batch ends. In the second half of the window, batches are full. */
    int enoughBytes(int openSlots) {
        return openSlots < windowSlots / 2 ? PIPELINED_BATCH_BYTES : Integer.MAX_VALUE;
    }
}
