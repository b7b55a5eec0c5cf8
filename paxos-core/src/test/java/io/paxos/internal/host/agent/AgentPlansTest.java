// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.placement.Plan;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AgentPlansTest implements PlainHostPorts {
    private static final Placement PLANNED = planned(3, 0, 1, 3);

    private static final AgentSettings FIRST_HOST = new AgentSettings(() -> null, 100, 1, 100, true, false);

    private final AgentPlans ofWitness = new AgentPlans(n(3), FIRST_HOST.asWitness(), this);
    private final List<String> problems = new ArrayList<>();
    private List<NodeId> unreachable = List.of();

    @Test
    void aFirstHostThatRunsAsAWitnessCorrectsItsRole() {
        Placement corrected = accepted(PLANNED, ofWitness.next(PLANNED, false));
        assertTrue(corrected.isWitness(n(3)));
        assertNull(ofWitness.next(corrected, false));
        assertEquals(
                List.of(),
                problems.stream().filter(problem -> !problem.isEmpty()).toList());
    }

    @Test
    void aLaterHostOnlyReportsAWrongRole() {
        var joining = new AgentSettings(null, 100, 1, 100, true, false);
        assertNull(new AgentPlans(n(3), joining.asWitness(), this).next(PLANNED, false));
        assertNull(new AgentPlans(n(3), joining, this).next(accepted(PLANNED, ofWitness.next(PLANNED, false)), false));

        assertEquals(
                List.of(
                        "n3 runs as a witness, but is planned as a full host: run host add n3 HOST:PORT --witness, or"
                                + " drain it",
                        "n3 runs as a full host, but is planned as a witness, and gets no state: start it as one"),
                problems);
    }

    @Test
    void aWitnessDoesNotCancelItsOwnDrain() {
        Placement running = founded(plan(planned(4, 0, 1, 3), planner -> planner.pinGroup(1, nodes(1, 2, 4))));
        Placement moving = plan(running, planner -> planner.pinGroup(1, nodes(1, 2, 3)));
        Placement draining = plan(moving, planner -> planner.drainHost(n(3), false));

        assertTrue(ofWitness.hasWrongRole(draining));
        assertNull(ofWitness.next(draining, false));
    }

    @Test
    void onlyTheLeaderContinuesASeriesAndItWaitsForASilentHost() {
        var ofFullHost = new AgentPlans(n(1), FIRST_HOST, this);
        Placement wanted = founded(plan(PLANNED, planner -> planner.splitUntil(2)));
        assertFalse(ofFullHost.hasWrongRole(wanted));
        assertNull(ofFullHost.next(founded(PLANNED), true));
        assertNull(ofFullHost.next(wanted, false));
        unreachable = nodes(2);
        assertNull(ofFullHost.next(wanted, true));

        unreachable = nodes();
        Plan split = ofFullHost.next(wanted, true);
        assertEquals(List.of(new Plan.SplitOrder(1, 2, 8_192)), split.splits());
        assertNull(ofFullHost.next(accepted(wanted, split), true));
    }

    @Override
    public boolean isReachable(NodeId host) {
        return !unreachable.contains(host);
    }

    @Override
    public void onRoleProblem(String problem) {
        problems.add(problem);
    }

    @Override
    public Placement placement() {
        throw new UnsupportedOperationException();
    }

    @Override
    public HostedNode placementNode() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<?> submit(PlacementCommand command) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
        throw new UnsupportedOperationException();
    }

    @Override
    public HostedNode start(ReplicaStart start) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void onProblem(int group, String problem) {
        throw new UnsupportedOperationException();
    }
}
