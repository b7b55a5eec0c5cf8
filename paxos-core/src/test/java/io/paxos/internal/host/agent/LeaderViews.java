// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;

/** Creates the view of a leader, which is the first voter. The members that answer have caught up. */
final class LeaderViews {
    private LeaderViews() {}

    static LeaderView of(Membership membership, List<NodeId> answering, List<NodeId> wipedVoters) {
        DriverStatus status = HolderStatuses.of(membership.voters().get(0), false);
        return of(status, MembershipHistory.founded(membership), answering, wipedVoters);
    }

    static LeaderView of(
            DriverStatus status, MembershipHistory history, List<NodeId> answering, List<NodeId> wipedVoters) {
        var members = new MembersView(
                history,
                Map.of(),
                answering.stream().map(node -> new MemberProgress(node, 9, 0)).toList(),
                Map.of(),
                wipedVoters,
                MemberReleases.NONE,
                List.of());
        return new LeaderView(status, members, answering::contains, 100);
    }
}
