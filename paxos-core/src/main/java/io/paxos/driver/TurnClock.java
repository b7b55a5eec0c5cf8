// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

/**
 * Derives the core's time from the start times of the driver's iterations. A pause longer than an election timeout
 * counts as only one heartbeat. Otherwise the core would mistake its own pause for silence of the other members.
 */
final class TurnClock {

    private final long pauseMillis;
    private final long countedMillis;
    private long turnMillis;
    private long lastTurnMillis;
    private long coreMillis;
    private boolean started;
    private boolean paused;

    /**
     * @param pauseMillis a longer time between two iterations is a pause
     * @param countedMillis how far the core's time advances for a pause
     */
    TurnClock(long pauseMillis, long countedMillis) {
        this.pauseMillis = pauseMillis;
        this.countedMillis = countedMillis;
    }

    /**
     * Begins an iteration.
     *
     * @return whether the core's time advanced
     * @throws IllegalArgumentException if time went backwards
     */
    boolean advance(long nowMillis) {
        if (!started) {
            started = true;
            lastTurnMillis = nowMillis;
            turnMillis = nowMillis;
            coreMillis = nowMillis;
            return true;
        }
        long passed = nowMillis - turnMillis;
        if (passed < 0) {
            throw new IllegalArgumentException("time went back by " + -passed + " ms");
        }
        paused = passed > pauseMillis;
        lastTurnMillis = turnMillis;
        turnMillis = nowMillis;
        coreMillis += paused ? countedMillis : passed;
        return passed > 0;
    }

    /** Whether a pause preceded this iteration. */
    boolean wasPaused() {
        return paused;
    }

    /** Returns when this iteration began. */
    long turnMillis() {
        return turnMillis;
    }

    /** Returns when the previous iteration began. */
    long lastTurnMillis() {
        return lastTurnMillis;
    }

    long coreMillis() {
        return coreMillis;
    }
}
