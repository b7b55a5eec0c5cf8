// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.model.Position;
import java.util.Map;
import java.util.TreeMap;

/** Finds the groups for which the oldest work is the same in two observations. A follower then serves them. */
final class OverdueTargets {
    /** A target stays overdue for this many timeouts, because a follower's success hides the leader's failure. */
    private static final int TAKEOVER_TIMEOUTS = 30;

    private final long timeoutMillis;
    private final TreeMap<Integer, Long> untilMillis = new TreeMap<>();
    private Map<Integer, Position> oldest = new TreeMap<>();

    OverdueTargets(long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    /** @param current the oldest work for each group that has any */
    void observe(Map<Integer, Position> current, long nowMillis) {
        current.forEach((target, work) -> {
            if (work.equals(oldest.get(target))) {
                untilMillis.put(target, nowMillis + TAKEOVER_TIMEOUTS * timeoutMillis);
            }
        });
        oldest = current;
    }

    void expire(long nowMillis) {
        untilMillis.values().removeIf(until -> until <= nowMillis);
    }

    boolean contains(int target) {
        return untilMillis.containsKey(target);
    }

    boolean isEmpty() {
        return untilMillis.isEmpty();
    }
}
