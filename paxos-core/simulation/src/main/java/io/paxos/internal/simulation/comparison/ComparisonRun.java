// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.model.Membership;
import io.paxos.internal.simulation.epaxos.EPaxosSafety;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.Properties;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RegionMap;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Runs one variant of a {@link ProtocolComparison}: a warm-up, the measured time with its faults, and a final check.
 */
public final class ComparisonRun {

    private static final long SLICE_MICROS = 10_000;
    private static final NodeId FIRST_LEADER = new NodeId(1);

    private final ProtocolComparison comparison;
    private final PaxosVariant variant;
    private final VirtualTimeScheduler scheduler;
    private final ComparisonMeter meter;
    private final EventRecorder recorder;
    private final SimulatedCluster cluster;
    private final List<? extends ComparedNode> nodes;
    private final ComparisonClients clients;

    /** @param observers further properties that receive the run's events */
    public ComparisonRun(
            ProtocolComparison comparison,
            RegionMap regions,
            PaxosVariant variant,
            QuorumSystem quorums,
            Conflicts conflicts,
            long seed,
            List<Property> observers) {
        this.comparison = comparison;
        this.variant = variant;
        this.scheduler = new VirtualTimeScheduler(seed);
        this.meter = new ComparisonMeter(scheduler, comparison, regions);
        List<Property> properties = new ArrayList<>(variant.hasLeader() ? Properties.all() : List.of());
        properties.add(meter);
        properties.addAll(observers);
        this.recorder = new EventRecorder(scheduler, new Trace(0), new Judges(properties));
        int voters = comparison.regions().nodes();
        RunConfig config = new RunConfig(
                comparison.options().withNodes(voters, voters),
                scheduler.newRandom(),
                scheduler.independentRandom("config"),
                new RunOverrides(quorums, true, true, false));
        this.cluster = new SimulatedCluster(scheduler, recorder, config, ComparedLogNode.WORKLOAD::newStateMachine);
        cluster.network().setRegions(regions);
        var members = cluster.nodes().stream().map(SimulatedNode::member).toList();
        Membership membership = new Membership(1, members, List.of(), config.quorums, config.alpha());
        recorder.record(new TraceEvent.RunBegan(0, membership, config.electionTimeoutMaxMillis(), config.bounds()));
        this.nodes = switch (variant) {
            case MULTI, FLEXIBLE ->
                cluster.nodes().stream().map(ComparedLogNode::new).toList();
            case BASIC, FAST -> synodNodes(membership);
            case EPAXOS -> ePaxosNodes(conflicts);
        };
        this.clients = new ComparisonClients(
                comparison, cluster, nodes, meter, new TicketCheck(text -> report("Linearizability", text)));
    }

    private List<ComparedSynodNode> synodNodes(Membership membership) {
        SynodSafety safety = new SynodSafety(membership, text -> report("Agreement", text));
        var group = new ComparedSynodNode.SynodGroup(
                cluster, membership, variant == PaxosVariant.FAST, safety, meter, new ArrayList<>());
        cluster.nodes().forEach(machine -> group.nodes().add(new ComparedSynodNode(group, machine)));
        return group.nodes();
    }

    private List<ComparedEPaxosNode> ePaxosNodes(Conflicts conflicts) {
        var safety = new EPaxosSafety(text -> report("Agreement", text));
        var group = new ComparedEPaxosNode.EPaxosGroup(
                cluster, conflicts, scheduler.independentRandom("conflicts"), safety, meter, new ArrayList<>());
        cluster.nodes().forEach(machine -> group.nodes().add(new ComparedEPaxosNode(group, machine)));
        return group.nodes();
    }

    public ComparisonResult execute() {
        warmUp();
        ComparisonFaults faults =
                new ComparisonFaults(cluster, nodes, comparison.options().faults());
        meter.start();
        faults.begin();
        clients.start();
        cluster.runFor(cluster.config().faultPhaseMicros());
        clients.stop();
        meter.stop();
        faults.end();
        recorder.record(new TraceEvent.FaultsEnded(scheduler.nowMicros()));
        // Each node must answer one more increment. The returned counter value also shows whether that node has applied
        // every acknowledged command.
        requireAnswers("after the faults");
        if (variant.hasLeader()) {
            runUntil(() -> cluster.hasConvergedFrom(0));
            cluster.recordEnd();
        }
        runUntil(this::areUpToDate);
        if (!areUpToDate()) {
            report("Progress", "a node has not executed all committed commands");
        }
        return meter.result(variant, recorder.judges().violation());
    }

    /**
     * Sends a first command through each node, so that startup work is not measured. Then moves leadership to n1, so
     * that the figures do not depend on the first election.
     */
    private void warmUp() {
        nodes.forEach(ComparedNode::start);
        requireAnswers("before the faults");
        if (variant.hasLeader()) {
            runUntil(this::moveLeadership);
            requireAnswers("before the faults");
        }
        cluster.runFor(1_000 * comparison.windowMillis());
    }

    /** Asks the leader for a transfer. Returns true if n1 already leads. */
    private boolean moveLeadership() {
        NodeId leader = meter.leader();
        if (FIRST_LEADER.equals(leader)) {
            return true;
        }
        SimulatedProcess process = leader == null ? null : cluster.node(leader).process();
        if (process != null) {
            process.enqueue(driver -> driver.transferLeadership(FIRST_LEADER));
        }
        return false;
    }

    private void requireAnswers(String phase) {
        clients.probeAllNodes();
        runUntil(clients::isIdle);
        if (!clients.isIdle()) {
            report("Progress", "a node answered no command within " + 2 * clients.timeoutMillis() + " ms " + phase);
        }
    }

    /** Commands without a conflict do not show in the counter. */
    private boolean areUpToDate() {
        return nodes.stream().allMatch(node -> !(node instanceof ComparedEPaxosNode replica) || replica.isUpToDate());
    }

    private void runUntil(BooleanSupplier done) {
        long deadlineMicros = scheduler.nowMicros() + 2_000 * clients.timeoutMillis();
        while (!recorder.hasViolation() && scheduler.nowMicros() < deadlineMicros && !done.getAsBoolean()) {
            cluster.runFor(SLICE_MICROS);
        }
    }

    private void report(String property, String explanation) {
        recorder.reportViolation(property, explanation);
    }
}
