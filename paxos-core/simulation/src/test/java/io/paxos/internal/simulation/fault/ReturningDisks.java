// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedHandshakes;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent.Harm;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Lets disks return empty or from snapshots: one, or all. Every member has seen each snapshot's node at a later time,
 * so the run stays outside the case that no system can detect. The original disks return at the end, and the run then
 * checks that no acknowledged write is lost.
 *
 * <p>The random faults before the scene show that no honest node is refused as a copy.
 *
 * @param played receives each case that has run
 */
public record ReturningDisks(Consumer<Case> played) implements FaultScene {

    /** What happens to the disks. The random faults already empty single ones. */
    public enum Case {
        ONE_REWOUND,
        ALL_REWOUND,
        ALL_EMPTY,
        /** The operator even permits a new cluster. */
        VOTERS_EMPTY_BESIDE_A_LEARNER
    }

    @Override
    public void prepare(SimulatedCluster cluster) {
        cluster.network().use(new SimulatedHandshakes(cluster));
        permit(cluster);
    }

    private static void permit(SimulatedCluster cluster) {
        var disk = cluster.node(cluster.plan().founder()).disk();
        try (StorageFile file = disk.create("found")) {
            file.force();
            disk.force();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void play(ExtraPhase phase, SimulatedClients<?, ?> clients, SimulatedReads<?, ?> reads) {
        new Play(phase, clients).run();
    }

    private final class Play {
        private static final long FIRST_PARTITION_ID = 6L << 40;

        private final ExtraPhase phase;
        private final SimulatedClients<?, ?> clients;
        private final SimulatedCluster cluster;
        private final FaultScheduler draws;
        private final NodeIsolation isolation;
        private final Membership membership;
        private final List<SimulatedNode> voters;
        private final long timeoutMillis;

        Play(ExtraPhase phase, SimulatedClients<?, ?> clients) {
            this.phase = phase;
            this.clients = clients;
            this.cluster = phase.cluster();
            this.draws = new FaultScheduler(cluster, "returning disks");
            this.isolation = new NodeIsolation(cluster, FIRST_PARTITION_ID);
            this.membership = cluster.history().current();
            this.voters = membership.voters().stream()
                    .map(voter -> cluster.node(voter.node()))
                    .toList();
            this.timeoutMillis = cluster.config().electionTimeoutMaxMillis();
        }

        void run() {
            if (!membership.voters().stream().allMatch(cluster.lossBudget()::isIntact)) {
                return;
            }
            requireNoPermit();
            Case drawn = draws.oneOf(List.of(Case.values()));
            boolean hasRun = switch (drawn) {
                case ONE_REWOUND -> rewindOne();
                case ALL_REWOUND -> rewindAll();
                case ALL_EMPTY -> empty(cluster.liveMembers());
                case VOTERS_EMPTY_BESIDE_A_LEARNER -> !membership.learners().isEmpty() && empty(voters);
            };
            isolation.heal();
            cluster.nodes().forEach(SimulatedNode::start);
            if (hasRun) {
                played.accept(drawn);
            }
        }

        /** A permit that outlives the first start would be part of every snapshot. */
        private void requireNoPermit() {
            if (voters.getFirst().disk().copy().containsKey("found")) {
                cluster.reportViolation("OneHistory", "the permit has outlived the founding");
            }
        }

        /** The copy and the voters that have missed the last commands are a quorum, and the others are cut off. */
        private boolean rewindOne() {
            SimulatedNode victim = draws.oneOf(voters);
            SortedMap<String, byte[]> snapshot = victim.disk().copy();
            if (draws.oneIn(2)) {
                victim.crash(draws.oneIn(2));
                victim.start();
            }
            if (!showAllMembers()) {
                return false;
            }
            List<SimulatedNode> quorum = drawQuorumWith(victim);
            isolation.isolate(quorum, List.of());
            if (!commit(quorum)) {
                return false;
            }
            cluster.nodes().forEach(node -> node.crash(draws.oneIn(2)));
            isolation.isolate(List.of(victim), List.of());
            Runnable remount = victim.setDiskAside();
            rewind(victim, snapshot);
            for (int restarts = draws.random().nextInt(3); restarts > 0; restarts--) {
                victim.crash(false);
                victim.tryToStart();
            }
            isolation.isolate(quorum.subList(1, quorum.size()), List.of());
            serve();
            remount.run();
            return true;
        }

        /** Each snapshot has its own time, as with separate volumes. A single voter has no witness of its past. */
        private boolean rewindAll() {
            if (voters.stream().anyMatch(voter -> isQuorum(List.of(voter)))) {
                return false;
            }
            List<SimulatedNode> nodes = draws.shuffled(cluster.liveMembers());
            List<SortedMap<String, byte[]>> snapshots = new ArrayList<>();
            for (SimulatedNode node : nodes) {
                snapshots.add(node.disk().copy());
                if (!showAllMembers()) {
                    return false;
                }
            }
            List<Runnable> remounts =
                    nodes.stream().map(SimulatedNode::setDiskAside).toList();
            for (int i = 0; i < nodes.size(); i++) {
                rewind(nodes.get(i), snapshots.get(i));
            }
            serve();
            remounts.forEach(Runnable::run);
            return true;
        }

        private boolean empty(List<SimulatedNode> nodes) {
            List<Runnable> remounts =
                    nodes.stream().map(SimulatedNode::setDiskAside).toList();
            for (SimulatedNode node : nodes) {
                node.recordDiskFault(Harm.WIPED, "is not mounted");
                node.wipe(true);
            }
            if (nodes.size() < cluster.liveMembers().size()) {
                serve(); // These runs lack the wait for silent learners, so the operator must be slow.
                permit(cluster);
            }
            serve();
            if (voters.stream().anyMatch(ReturningDisks::hasFounded)) {
                cluster.reportViolation("OneHistory", "empty voters have created a second cluster");
            }
            remounts.forEach(Runnable::run);
            return true;
        }

        private void rewind(SimulatedNode node, Map<String, byte[]> snapshot) {
            node.markDamaged();
            node.recordDiskFault(Harm.ROLLED_BACK, "to a snapshot");
            node.disk().rollBack(snapshot);
            node.tryToStart();
        }

        /** Starts all nodes, and gives them commands and the time to elect a leader. */
        private void serve() {
            cluster.nodes().forEach(SimulatedNode::start);
            for (int round = 0; round < 10; round++) {
                phase.run(timeoutMillis);
                clients.submitExtra(draws.oneOf(voters), 0, _ -> {});
            }
        }

        /** Lets every voter vote, and every member store that. */
        private boolean showAllMembers() {
            boolean isShown = phase.await(20 * timeoutMillis, cluster::hasConverged)
                    && commit(voters)
                    && commit(voters)
                    && phase.await(20 * timeoutMillis, cluster::hasConverged);
            phase.run(timeoutMillis + 4 * SimulatedHandshakes.UPDATE_MILLIS);
            return isShown;
        }

        /** Returns whether one of the nodes leads, and has acknowledged a command. */
        private boolean commit(List<SimulatedNode> nodes) {
            AtomicBoolean isApplied = new AtomicBoolean();
            if (phase.await(20 * timeoutMillis, () -> nodes.stream().anyMatch(Play::serves))) {
                clients.submitExtra(
                        nodes.stream().filter(Play::serves).findFirst().orElseThrow(), 0, isApplied::set);
            }
            return phase.await(10 * timeoutMillis, isApplied::get);
        }

        private static boolean serves(SimulatedNode node) {
            return node.isLeading() && !node.isWitness();
        }

        /** Returns the node, followed by just enough voters to elect a leader and to choose values. */
        private List<SimulatedNode> drawQuorumWith(SimulatedNode first) {
            List<SimulatedNode> quorum = new ArrayList<>(List.of(first));
            for (SimulatedNode node : draws.shuffled(voters)) {
                if (!quorum.contains(node) && !isQuorum(quorum)) {
                    quorum.add(node);
                }
            }
            return quorum;
        }

        private boolean isQuorum(List<SimulatedNode> nodes) {
            var set = membership.votersAmong(
                    nodes.stream().map(SimulatedNode::member).toList());
            return membership.isPhase1Quorum(set) && membership.isPhase2Quorum(set);
        }
    }

    private static boolean hasFounded(SimulatedNode node) {
        return node.isUp() && node.process().status().replica().role() != ReplicaStatus.Role.FOUNDING;
    }
}
