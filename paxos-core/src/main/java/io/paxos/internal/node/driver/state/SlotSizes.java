// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import java.util.ArrayDeque;

/**
 * Estimates the size of a range of slots from occasional samples. All slots between two samples count as equally large.
 * Slots before the first sample count like those after it. Not thread-safe.
 */
public final class SlotSizes {

    /** A commit index, and the running total of chosen bytes at that slot. */
    public record LogEnd(long slot, long bytes) {}

    private record Stretch(long lastSlot, double bytesPerSlot) {}

    /** The ranges between samples, oldest first. {@link #takeBytesUpTo} removes those that it has passed. */
    private final ArrayDeque<Stretch> stretches = new ArrayDeque<>();

    private LogEnd lastSample;
    private long takenSlot;

    /** @param takenSlot the first range begins after this slot */
    public SlotSizes(long takenSlot, LogEnd firstSample) {
        this.takenSlot = takenSlot;
        this.lastSample = firstSample;
    }

    public void add(LogEnd sample) {
        long slots = sample.slot - lastSample.slot;
        if (slots > 0) {
            stretches.add(new Stretch(sample.slot, (double) (sample.bytes - lastSample.bytes) / slots));
            lastSample = sample;
        }
    }

    /** Returns the size of the slots since the previous call, up to this slot. An unknown size counts as one byte. */
    public double takeBytesUpTo(long slot) {
        double bytes = 0;
        while (takenSlot < slot) {
            Stretch first = stretches.isEmpty() ? new Stretch(slot, 1) : stretches.getFirst();
            long slots = Math.max(0, Math.min(slot, first.lastSlot) - takenSlot);
            bytes += slots * first.bytesPerSlot;
            takenSlot += slots;
            if (takenSlot >= first.lastSlot) {
                stretches.pollFirst();
            }
        }
        takenSlot = slot; // A node that has restarted applies slots again.
        return bytes;
    }
}
