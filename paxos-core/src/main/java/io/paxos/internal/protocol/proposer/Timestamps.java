// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.protocol.Event;

/** Provides the time of day for a leader's batches. The driver sets it before each step. */
public final class Timestamps {

    private long inputMicros;
    private long lastMicros;
    private long lastSlot;

    /** See {@link Event.TimestampIs}. */
    public void set(long micros) {
        inputMicros = micros;
    }

    boolean holdsCommands() {
        return inputMicros < 0;
    }

    /**
     * Returns the timestamp for this slot, or 0. It leaves a microsecond for each slot since the last one. So it is the
     * slot's commit time, and the log index needs no note.
     */
    long take(long slot) {
        if (inputMicros <= 0) {
            return 0;
        }
        lastMicros = Math.max(inputMicros, lastMicros == 0 ? 0 : lastMicros + Math.max(1, slot - lastSlot));
        lastSlot = slot;
        return lastMicros;
    }
}
