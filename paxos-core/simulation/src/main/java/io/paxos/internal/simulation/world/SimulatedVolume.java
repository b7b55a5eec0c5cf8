// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import java.util.function.LongSupplier;

/** The disk below one directory of a lone node, or below all directories of a host. */
public final class SimulatedVolume {
    private final LongSupplier usedBytes;
    long capacityBytes = Long.MAX_VALUE;
    private boolean isSlow;

    /** When the last force ends that was requested while the disk was slow. The fault itself can end earlier. */
    private long slowForceEndMicros = -1;

    // The last force that was requested.
    private long startMicros;
    private long endMicros;

    public SimulatedVolume(LongSupplier usedBytes) {
        this.usedBytes = usedBytes;
    }

    public long usedBytes() {
        return usedBytes.getAsLong();
    }

    public void setSlow(boolean slow) {
        isSlow = slow;
    }

    public boolean isSlow() {
        return isSlow;
    }

    public boolean awaitsSlowForce(long nowMicros) {
        return nowMicros <= slowForceEndMicros;
    }

    boolean lacksSpaceFor(long bytes) {
        return capacityBytes != Long.MAX_VALUE && usedBytes() + bytes > capacityBytes;
    }

    /** Returns the wait for a force. The disk runs one at a time, and all waiting requests share the next one. */
    public long queueForce(long nowMicros, long durationMicros) {
        if (startMicros <= nowMicros) {
            startMicros = Math.max(nowMicros, endMicros);
            endMicros = startMicros + durationMicros;
            slowForceEndMicros = isSlow ? endMicros : slowForceEndMicros;
        }
        return endMicros - nowMicros;
    }
}
