// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverOptions;

/**
 * Decides which ticks a core may skip. A <em>tick</em> is a periodic iteration, which lets the core check its timers.
 *
 * <p>Any thread may call {@link #onInput}, {@link #end}, {@link #wokeNanos}, {@link #isExcused} and {@link #isAsleep}.
 * Only the thread that runs the core calls the other methods.
 */
public interface NodeTicks {
    /** Skips no tick. */
    NodeTicks ALL = new NodeTicks() {};

    /** Skips no tick, and lets the iterations between the ticks be brief. */
    NodeTicks ALL_WITH_BRIEF_ITERATIONS = new NodeTicks() {
        @Override
        public boolean allowsBriefIteration() {
            return true;
        }
    };

    /**
     * Runs before the first iteration.
     *
     * @param originNanos the time of the timer's clock at which the core's clock was 0
     */
    default void begin(DriverOptions options, NodeLoad load, long originNanos) {}

    default CommandGate commands() {
        return CommandGate.OPEN;
    }

    /** Reports that an input was queued. */
    default void onInput() {}

    /** Returns whether the next iteration may be brief. The caller then skips {@link #beforeIteration}. */
    default boolean allowsBriefIteration() {
        return false;
    }

    default void beforeIteration(Driver driver) {}

    default void afterIteration(Driver driver) {}

    /** Returns whether the core may sleep after the current iteration, which must then publish its status. */
    default boolean prepareSleep(Driver driver, int inputs) {
        return false;
    }

    /** Returns how many ticks a core with its own thread may wait for an input. Any thread may call this method. */
    default int ticksToWait() {
        return 1;
    }

    /** Reports that the node has stopped. */
    default void end() {}

    /** Returns the time of the core's clock at which its last sleep or long pause ended, or 0. */
    default long wokeNanos() {
        return 0;
    }

    /** Returns whether the core sleeps or takes a long pause, so that its silence is no stall. */
    default boolean isExcused() {
        return isAsleep();
    }

    /** Returns whether the core gets no ticks. Its last status then stays valid. */
    default boolean isAsleep() {
        return false;
    }
}
