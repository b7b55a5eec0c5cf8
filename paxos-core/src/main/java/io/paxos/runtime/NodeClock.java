// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.concurrent.TimeUnit;

/** A monotonic clock that counts milliseconds from the start of the node. Thread-safe. */
final class NodeClock {

    private final long originNanos = System.nanoTime();

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos);
    }
}
