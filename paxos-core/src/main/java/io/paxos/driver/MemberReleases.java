// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;

/**
 * The releases of the members' state machines, as far as one node knows them.
 *
 * @param byNode the last reported releases, including this node's. The map is never modified
 * @param hasOlderMember whether any release is below this node's
 */
public record MemberReleases(Map<NodeId, Integer> byNode, boolean hasOlderMember) {

    /** Returns the members that have reported a lower release. */
    public List<NodeId> membersBelow(int release) {
        return byNode.entrySet().stream()
                .filter(member -> member.getValue() < release)
                .map(Map.Entry::getKey)
                .toList();
    }
}
