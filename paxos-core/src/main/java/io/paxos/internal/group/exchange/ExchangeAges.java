// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.model.Position;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures ages with the clock of this process, because agreed time is stalled in an idle group. No replica's decision
 * depends on them. The {@link Exchange} guards this object.
 */
final class ExchangeAges {
    private static final long PRECISION_MILLIS = 1_000;

    /** With more samples, the newest one is replaced. Some younger messages then appear older than they are. */
    private static final int SAMPLES_MAX = 1_024;

    private final LongSupplier clockMillis;

    /** When the slots from each key on were applied, while the outbox has messages. */
    private final TreeMap<Long, Long> appliedMillis = new TreeMap<>();

    private long lastSlotMillis;

    ExchangeAges(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
        this.lastSlotMillis = clockMillis.getAsLong();
    }

    /** Records that the slots after the earlier one were applied just before. */
    void onApplied(long earlierSlot, @Nullable Position oldestMessage) {
        lastSlotMillis = clockMillis.getAsLong();
        if (oldestMessage == null) {
            appliedMillis.clear();
        } else if (appliedMillis.isEmpty()) {
            appliedMillis.put(0L, lastSlotMillis);
        } else if (lastSlotMillis - appliedMillis.lastEntry().getValue() >= PRECISION_MILLIS) {
            if (appliedMillis.size() == SAMPLES_MAX) {
                appliedMillis.pollLastEntry();
            }
            appliedMillis.put(earlierSlot + 1, lastSlotMillis);
            Long needed = appliedMillis.floorKey(oldestMessage.slot());
            appliedMillis.headMap(needed == null ? 0 : needed).clear();
        }
    }

    /** Returns the time since the last applied slot. */
    long idleMillis() {
        return clockMillis.getAsLong() - lastSlotMillis;
    }

    /** Returns the age of a message in the outbox. It counts from the replica's start at the earliest. */
    long ageMillisOf(Position message) {
        Map.Entry<Long, Long> sample = appliedMillis.floorEntry(message.slot());
        return sample == null ? 0 : clockMillis.getAsLong() - sample.getValue();
    }
}
