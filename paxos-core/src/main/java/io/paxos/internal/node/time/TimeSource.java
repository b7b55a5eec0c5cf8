// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

/** The two clocks of a machine. Thread-safe. */
public interface TimeSource {

    /** Returns the time of day since 1970. It can be wrong, and can jump. */
    long epochMicros();

    /** Returns a time with an arbitrary origin, which never decreases. */
    long monotonicMicros();
}
