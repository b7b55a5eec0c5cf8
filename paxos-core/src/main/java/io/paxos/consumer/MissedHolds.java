// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the members that have missed all holds of a consumer so far. It reports them at most once. */
final class MissedHolds {

    private final long graceNanos;

    /** Null before the first hold. */
    private @Nullable List<NodeId> missedAll;

    private long firstNanos;

    /** @param graceNanos how long after the first hold a member may still be starting */
    MissedHolds(long graceNanos) {
        this.graceNanos = graceNanos;
    }

    /** Records the result of a hold. Returns the members that need a warning now. */
    List<NodeId> onHold(List<NodeId> missed, long nowNanos) {
        if (missedAll == null) {
            missedAll = new ArrayList<>(missed);
            firstNanos = nowNanos;
        }
        missedAll.retainAll(missed);
        if (nowNanos - firstNanos < graceNanos) {
            return List.of();
        }
        List<NodeId> overdue = List.copyOf(missedAll);
        missedAll.clear();
        return overdue;
    }
}
