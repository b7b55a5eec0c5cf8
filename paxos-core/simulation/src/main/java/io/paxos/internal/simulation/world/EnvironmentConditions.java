// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.fault.FaultScheduler;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** The current behavior of the network and of all disks. Faults change it, and {@link #clear} resets it. */
public final class EnvironmentConditions {
    private static final long FORCE_MICROS_MIN = 50;

    int lossPerMille;
    int duplicatePerMille;
    int replayPerMille;
    int damagedPiecesPerMille;
    boolean reorders;

    /** Whether nodes sometimes crash while they install a snapshot into a store. */
    private boolean crashesInInstalls;

    /** Whether a state machine computes a wrong result on purpose, so that members may differ. */
    private boolean hasWrongResults;

    /** Replaces the drawn pause between two comparisons of the states. */
    private OptionalLong comparisonPauseMillis = OptionalLong.empty();

    /** The bandwidth of each link; 0 means unlimited. */
    long bytesPerMilli;

    long linkQueueBytesMax;
    /** The time that a frame now spends in a queue that all links share. */
    private long sharedQueueMicros;

    /** The delay that the transports report for congested links; 0 means no congestion. */
    long congestionMillis;

    private long delayMicrosMin = 100;
    private long delayMicrosMax = 1_000;

    /** Frames per thousand that get an extra delay of up to {@link #stragglerMicros}. */
    private int stragglersPerMille;

    private long stragglerMicros;

    private long forceMicrosMax = 1_000;
    private long applyMicrosMax = 200;

    /** Applies to the processes that start afterwards. */
    public void setComparisonPause(long millis) {
        comparisonPauseMillis = OptionalLong.of(millis);
    }

    public OptionalLong comparisonPauseMillis() {
        return comparisonPauseMillis;
    }

    public void setLoss(int perMille) {
        lossPerMille = perMille;
    }

    public void setDamagedPieces(int perMille) {
        damagedPiecesPerMille = perMille;
    }

    public void setBandwidth(long bytesPerMilli, long queueBytesMax) {
        this.bytesPerMilli = bytesPerMilli;
        linkQueueBytesMax = queueBytesMax;
    }

    public void setSharedQueue(long micros) {
        sharedQueueMicros = micros;
    }

    public void setCongestion(long millis) {
        congestionMillis = millis;
    }

    public void setDelay(long microsMin, long microsMax) {
        delayMicrosMin = microsMin;
        delayMicrosMax = microsMax;
    }

    public void setApplyMax(long micros) {
        applyMicrosMax = micros;
    }

    public void setCrashesInInstalls(boolean isOn) {
        crashesInInstalls = isOn;
    }

    public boolean crashesInInstalls() {
        return crashesInInstalls;
    }

    public void allowWrongResults() {
        hasWrongResults = true;
    }

    public boolean hasWrongResults() {
        return hasWrongResults;
    }

    public long forceMicrosMax() {
        return forceMicrosMax;
    }

    /** Draws the duration of a force. */
    public long forceMicros(SplittableRandom random) {
        return random.nextLong(FORCE_MICROS_MIN, forceMicrosMax + 1);
    }

    /** Draws the time that a state machine takes for a batch. */
    public long applyMicros(SplittableRandom random) {
        return random.nextLong(1, applyMicrosMax + 1);
    }

    /** Draws the delay of a frame. */
    long delayMicros(SplittableRandom random) {
        long delay = random.nextLong(delayMicrosMin, delayMicrosMax + 1);
        if (stragglersPerMille > 0 && random.nextInt(1000) < stragglersPerMille) {
            delay += random.nextLong(stragglerMicros);
        }
        return delay + sharedQueueMicros;
    }

    /** Draws new values for the fault classes of the run. */
    public void draw(RunConfig config, FaultScheduler draws) {
        if (config.has(FaultClass.LOSS)) {
            lossPerMille = (int) draws.logUniform(1, 400);
        }
        if (config.has(FaultClass.DUPLICATION)) {
            duplicatePerMille = (int) draws.logUniform(1, 500);
        }
        if (config.has(FaultClass.LATE_REPLAY)) {
            replayPerMille = (int) draws.logUniform(1, 200);
        }
        reorders = config.has(FaultClass.REORDERING);
        if (config.has(FaultClass.DELAY)) {
            long microsMax = 1_000 * draws.logUniform(2, 120);
            setDelay(microsMax / 4, microsMax);
            stragglersPerMille = (int) draws.logUniform(1, 100);
            stragglerMicros = 1_000 * draws.logUniform(50, 2_000);
        }
        if (config.has(FaultClass.BANDWIDTH)) {
            setBandwidth(draws.logUniform(10, 2_000), draws.logUniform(2_000, 200_000));
        }
        if (config.has(FaultClass.SLOW_DISK) && draws.oneIn(2)) {
            forceMicrosMax = 1_000 * draws.logUniform(2, 100);
            applyMicrosMax = 1_000 * draws.logUniform(1, 50);
        }
    }

    /** Makes the network and the disks healthy. */
    public void clear() {
        lossPerMille = 0;
        duplicatePerMille = 0;
        replayPerMille = 0;
        damagedPiecesPerMille = 0;
        reorders = false;
        crashesInInstalls = false;
        bytesPerMilli = 0;
        sharedQueueMicros = 0;
        congestionMillis = 0;
        stragglersPerMille = 0;
        delayMicrosMin = Math.min(delayMicrosMin, 1_000);
        delayMicrosMax = Math.min(delayMicrosMax, 5_000);
        forceMicrosMax = Math.min(forceMicrosMax, 5_000);
        applyMicrosMax = Math.min(applyMicrosMax, 1_000);
    }
}
