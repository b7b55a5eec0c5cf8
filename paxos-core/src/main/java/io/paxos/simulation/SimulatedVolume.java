// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.util.function.LongSupplier;

/** The disk below one directory of a lone node, or below all directories of a host. */
final class SimulatedVolume {
    private final LongSupplier usedBytes;
    long capacityBytes = Long.MAX_VALUE;
    private boolean isSlow;

    /** When the last force ends that was requested while the disk was slow. The fault itself can end earlier. */
    private long slowForceEndMicros = -1;

    // The last force that was requested.
    private long startMicros;
    private long endMicros;

    SimulatedVolume(LongSupplier usedBytes) {
        this.usedBytes = usedBytes;
    }

    long usedBytes() {
        return usedBytes.getAsLong();
    }

    void setSlow(boolean slow) {
        isSlow = slow;
    }

    boolean isSlow() {
        return isSlow;
    }

    boolean awaitsSlowForce(long nowMicros) {
        return nowMicros <= slowForceEndMicros;
    }

    boolean lacksSpaceFor(long bytes) {
        return capacityBytes != Long.MAX_VALUE && usedBytes() + bytes > capacityBytes;
    }

    /** Returns the wait for a force. The disk runs one at a time, and all waiting requests share the next one. */
    long queueForce(long nowMicros, long durationMicros) {
        if (startMicros <= nowMicros) {
            startMicros = Math.max(nowMicros, endMicros);
            endMicros = startMicros + durationMicros;
            slowForceEndMicros = isSlow ? endMicros : slowForceEndMicros;
        }
        return endMicros - nowMicros;
    }
}
