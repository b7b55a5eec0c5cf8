// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.FoundingPlan;

/**
 * The time for which a node with automatic joins neither adopts nor activates a founding. It lets the voters of a
 * running cluster connect to this node, and warn it.
 */
final class FoundingWait {
    private final long durationMillis;

    /** {@link Long#MAX_VALUE} until the wait begins. */
    private long endMillis = Long.MAX_VALUE;

    /** A lone founder does not wait, because it stops when it meets another founding. */
    FoundingWait(FoundingPlan plan, Timing timing) {
        this.durationMillis = plan.voters().size() == 1 ? 0 : timing.foundingWaitMillis();
    }

    /** Begins the wait unless it has begun, and returns whether it has ended. */
    boolean poll(long nowMillis) {
        endMillis = Math.min(endMillis, nowMillis + durationMillis);
        return nowMillis >= endMillis;
    }

    /** Makes the next {@link #poll} begin the wait again. */
    void reset() {
        endMillis = Long.MAX_VALUE;
    }
}
