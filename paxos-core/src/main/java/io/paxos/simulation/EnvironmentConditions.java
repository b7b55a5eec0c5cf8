// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.util.SplittableRandom;

/** The current behavior of the network and of all disks. Faults change it, and {@link #clear} resets it. */
final class EnvironmentConditions {

    int lossPerMille;
    int duplicatePerMille;
    int replayPerMille;
    int damagedPiecesPerMille;
    boolean reorders;

    /** Whether nodes sometimes crash while they install a snapshot into a store. */
    boolean crashesInInstalls;

    /** Whether a state machine computes a wrong result on purpose, so that members may differ. */
    boolean hasWrongResults;

    /** The bandwidth of each link; 0 means unlimited. */
    long bytesPerMilli;

    long linkQueueBytesMax;
    /** The time that a frame now spends in a queue that all links share. */
    long sharedQueueMicros;

    /** The delay that the transports report for congested links; 0 means no congestion. */
    long congestionMillis;

    long delayMicrosMin = 100;
    long delayMicrosMax = 1_000;

    /** Frames per thousand that get an extra delay of up to {@link #stragglerMicros}. */
    int stragglersPerMille;

    long stragglerMicros;

    long forceMicrosMin = 50;
    long forceMicrosMax = 1_000;
    long applyMicrosMax = 200;

    long delayMicros(SplittableRandom random) {
        long delay = random.nextLong(delayMicrosMin, delayMicrosMax + 1);
        if (stragglersPerMille > 0 && random.nextInt(1000) < stragglersPerMille) {
            delay += random.nextLong(stragglerMicros);
        }
        return delay + sharedQueueMicros;
    }

    /** Makes the network and the disks healthy. */
    void clear() {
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
        forceMicrosMin = Math.min(forceMicrosMin, 1_000);
        forceMicrosMax = Math.min(forceMicrosMax, 5_000);
        applyMicrosMax = Math.min(applyMicrosMax, 1_000);
    }
}
