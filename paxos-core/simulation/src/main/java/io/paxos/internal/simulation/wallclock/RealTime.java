// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.wallclock;

/** Measures and awaits real time. Tests replace it with a virtual clock. */
public interface RealTime {

    /** The clock of this machine. */
    RealTime SYSTEM = new RealTime() {
        @Override
        public long nowMillis() {
            return System.nanoTime() / 1_000_000;
        }

        @Override
        public void sleepMillis(long millis) throws InterruptedException {
            Thread.sleep(millis);
        }
    };

    /** Returns a monotonic time with an arbitrary origin. */
    long nowMillis();

    /** Blocks the calling thread. */
    void sleepMillis(long millis) throws InterruptedException;
}
