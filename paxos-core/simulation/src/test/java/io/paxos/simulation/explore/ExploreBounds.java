// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.build.Effort;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * Bounds for the configurations that are too large to exhaust. {@code -Dexplore.statesMax} sets the number of states,
 * and {@code -Dexplore.seconds} limits the processor time for each configuration.
 */
final class ExploreBounds {
    private static final int STATES_MAX = Integer.getInteger("explore.statesMax", Effort.of(30_000, 300_000));
    private static final int SECONDS_MAX = Integer.getInteger("explore.seconds", 0);

    private ExploreBounds() {}

    /** Returns the bounds for a large configuration. The time limit starts at this call. */
    static Bounds begun() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        return new Bounds(
                STATES_MAX,
                Integer.MAX_VALUE,
                () -> SECONDS_MAX > 0 && threads.getCurrentThreadCpuTime() - start > SECONDS_MAX * 1_000_000_000L);
    }

    /** Returns the bounds for a small configuration, which only protect against running out of memory. */
    static Bounds whole() {
        return Bounds.states(10_000_000);
    }
}
