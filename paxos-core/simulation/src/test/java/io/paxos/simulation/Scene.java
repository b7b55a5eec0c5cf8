// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.Properties;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A cluster with clients whose faults a test scripts. It checks all properties, like any other run.
 */
public final class Scene {

    private static final long SLICE_MICROS = 5_000;

    public final VirtualTimeScheduler scheduler;
    final RunConfig config;
    public final EventRecorder recorder;
    public final SimulatedCluster cluster;
    public final SimulatedClients<?, ?> clients;

    public Scene(long seed, SimulationOptions options, Workload<?, ?, ?> workload, Property... more) {
        this(
                seed,
                options,
                workload,
                Stream.concat(Properties.all().stream(), Stream.of(more)).toList());
    }

    /** Checks only the given properties. */
    public Scene(long seed, SimulationOptions options, Workload<?, ?, ?> workload, List<Property> properties) {
        scheduler = new VirtualTimeScheduler(seed);
        config =
                new RunConfig(options, scheduler.newRandom(), scheduler.independentRandom("config"), RunOverrides.NONE);
        recorder = new EventRecorder(scheduler, new Trace(0), new Judges(properties));
        cluster = new SimulatedCluster(scheduler, recorder, config, workload::newStateMachine);
        clients = new SimulatedClients<>(cluster, workload);
        cluster.begin();
        clients.start();
    }

    public SimulatedNode node(int number) {
        return cluster.node(new NodeId(number));
    }

    public void runMillis(long millis) {
        runUntil(() -> false, millis);
    }

    /** Runs until the condition holds or the time has passed. Returns whether it holds. */
    public boolean runUntil(BooleanSupplier condition, long millisMax) {
        long deadline = scheduler.nowMicros() + 1_000 * millisMax;
        while (scheduler.nowMicros() < deadline && !recorder.hasViolation() && !condition.getAsBoolean()) {
            long slice = scheduler.nowMicros() + SLICE_MICROS;
            while (!recorder.hasViolation() && scheduler.runNext(slice)) {}
            for (SimulatedNode each : cluster.nodes()) {
                SimulatedProcess process = each.process();
                if (process != null) {
                    recorder.record(process.measure());
                }
            }
        }
        return condition.getAsBoolean();
    }

    /** Returns whether all members are up and have applied the same slots. */
    public boolean isEqual() {
        SimulatedProcess first = cluster.liveMembers().get(0).process();
        return first != null
                && cluster.liveMembers().stream().allMatch(each -> {
                    SimulatedProcess process = each.process();
                    return process != null && process.appliedSlot() == first.appliedSlot();
                });
    }

    /**
     * Ends the faults and waits until the members converge. Returns the first violation, or an empty string.
     */
    public String endedBy(long millisMax) {
        recorder.record(new TraceEvent.FaultsEnded(scheduler.nowMicros()));
        clients.endFaults();
        cluster.nodes().forEach(SimulatedNode::start);
        runUntil(() -> clients.isDone() && clients.hasProgressed() && isEqual(), millisMax);
        List<NodeId> all = new ArrayList<>();
        cluster.liveMembers().forEach(each -> all.add(each.id()));
        recorder.record(new TraceEvent.RunEnded(scheduler.nowMicros(), all));
        Judges.Violation violation = recorder.judges().violation();
        return violation == null ? "" : violation.toString();
    }
}
