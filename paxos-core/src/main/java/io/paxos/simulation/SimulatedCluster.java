// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.StateMachine;
import io.paxos.driver.DriverOptions;
import io.paxos.journal.JournalOptions;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingPlan;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The nodes of one run, with their shared network and configuration. */
final class SimulatedCluster {

    static final ClusterId NAME = new ClusterId("simulation");

    private final VirtualTimeScheduler scheduler;
    private final EventRecorder recorder;
    private final EnvironmentConditions conditions = new EnvironmentConditions();
    private final RunConfig config;
    private final FoundingPlan plan;
    private final DriverOptions driverOptions;
    private final JournalOptions journalOptions;
    private final Supplier<? extends StateMachine> stateMachines;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final SimulatedNetwork network;
    private final SnapshotCounters snapshotCounters = new SnapshotCounters();

    /** Creates the nodes and formats their directories, without starting them. */
    SimulatedCluster(
            VirtualTimeScheduler scheduler,
            EventRecorder recorder,
            RunConfig config,
            Supplier<? extends StateMachine> stateMachines) {
        this.scheduler = scheduler;
        this.recorder = recorder;
        this.config = config;
        this.stateMachines = stateMachines;
        this.driverOptions = config.driverOptions();
        this.journalOptions = new JournalOptions(config.segmentBytesMax(), config.segmentBytesMax() <= 64 << 10);
        List<NodeId> ids = new ArrayList<>();
        for (int number = 1; number <= config.voters() + config.learners(); number++) {
            ids.add(new NodeId(number));
        }
        List<NodeId> voters = ids.subList(0, config.voters());
        List<NodeId> learners = ids.subList(config.voters(), ids.size());
        this.plan = new FoundingPlan(voters, learners, config.quorums(), config.alpha());
        for (NodeId id : ids) {
            long drift = config.driftPartsPerMillion(id.number());
            SimulatedClock clock = new SimulatedClock(config.clockOriginMicros(id.number()), drift);
            SimulatedNode node = new SimulatedNode(id, this, clock, scheduler.newRandom());
            node.format();
            nodes.add(node);
        }
        this.network = new SimulatedNetwork(scheduler, recorder, nodes, conditions, config.encodesFrames());
    }

    VirtualTimeScheduler scheduler() {
        return scheduler;
    }

    long nowMicros() {
        return scheduler.nowMicros();
    }

    EventRecorder recorder() {
        return recorder;
    }

    EnvironmentConditions conditions() {
        return conditions;
    }

    RunConfig config() {
        return config;
    }

    FoundingPlan plan() {
        return plan;
    }

    DriverOptions driverOptions() {
        return driverOptions;
    }

    JournalOptions journalOptions() {
        return journalOptions;
    }

    StateMachine newStateMachine() {
        return stateMachines.get();
    }

    SnapshotCounters snapshotCounters() {
        return snapshotCounters;
    }

    /**
     * Returns whether the cluster could still elect a leader and commit after losing this node permanently. Returns
     * false until every voter has cast a vote, because bootstrapping the cluster needs all voters.
     */
    boolean canLose(SimulatedNode node) {
        int lost = 0;
        for (SimulatedNode each : nodes) {
            if (each.isLearner()) {
                continue; // learners belong to no quorum
            }
            // Another damaged node counts as lost, because the two nodes may lose their copies of the same data.
            boolean unavailable = each.isLostPermanently() || each.isDamaged() || each.hasLostItsVote();
            lost += each != node && unavailable ? 1 : 0;
            if (!each.hasVoted()) {
                return false;
            }
        }
        return !node.isLostPermanently() && !node.hasLostItsVote() && (node.isLearner() || lost < config.spareNodes());
    }

    SimulatedNetwork network() {
        return network;
    }

    List<SimulatedNode> nodes() {
        return nodes;
    }

    SimulatedNode node(NodeId id) {
        return nodes.get(id.number() - 1);
    }
}
