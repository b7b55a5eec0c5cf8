// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.model.Membership;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about the members, for health reports.
 *
 * @param membership the latest chosen membership; null until this node has stored the cluster's initial membership
 * @param refusingMembership the membership of a cluster that refuses this node's configuration, or null
 * @param replacedVoters the voters that cannot vote because they run on a new data directory; empty while a leader is
 *     known
 * @param members the members' addresses and progress; null in the same case as {@code membership}
 * @param slowPeers the peers whose link has had a backlog for an election timeout
 * @param rivals the known nodes of other clusters with the same name; this node refuses commands while it knows any
 * @param slowJoin on the leader, the future voter that does not catch up by itself; otherwise null
 * @param foundingObstacle why no cluster is created, and the remedy; meaningful only while this node is founding
 */
public record ClusterView(
        @Nullable Membership membership,
        @Nullable Membership refusingMembership,
        List<NodeId> replacedVoters,
        @Nullable MembersView members,
        List<NodeId> slowPeers,
        List<NodeId> rivals,
        @Nullable SlowJoin slowJoin,
        @Nullable String foundingObstacle) {

    /** Explains why the rivals make this node refuse commands. The advice names the given operator command. */
    public String rivalReason(String command) {
        return RivalClusters.describe(rivals, command);
    }
}
