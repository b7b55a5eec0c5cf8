// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.FoundingPlan;
import io.paxos.model.NodeId;
import java.util.TreeSet;

/**
 * The time for which a node with automatic joins neither adopts nor activates a founding. It lets the members of a
 * running cluster connect to this node, and warn it. Any founder waits as long for a listed learner that is silent.
 */
final class FoundingWait {
    private final long durationMillis;
    private final TreeSet<NodeId> silentLearners;

    /** {@link Long#MAX_VALUE} until the wait begins. */
    private long endMillis = Long.MAX_VALUE;

    /** A founder without other members does not wait, because it stops when it meets another founding. */
    FoundingWait(FoundingPlan plan, Timing timing) {
        this.durationMillis = plan.voters().size() + plan.learners().size() == 1 ? 0 : timing.foundingWaitMillis();
        this.silentLearners = new TreeSet<>(plan.learners());
    }

    /** Begins the wait unless it has begun, and returns whether it has ended. */
    boolean poll(long nowMillis) {
        endMillis = Math.min(endMillis, nowMillis + durationMillis);
        return nowMillis >= endMillis;
    }

    void onLearner(NodeId learner) {
        silentLearners.remove(learner);
    }

    /** Like {@link #poll}, but returns whether the wait continues for a learner that has sent nothing yet. */
    boolean awaitsLearners(long nowMillis) {
        return !silentLearners.isEmpty() && !poll(nowMillis);
    }

    /** Makes the next {@link #poll} begin the wait again. */
    void reset() {
        endMillis = Long.MAX_VALUE;
    }
}
