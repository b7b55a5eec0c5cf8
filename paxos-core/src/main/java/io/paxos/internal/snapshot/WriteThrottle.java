// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

/**
 * Throttles the writing of a snapshot, which competes with the log for disk and processor. Internal: applications must
 * not depend on this interface.
 */
@FunctionalInterface
public interface WriteThrottle {

    /** Never pauses. */
    WriteThrottle NONE = () -> {};

    /**
     * Blocks until the writing thread may continue. That thread calls this method after each step, which is
     * usually one MiB that it has synced to disk or read back.
     */
    void stepDone();

    /** Returns whether the journal has been idle since the last step. The writer then takes larger steps. */
    default boolean isIdle() {
        return false;
    }

    /** Returns a throttle that also notifies the listener of each step. */
    default WriteThrottle observedBy(Runnable listener) {
        WriteThrottle observed = this;
        return new WriteThrottle() {
            @Override
            public void stepDone() {
                observed.stepDone();
                listener.run();
            }

            @Override
            public boolean isIdle() {
                return observed.isIdle();
            }
        };
    }
}
