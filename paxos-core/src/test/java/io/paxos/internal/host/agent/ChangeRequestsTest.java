// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.formatted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.inZones;
import static io.paxos.internal.host.placement.Placements.membership;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static io.paxos.internal.host.placement.Placements.settled;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A change that cannot complete blocks no other. Group 1 starts on n1, n2 and n3, and n1 leads. */
class ChangeRequestsTest {
    private final ChangeRequests changes = new ChangeRequests(100);
    private final StuckNode node = new StuckNode();
    private Placement placement = founded(plan(planned(5, 0, 1, 3), planner -> planner.pinGroup(1, nodes(1, 2, 3))));

    private static final class StuckNode implements PlainHostedNode {
        private final List<String> requests = new ArrayList<>();
        private CompletableFuture<Boolean> outcome = new CompletableFuture<>();

        @Override
        public CompletableFuture<?> changeMembership(MembershipEdits request, long timeoutMillis) {
            requests.add(request.edits().stream()
                    .map(edit -> edit.kind() + " " + edit.node())
                    .collect(Collectors.joining(", ")));
            outcome = new CompletableFuture<>();
            return outcome;
        }

        @Override
        public DriverStatus status() {
            throw new UnsupportedOperationException();
        }

        @Override
        public @Nullable Failure failure() {
            return null;
        }

        @Override
        public void transferLeadership(NodeId target) {}

        @Override
        public void close() {}
    }

    /** Lets three requests time out. */
    private List<String> requestsIn(Membership members) {
        placement = accepted(placement, reports(settled(placement, 1, members)));
        LeaderView leader = LeaderViews.of(members, nodes(2, 3, 4, 5), List.of());
        node.requests.clear();
        for (int i = 0; i < 3; i++) {
            assertFalse(changes.isOpen(1, node));
            assertTrue(changes.requestOneOf(
                    MoveSteps.due(placement, placement.groups().get(1), leader, new HostAbsences(100)), 1, node));
            changes.forgetEnded();
            assertTrue(changes.isOpen(1, node));
            node.outcome.complete(false);
        }
        return node.requests;
    }

    @Test
    void hangingLearnerDoesNotBlockThePromotionOfAnother() {
        placement = plan(placement, planner -> planner.pinGroup(1, nodes(4, 5, 1)));
        placement = accepted(placement, reports(formatted(placement, 1, 4, 4), formatted(placement, 1, 5, 5)));
        List<String> turns = List.of("PROMOTE n4, REMOVE n2", "PROMOTE n5, REMOVE n2", "PROMOTE n4, REMOVE n2");
        assertEquals(turns, requestsIn(membership(2, nodes(1, 2, 3), nodes(4, 5))));
        assertEquals(turns, requestsIn(membership(3, nodes(1, 2, 3), nodes(4, 5))));
    }

    @Test
    void moveOffAHostComesBeforeItsReplacement() {
        placement = accepted(placement, reports(formatted(placement, 1, 3, 33)));
        placement = plan(placement, planner -> planner.replaceHost(n(3)));
        placement = plan(placement, planner -> planner.pinGroup(1, nodes(1, 2, 4)));
        placement = accepted(placement, reports(formatted(placement, 1, 4, 4)));
        assertEquals(
                List.of("PROMOTE n4, REMOVE n3", "REPLACE n3", "PROMOTE n4, REMOVE n3"),
                requestsIn(membership(2, nodes(1, 2, 3), nodes(4))));
    }

    @Test
    void stuckReplacementDoesNotBlockTheMoveOfAnotherReplica() {
        placement = accepted(placement, reports(formatted(placement, 1, 3, 33)));
        placement = plan(placement, planner -> planner.replaceHost(n(3)));
        placement = plan(placement, planner -> planner.pinGroup(1, nodes(1, 3, 4)));
        placement = accepted(placement, reports(formatted(placement, 1, 4, 4)));
        assertEquals(
                List.of("REPLACE n3", "PROMOTE n4, REMOVE n2", "REPLACE n3"),
                requestsIn(membership(2, nodes(1, 2, 3), nodes(4))));
    }

    @Test
    void successorTakesTheVoteOfItsOwnZone() {
        placement = inZones(1, 3, "a", "c", "b", "b", "c");
        placement = plan(placement, planner -> planner.pinGroup(1, nodes(4, 1, 5)));
        placement = accepted(placement, reports(formatted(placement, 1, 4, 4)));
        assertEquals(
                "PROMOTE n4, REMOVE n3",
                requestsIn(membership(2, nodes(1, 2, 3), nodes(4, 5))).get(0));
    }
}
