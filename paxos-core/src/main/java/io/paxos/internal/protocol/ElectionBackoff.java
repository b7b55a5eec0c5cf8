// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import java.util.SplittableRandom;

/** Random delays whose range doubles with each failure. The exponent is capped to prevent overflow. */
public final class ElectionBackoff {

    private static final int DOUBLINGS_MAX = 4;

    private final SplittableRandom random;
    private int failures;

    public ElectionBackoff(SplittableRandom random) {
        this.random = random;
    }

    public void recordFailure() {
        failures = Math.min(failures + 1, DOUBLINGS_MAX);
    }

    public void reset() {
        failures = 0;
    }

    /** Returns {@code minMillis} plus a random delay below the range, which is doubled for each failure. */
    public long drawMillis(long minMillis, long rangeMillis) {
        return minMillis + random.nextLong(rangeMillis << failures);
    }
}
