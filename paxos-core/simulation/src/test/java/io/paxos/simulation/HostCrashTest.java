// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.host.HostSettings;
import io.paxos.internal.host.agent.HostAgent;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.agent.PlainHostPorts;
import io.paxos.internal.host.agent.PlainHostedNode;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.Plan;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.host.placement.Report;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.HostRun;
import io.paxos.internal.simulation.host.SimulatedHostStorage;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The power fails at each call of a host's work on a replica's directory. The host then starts again. */
@Tag("slow")
class HostCrashTest {
    private static final NodeId SELF = new NodeId(1);
    private static final int GROUP = 7;
    private static final int STEPS = 12;

    /** A host with one replica per group, whose reports reach the placement at once. */
    private static final class Host implements PlainHostPorts, PlainHostedNode {
        private final SplittableRandom random;
        private final SimulatedHostStorage storage;
        private final SimulatedDisk root;
        private final DriverStatus status;
        private final List<Runnable> background = new ArrayList<>();
        private Placement placement;
        private boolean hasCrashed;
        private final List<Integer> startedGroups = new ArrayList<>();
        private int statusReads;
        private InspectedJournal.@Nullable Owner started;

        Host(long seed, DriverStatus status) {
            this.random = new SplittableRandom(seed);
            this.storage = new SimulatedHostStorage(SELF, random, directory -> {});
            this.root = new SimulatedDisk("root", random);
            this.status = status;
            var self = new PlannedHost(SELF, "", "", PlannedHost.Goal.SERVE);
            this.placement = Placement.EMPTY.after(
                    PlacementPlanner.firstPlan(new PlacementSettings(0, 1, 8), List.of(self), false));
        }

        void plan(Function<PlacementPlanner, Plan> command) {
            placement = placement.after(command.apply(new PlacementPlanner(placement)));
        }

        HostAgent newAgent() throws IOException {
            var identity = new HostIdentity(SimulatedCluster.NAME, SELF, FoundingId.NONE, false);
            return HostParts.newAgent(identity, root, storage, this, random.split());
        }

        void step(HostAgent agent, long nowMillis) throws IOException {
            agent.step(nowMillis);
            background.forEach(Runnable::run);
            background.clear();
        }

        /** Runs one process until it is idle or the power fails. Returns whether the power has failed. */
        boolean run(int failingCall, boolean inDirectory) throws IOException {
            HostAgent agent = newAgent();
            hasCrashed = false;
            started = null;
            storage.armPowerLoss(failingCall, inDirectory);
            for (int step = 0; step < STEPS && !hasCrashed; step++) {
                step(agent, 0);
            }
            hasCrashed |= storage.disarm();
            storage.crash(true);
            return hasCrashed;
        }

        @Override
        public Placement placement() {
            return placement;
        }

        @Override
        public HostedNode placementNode() {
            return this;
        }

        @Override
        public CompletableFuture<?> submit(PlacementCommand command) {
            if (((PlacementCommand.Reports) command).reports().get(0) instanceof Report.Kept) {
                assertEquals(List.of(GROUP + "-2.kept"), storage.list());
            }
            placement = placement.after(command);
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public boolean isReachable(NodeId host) {
            return true;
        }

        @Override
        public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
            CompletableFuture<T> result = new CompletableFuture<>();
            background.add(() -> result.complete(work.get()));
            return result;
        }

        @Override
        public HostedNode start(ReplicaStart start) throws IOException {
            startedGroups.add(start.group());
            started = SurvivingLog.ownerOf(storage.directory(start.directory()));
            return this;
        }

        @Override
        public void onProblem(int group, String problem) {
            hasCrashed |= !problem.isEmpty();
        }

        @Override
        public DriverStatus status() {
            statusReads++;
            return status;
        }

        @Override
        public @Nullable Failure failure() {
            return null;
        }

        @Override
        public CompletableFuture<?> changeMembership(MembershipEdits request, long timeoutMillis) {
            return new CompletableFuture<>();
        }

        @Override
        public void transferLeadership(NodeId target) {}

        @Override
        public void close() {}
    }

