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
    long bytesPerMilli;
    long linkQueueBytesMax;
    long delayLeastMicros = 100;
    long delayMostMicros = 1_000;

    /** Frames per thousand that get an extra delay of up to {@link #stragglerMicros}. */
    int stragglersPerMille;

    long stragglerMicros;

    long forceLeastMicros = 50;
    long forceMostMicros = 1_000;
    long applyMostMicros = 200;

    long delayMicros(SplittableRandom random) {
        long delay = random.nextLong(delayLeastMicros, delayMostMicros + 1);
        if (stragglersPerMille > 0 && random.nextInt(1000) < stragglersPerMille) {
            delay += random.nextLong(stragglerMicros);
        }
        return delay;
    }

    /** Makes the network and the disks healthy. */
    void clear() {
        lossPerMille = 0;
        duplicatePerMille = 0;
        replayPerMille = 0;
        damagedPiecesPerMille = 0;
        reorders = false;
        bytesPerMilli = 0;
        stragglersPerMille = 0;
        delayLeastMicros = Math.min(delayLeastMicros, 1_000);
        delayMostMicros = Math.min(delayMostMicros, 5_000);
        forceLeastMicros = Math.min(forceLeastMicros, 1_000);
        forceMostMicros = Math.min(forceMostMicros, 5_000);
        applyMostMicros = Math.min(applyMostMicros, 1_000);
    }
}
