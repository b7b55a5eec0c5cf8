// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.facade.node.NodeProbes.isVoteIncomplete;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeProbesTest {
    private static final MemberId STAYING = new MemberId(new NodeId(1), new Incarnation(1));
    private static final MemberId LOST = new MemberId(new NodeId(2), new Incarnation(2));
    private static final MemberId REPLACEMENT = new MemberId(new NodeId(2), new Incarnation(3));

    private static Membership voters(long version, MemberId... voters) {
        return new Membership(version, List.of(voters), List.of(), new QuorumSystem.Majority(), 4);
    }

    @Test
    void onlyTheNewVoterWaitsForTheCompletionOfAChange() {
        Membership next = voters(2, STAYING, REPLACEMENT);
        var changing = new MembershipHistory(1, 10, next, 14, voters(1, STAYING, LOST));

        assertTrue(isVoteIncomplete(changing, REPLACEMENT));
        assertFalse(isVoteIncomplete(changing, STAYING));
        assertFalse(isVoteIncomplete(new MembershipHistory(1, 15, next, 14, null), REPLACEMENT));
    }
}
