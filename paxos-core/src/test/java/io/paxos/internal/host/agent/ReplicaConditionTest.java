// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.formatted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.Placement;
import org.junit.jupiter.api.Test;

class ReplicaConditionTest {
    @Test
    void aHostThatHasLostItsVoteDoesNotCountForTheMajorityOfAReplacement() {
        var condition = new ReplicaCondition();
        condition.onOrder();
        condition.setUnusable(true);
        Placement ordered = plan(founded(planned(3, 0, 1, 3)), planner -> planner.replaceHost(n(1)));
        Placement wiped = accepted(ordered, reports(formatted(ordered, 1, 2, 77)));

        assertTrue(condition.isReplaceable(ordered, 1, n(1), host -> true));
        assertFalse(condition.isReplaceable(wiped, 1, n(1), host -> true));
    }
}
