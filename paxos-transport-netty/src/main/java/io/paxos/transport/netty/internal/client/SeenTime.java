// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import java.util.concurrent.TimeUnit;

/** The highest commit time that a client has received. Only its event loop changes it, and any thread may read it. */
public final class SeenTime {

    private record Report(long micros, long atNanos) {}

    private volatile Report latest = new Report(0, 0);

    void observe(long micros) {
        // An equal time counts too, so that the estimate does not run away from a log that waits for the clocks.
        if (micros >= latest.micros) {
            latest = new Report(micros, System.nanoTime());
        }
    }

    /** Forgets the time of a replaced cluster, because a restore may have reset it. */
    void forget() {
        latest = new Report(0, 0);
    }

    /** Returns the time, or 0. The client passes it on, so that its next command gets a higher one. */
    long micros() {
        return latest.micros;
    }

    /** Estimates the present commit time without the client's time of day, which may be wrong. Returns 0 if unknown. */
    public long presentMicros() {
        Report known = latest;
        return known.micros == 0 ? 0 : known.micros + TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - known.atNanos);
    }
}
