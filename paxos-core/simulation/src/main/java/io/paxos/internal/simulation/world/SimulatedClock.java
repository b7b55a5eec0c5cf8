// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

/** A node's monotonic clock. It has its own origin and rate, and can jump forward. */
public final class SimulatedClock {

    private static final long MILLION = 1_000_000;

    private final long ratePartsPerMillion;
    private long localMicros;
    private long virtualMicros;

    /**
     * Creates the clock of one node.
     *
     * @param originMicros the clock's reading at the start of the run
     * @param driftPartsPerMillion how much faster the clock runs than the simulator's virtual time; negative if slower
     */
    SimulatedClock(long originMicros, long driftPartsPerMillion) {
        this.localMicros = originMicros;
        this.ratePartsPerMillion = MILLION + driftPartsPerMillion;
    }

    private void advanceTo(long nowMicros) {
        localMicros += (nowMicros - virtualMicros) * ratePartsPerMillion / MILLION;
        virtualMicros = nowMicros;
    }

    public long millisAt(long nowMicros) {
        if (ratePartsPerMillion == MILLION) {
            advanceTo(nowMicros);
            return localMicros / 1_000;
        }
        // Advance the stored reading only by whole seconds. Their conversion to local time is exact, so rounding errors
        // do not accumulate.
        if (nowMicros - virtualMicros > MILLION) {
            advanceTo(virtualMicros + MILLION);
            return millisAt(nowMicros);
        }
        return (localMicros + (nowMicros - virtualMicros) * ratePartsPerMillion / MILLION) / 1_000;
    }

    public void jump(long nowMicros, long byMillis) {
        advanceTo(nowMicros);
        localMicros += byMillis * 1_000;
    }
}
