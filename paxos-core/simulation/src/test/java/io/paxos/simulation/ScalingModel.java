// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.host.agent.PlacementMembers;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.Plan;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.host.HostNetwork;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SharedHardware;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts how throughput grows with the hosts. Simulated nodes run the production code, on the hosts that the
 * production planner chooses. Each host has one queue each for its processors, its disk and its link. Group 0 runs
 * idle on all hosts. There are twice as many groups as hosts, and each has the same number of commands in flight.
 *
 * <p>Usage: {@code paxos-examples/benchmark ScalingModel [HOSTS...]}. The default is 3, 6, 12, 25, 50 and 100 hosts.
 */
public final class ScalingModel {
    private static final int REPLICAS = 3;
    private static final int COMMAND_BYTES = 256;
    private static final long ELECTION_MICROS = 1_250_000;
    private static final long DELAY_MICROS = 100;
    private static final long TRANSFER_MICROS = 250_000;

    /**
     * What one host spends.
     *
     * @param frameMicros processor time to send or to receive a frame
     * @param forceMicros time for which a force occupies the disk
     * @param applyMicros processor time for a command on one replica
     * @param measuredMicros how long the load is measured, after half as much warm-up
     */
    record Costs(
            String name,
            double frameMicros,
            double forceMicros,
            double applyMicros,
            int inFlight,
            long measuredMicros) {

        /** As {@code GroupsBenchmark scaling}: a host applies one command at a time, in 10 ms. */
        static final Costs SLOW_APPLY = new Costs("apply of 10 ms", 0, 260, 10_000, 4, 4_000_000);

        /** Two cores, with the force and the processor time per command of {@code docs/reference/performance.md}. */
        static final Costs FAST_APPLY = new Costs("apply of 3 µs", 10, 260, 1.5, 32, 100_000);
    }

    /** Serves requests in order. */
    private static final class Resource {
        private double freeMicros;

        /** Returns the time at which a request that arrives at the given time is done. */
        long serve(long arrivalMicros, double costMicros) {
            freeMicros = Math.max(freeMicros, (double) arrivalMicros) + costMicros;
            return costMicros == 0 ? arrivalMicros : (long) freeMicros;
        }
    }

    private final class Machine implements SharedHardware {
        private static final double LINK_BYTES_PER_MICRO = 1_250; // 10 Gbit/s

        private final Resource processors = new Resource();
        private final Resource disk = new Resource();
        private final Resource link = new Resource();

        @Override
        public long forceMicros() {
            return disk.serve(scheduler.nowMicros(), costs.forceMicros) - scheduler.nowMicros();
        }

        @Override
        public long applyMicros(long commands) {
            return processors.serve(scheduler.nowMicros(), (double) commands * costs.applyMicros)
                    - scheduler.nowMicros();
        }

        void send(int bytes, Machine receiver, Runnable delivery) {
            scheduler.at(
                    processors.serve(scheduler.nowMicros(), costs.frameMicros),
                    () -> scheduler.at(
                            link.serve(scheduler.nowMicros(), bytes / LINK_BYTES_PER_MICRO),
                            () -> scheduler.at(
                                    receiver.processors.serve(scheduler.nowMicros(), costs.frameMicros), delivery)));
        }
    }

    /** One group, whose node i runs on the i-th of its hosts. */
    private final class Group implements HostNetwork {
        private final SimulatedCluster cluster;
        private final List<Machine> hosts;

        Group(FoundingPlan plan, List<Machine> hosts) throws IOException {
            this.hosts = hosts;
            var recorder = new EventRecorder(scheduler, new Trace(0), new Judges(List.of()));
            recorder.ignoreVotes();
            this.cluster = new SimulatedCluster(
                    scheduler, recorder, config, () -> entry -> new byte[0], SimulatedCluster.NAME, plan, 0);
            cluster.conditions().setDelay(DELAY_MICROS, DELAY_MICROS);
            cluster.conditions().setApplyMax(1);
            List<MemberId> voters = plan.voters().stream()
                    .map(node -> new MemberId(node, new Incarnation(node.number())))
                    .toList();
            var members = new Membership(1, voters, plan.learners(), plan.quorums(), plan.alpha());
            cluster.beginOnHosts(members, this, cluster.network());
            for (SimulatedNode node : cluster.nodes()) {
                start(node, new Founding(new FoundingId(1, 1), members), plan);
            }
        }

