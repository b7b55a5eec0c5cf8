// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the members that probably fetch a snapshot, because they stay below the leader's floor. The leader asks them
 * for their progress, so that its status shows a long transfer. A short transfer causes no message.
 */
final class FetchingMembers {
    /** How many election timeouts a member must stay below the floor. */
    private static final int TIMEOUTS_MIN = 4;

    private final long timeoutMillis;
    private final Map<NodeId, Long> belowFloorSinceMillis = new TreeMap<>();

    FetchingMembers(long electionTimeoutMillis) {
        this.timeoutMillis = electionTimeoutMillis;
    }

    /**
     * Returns the members to ask now.
     *
     * @param learners the reachable learners. A new one reports no progress before it has installed its snapshot
     */
    List<NodeId> poll(List<MemberProgress> progress, List<NodeId> learners, long floor, long nowMillis) {
        Set<NodeId> belowFloor = new TreeSet<>(learners);
        for (MemberProgress member : progress) {
            if (member.knownChosen() >= floor) {
                belowFloor.remove(member.node());
            } else if (member.silentMillis() <= 2 * timeoutMillis) {
                belowFloor.add(member.node());
            }
        }
        belowFloorSinceMillis.keySet().retainAll(belowFloor);
        belowFloor.forEach(node -> belowFloorSinceMillis.putIfAbsent(node, nowMillis));
        return belowFloorSinceMillis.entrySet().stream()
                .filter(member -> nowMillis - member.getValue() >= TIMEOUTS_MIN * timeoutMillis)
                .map(Map.Entry::getKey)
                .toList();
    }
}