    /** Returns the status of a ready node that does not lead. */
    private static DriverStatus followerStatus() {
        HostRun<?, ?, ?> run = newRun(new KeyValueWorkload(1));
        run.cluster().begin();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = run.cluster().scheduler().runNext(3_000_000);
        }
        return run.cluster().placementGroup().nodes().stream()
                .map(node -> node.process().status())
                .filter(status -> status.ready() && status.fencingToken() == 0)
                .findFirst()
                .orElseThrow();
    }

    private static <S, I, O> HostRun<S, I, O> newRun(Workload<S, I, O> workload) {
        return Simulator.of(workload)
                .with(SimulationOptions.DEFAULT.withLoad(1, 0).withFaults(FaultPlan.none()))
                .newHostRun(1, workload::newStateMachine);
    }

    @Test
    void aHostConfirmsAStopOnlyAfterItsReplicaIsDurablyKept() throws IOException {
        DriverStatus status = followerStatus();
        for (int seed = 0; seed < 12; seed++) {
            Host host = new Host(seed, status);
            host.plan(planner -> planner.createGroup(GROUP));
            host.run(0, false);
            host.plan(planner -> planner.stopGroup(GROUP));
            host.run(seed % 3, false);
            host.run(0, false);
            assertEquals(Map.of(), host.placement.groups().get(GROUP).replicas());
            assertEquals(List.of(GROUP + "-2.kept"), host.storage.list());
        }
    }

    /** A wiped voter can adopt a second founding of group 0, which never takes effect. */
    @Test
    void aHostRecordsNoFoundingThatIsOnlyAdopted() throws IOException {
        HostCluster cluster = newRun(new KeyValueWorkload(1)).cluster();
        cluster.begin();
        SimulatedNode node = cluster.host(SELF).placementNode();
        while (!node.isUp() || node.process().status().replica().founding().isNone()) {
            assertTrue(cluster.scheduler().runNext(3_000_000));
        }
        assertEquals(
                ReplicaStatus.Role.FOUNDING, node.process().status().replica().role());
        Host host = new Host(1, node.process().status());
        host.run(0, false);
        assertNull(HostIdentity.read(host.root));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewGroupKeepsItsVoteAndADeletedOneLeavesNothing(boolean inDirectory) throws IOException {
        DriverStatus status = followerStatus();
        int crashes = 0;
        boolean hasCrashed = true;
        for (int call = 1; hasCrashed; call++) {
            hasCrashed = false;
            for (long seed = 1; seed <= 4; seed++) {
                Host host = new Host(100 * seed + call, status);
                host.plan(planner -> planner.createGroup(GROUP));
                hasCrashed |= host.run(call, inDirectory);
                assertFalse(host.run(0, inDirectory));
                Founding founding = host.placement.groups().get(GROUP).log().founding();
                assertEquals(founding, host.started.founding());
                assertTrue(host.started.isActivated() && !host.started.isVoteless());
                assertTrue(founding.membership().isVoter(host.started.member()), "call " + call);

                host.plan(planner -> planner.deleteGroup(GROUP));
                hasCrashed |= host.run(call, inDirectory);
                assertFalse(host.run(0, inDirectory));
                assertFalse(host.run(0, inDirectory));
                assertEquals(List.of(), host.storage.list());
            }
            crashes += hasCrashed ? 1 : 0;
        }
        assertTrue(crashes >= 4, crashes + " calls were tried");
    }

    @Test
    void aRestartIsPacedAndPrefersARequestedGroupAndThenVisitsOnlyChangedReplicas() throws IOException {
        Host host = new Host(1, followerStatus());
        int groups = 2 * HostSettings.Crowding.DEFAULT.places() + 1;
        IntStream.rangeClosed(1, groups).forEach(group -> host.plan(planner -> planner.createGroup(group)));
        HostAgent agent = host.newAgent();
        for (int step = 0; step < 2 * STEPS; step++) {
            host.step(agent, 100L * step);
        }
        assertEquals(groups, host.startedGroups.size());
        host.storage.crash(true);
        host.startedGroups.clear();

        agent = host.newAgent();
        host.step(agent, 0);
        assertEquals(HostSettings.Crowding.DEFAULT.places(), host.startedGroups.size());
        agent.onRequested(groups);
        host.step(agent, 0);
        host.step(agent, 0);
        assertEquals(List.of(groups, groups - 1), host.startedGroups.subList(groups - 2, groups));

        host.step(agent, 0);
        host.statusReads = 0;
        host.step(agent, 1_000);
        assertEquals(1, host.statusReads, "only that of group 0");
        agent.onStatus(GROUP);
        host.step(agent, 2_000);
        assertEquals(6, host.statusReads, "that of group 0 again, and the replica's progress, holds, role and state");
    }
}