        private void start(SimulatedNode node, Founding founding, FoundingPlan plan) throws IOException {
            var disk = new SimulatedDisk("disk", scheduler.newRandom());
            var incarnation = new Incarnation(node.id().number());
            SegmentedJournal.format(disk, cluster.name(), node.id(), incarnation);
            new NodeStart(disk, cluster.name(), node.id()).adopt(founding);
            node.runOn(hosts.get(node.index()));
            node.startReplica(disk, incarnation, plan, node.ownParts());
        }

        @Override
        public boolean connects(NodeId from, NodeId to) {
            return true;
        }

        @Override
        public TraceEvent.@Nullable Loss deliver(NodeId node, MessageFrame frame, int bytes) {
            hosts.get(frame.sender().node().number() - 1)
                    .send(
                            bytes,
                            hosts.get(node.number() - 1),
                            () -> cluster.node(node).receive(frame, bytes));
            return null;
        }

        void moveLeaderToFirstHost() {
            for (SimulatedNode node : cluster.nodes().subList(1, REPLICAS)) {
                if (node.process().isLeading()) {
                    node.process().transferLeadership(new NodeId(1));
                }
            }
        }

        void submit() {
            cluster.nodes().get(0).submit(OperationPayload.of(1, new byte[0], COMMAND_BYTES), 60_000, outcome -> {
                answers += outcome instanceof CommandOutcome.Applied ? 1 : 0;
                scheduler.after(DELAY_MICROS, this::submit);
            });
        }
    }

    private final Costs costs;
    private final VirtualTimeScheduler scheduler = new VirtualTimeScheduler(1);
    private final RunConfig config = new RunConfig(
            SimulationOptions.DEFAULT
                    .withNodes(3, 3)
                    .withFaults(FaultPlan.none())
                    .withTrace(0, 0),
            scheduler.newRandom(),
            scheduler.newRandom(),
            new RunOverrides(null, true, true, true));
    private long answers;

    private ScalingModel(Costs costs) {
        this.costs = costs;
    }

    /** Returns the answered commands per second. */
    static double throughput(Costs costs, int hosts) throws IOException {
        return new ScalingModel(costs).run(hosts);
    }

    private double run(int hostCount) throws IOException {
        List<Machine> machines = Stream.generate(Machine::new).limit(hostCount).toList();
        List<PlannedHost> hosts = IntStream.rangeClosed(1, hostCount)
                .mapToObj(host -> new PlannedHost(new NodeId(host), "", "", PlannedHost.Goal.SERVE))
                .toList();
        var settings = new PlacementSettings(2 * hostCount, REPLICAS, 128);
        var unusedPlacement = new Group(PlacementMembers.foundingPlan(hosts, settings.alpha()), machines);
        FoundingPlan threeVoters = PlacementMembers.foundingPlan(hosts.subList(0, REPLICAS), settings.alpha());
        List<Group> groups = new ArrayList<>();
        for (Plan.GroupEdit edit :
                PlacementPlanner.firstPlan(settings, hosts, false).edits()) {
            groups.add(new Group(
                    threeVoters,
                    edit.hosts().stream()
                            .map(host -> machines.get(host.number() - 1))
                            .toList()));
        }
        runFor(ELECTION_MICROS);
        groups.forEach(Group::moveLeaderToFirstHost);
        runFor(TRANSFER_MICROS);
        groups.forEach(group -> IntStream.range(0, costs.inFlight).forEach(command -> group.submit()));
        runFor(costs.measuredMicros / 2);
        answers = 0;
        runFor(costs.measuredMicros);
        return answers * 1e6 / costs.measuredMicros;
    }

    private void runFor(long micros) {
        long endMicros = scheduler.nowMicros() + micros;
        boolean hasMore = true;
        while (hasMore) {
            hasMore = scheduler.runNext(endMicros);
        }
    }

    public static void main(String[] arguments) throws IOException {
        int[] hostCounts = arguments.length == 0
                ? new int[] {3, 6, 12, 25, 50, 100}
                : Arrays.stream(arguments).mapToInt(Integer::parseInt).toArray();
        for (Costs costs : List.of(Costs.SLOW_APPLY, Costs.FAST_APPLY)) {
            double firstPerHost = 0;
            for (int hosts : hostCounts) {
                double throughput = throughput(costs, hosts);
                firstPerHost = firstPerHost == 0 ? throughput / hosts : firstPerHost;
                System.out.printf(
                        Locale.ROOT,
                        "model, %s, %3d hosts: %,10.0f commands per second, %.2f of linear%n",
                        costs.name,
                        hosts,
                        throughput,
                        throughput / hosts / firstPerHost);
            }
        }
    }
}
