// SPDX-License-Identifier: Apache-2.0
package io.paxos.node;

import io.paxos.driver.Driver;
import io.paxos.driver.DriverOptions;
import io.paxos.message.Message;

/**
 * Decides which ticks a core may skip. A <em>tick</em> is a periodic iteration, which lets the core check its timers.
 *
 * <p>Any thread may call {@link #onInput}, {@link #trySkip} and {@link #isAsleep}. Only the thread that runs the core
 * calls the other methods.
 */
public interface NodeTicks {
    /** Skips no tick. */
    NodeTicks ALL = new NodeTicks() {};

    /** Returns the time between two ticks. */
    static long intervalMillis(long heartbeatMillis) {
        return Math.max(1, heartbeatMillis / 5);
    }

    /**
     * Runs before the first iteration.
     *
     * @param originNanos the time of the timer's clock at which the core's clock was 0
     */
    default void begin(DriverOptions options, NodeLoad load, long originNanos) {}

    /** Reports that an input was queued. */
    default void onInput() {}

    default void beforeIteration(Driver driver) {}

    default void onReceived(Message message) {}

    default void onSent(Message message) {}

    /** Runs after the iteration that began at this time of the core's clock, and had this many inputs. */
    default void afterIteration(Driver driver, long nowNanos, int inputs) {}

    /** Skips the tick at this time of the timer's clock, unless the core needs it. Returns whether it did. */
    default boolean trySkip(long tickNanos) {
        return false;
    }

    /** Returns whether the core was idle in its last iteration, and has received no input since. */
    default boolean isAsleep() {
        return false;
    }
}
