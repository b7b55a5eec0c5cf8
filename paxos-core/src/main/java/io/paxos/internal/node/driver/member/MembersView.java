// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;

/**
 * The members and their progress, as one node sees them.
 *
 * @param history the latest chosen membership, and the change in progress
 * @param addresses the addresses in the applied log, or else the newest known ones; may include recently removed nodes
 * @param progress the last reports of other members; omits members that have not reported to this node
 * @param snapshotPercent how much of a snapshot each fetching member has received; known to the leader, and
 *     during a change
 * @param wipedVoters the voters whose node is known to run on another data directory, and has therefore lost its vote
 * @param releases the last known release of each member's state machine
 * @param stateSenders the members that have sent their state recently. One with a full disk does so repeatedly
 */
public record MembersView(
        MembershipHistory history,
        Map<NodeId, NodeAddress> addresses,
        List<MemberProgress> progress,
        Map<NodeId, Integer> snapshotPercent,
        List<NodeId> wipedVoters,
        MemberReleases releases,
        List<NodeId> stateSenders) {}
