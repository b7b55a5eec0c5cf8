// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Decides when an unreachable host counts as dead, so that a move no longer waits for its holds. */
final class HostAbsences {
    /** How many election timeouts a host may be unreachable. A restart takes fewer. */
    static final int TIMEOUTS_MAX = 100;

    private final long absenceMillisMax;
    private final Map<NodeId, Long> sinceMillis = new TreeMap<>();
    private long nowMillis;

    HostAbsences(long electionTimeoutMillis) {
        this.absenceMillisMax = TIMEOUTS_MAX * electionTimeoutMillis;
    }

    void observe(Set<NodeId> hosts, Predicate<NodeId> isReachable, long nowMillis) {
        this.nowMillis = nowMillis;
        sinceMillis.keySet().removeIf(host -> !hosts.contains(host) || isReachable.test(host));
        hosts.stream().filter(isReachable.negate()).forEach(host -> sinceMillis.putIfAbsent(host, nowMillis));
    }

    boolean isDead(NodeId host) {
        return nowMillis - sinceMillis.getOrDefault(host, nowMillis) >= absenceMillisMax;
    }
}
