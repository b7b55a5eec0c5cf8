// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Placement;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader transfers to the first host of its group's target. A host that was down must first stay
 * reachable for a while, because each of its crashes as a leader costs an election.
 */
final class LeaderSpreading {
    private record Attempt(NodeId target, long atMillis, long pauseMillis) {}

    private final long waitMillis;
    private final long firstPauseMillis;
    private final Set<NodeId> seenHosts = new TreeSet<>();
    private final Map<NodeId, Long> lastDownMillis = new TreeMap<>();
    private final Map<Integer, Attempt> attempts = new TreeMap<>();

    LeaderSpreading(AgentSettings settings) {
        this.waitMillis = settings.leaderWaitMillis();
        this.firstPauseMillis = 2 * settings.electionTimeoutMillis();
    }

    void observe(Placement placement, Predicate<NodeId> isReachable, long nowMillis) {
        seenHosts.retainAll(placement.hosts().keySet());
        lastDownMillis.values().removeIf(downMillis -> nowMillis - downMillis >= waitMillis);
        attempts.values().removeIf(attempt -> nowMillis - attempt.atMillis > attempt.pauseMillis + waitMillis);
        for (NodeId host : placement.hosts().keySet()) {
            if (isReachable.test(host)) {
                seenHosts.add(host);
            } else if (seenHosts.contains(host)) {
                lastDownMillis.put(host, nowMillis);
            }
        }
    }

    /** Returns the host to which the caller must transfer now, or null. The pause doubles after each attempt. */
    @Nullable
    NodeId next(GroupRecord group, LeaderView leader, long nowMillis) {
        NodeId target = group.target().get(0);
        if (target.equals(leader.self())
                || lastDownMillis.containsKey(target)
                || !leader.history().isComplete()
                || !leader.history().voterNodes().contains(target)
                || group.hasLostVote(target)
                || !leader.keepsUp(target)) {
            return null;
        }
        Attempt last = attempts.get(group.number());
        long lastPauseMillis = last != null && last.target.equals(target) ? last.pauseMillis : 0;
        if (last != null && nowMillis - last.atMillis < lastPauseMillis) {
            return null;
        }
        long pauseMillis = Math.max(firstPauseMillis, Math.min(2 * lastPauseMillis, 8 * waitMillis));
        attempts.put(group.number(), new Attempt(target, nowMillis, pauseMillis));
        return target;
    }
}
