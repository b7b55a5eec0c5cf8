// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.Eventually.eventually;

import io.paxos.internal.group.GroupRules;
import io.paxos.internal.journal.JournalSpace;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DiskTimeouts;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.RecordLog;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.runtime.report.RuntimeListener;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.ScriptedJournal;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** Running nodes with in-memory journals. A test can block and resume their forces. */
final class HangingDisks {

    private static final Timing TIMING = new Timing(20, 200, 300, 50);
    private static final DiskTimeouts PATIENCE = new DiskTimeouts(300, 600, 60_000);

    private final InProcessNetwork network = new InProcessNetwork();
    private final List<NodeId> voters;
    private final List<Node> nodes = new ArrayList<>();

    HangingDisks(int size) throws IOException {
        voters = IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
        for (NodeId voter : voters) {
            nodes.add(new Node(voter));
        }
    }

    /** One node with its disk, its state machine and its listener. */
    final class Node implements RuntimeListener {

        private final ScriptedJournal journal;
        private final List<DiskStatus> disks = new CopyOnWriteArrayList<>();
        private final List<String> commands = new CopyOnWriteArrayList<>();
        private final NodeRuntime runtime;
        private volatile CompletableFuture<Void> hanging = CompletableFuture.completedFuture(null);

        private Node(NodeId id) throws IOException {
            RecordLog log = new RecordLog();
            journal = new ScriptedJournal(log, log.recover(new MemberId(id, new Incarnation(100 + id.number())), 1));
            journal.beforeAppend = () -> hanging.join();
            Application machine = entry -> {
                commands.add(new String(entry.command(), StandardCharsets.UTF_8));
                return entry.command();
            };
            runtime = new NodeRuntime(new NodeComponents(
                    new NodeSettings(
                            new ClusterId("test"),
                            new FoundingPlan(voters, new QuorumSystem.Majority(), 1_024),
                            StartMode.FOUND,
                            DriverOptions.of(TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, PATIENCE),
                            100,
                            1 << 20,
                            100,
                            100,
                            1 << 24),
                    journal,
                    new MemoryStorage(),
                    network.transport(id),
                    machine,
                    new GroupRules(machine),
                    null,
                    this,
                    OptionalLong::empty,
                    NodeEnvironment.alone(journal.recovered().self().node()),
                    ThreadSource.OWN,
                    null));
        }

        NodeRuntime runtime() {
            return runtime;
        }

        /** Returns the disk statuses that the listener has received. */
        List<DiskStatus> disks() {
            return disks;
        }

        List<String> commands() {
            return List.copyOf(commands);
        }

        /** Blocks every force until {@link #goOn} is called. */
        void hang() {
            hanging = new CompletableFuture<>();
        }

        void goOn() {
            hanging.complete(null);
        }

        /** From now on there is no space for a next segment. */
        void fill() {
            journal.reserve = new JournalSpace(true, "no next segment: 0 bytes are left");
        }

        void free() {
            journal.reserve = JournalSpace.ENOUGH;
        }

        @Override
        public void leaderChanged(Ballot leader, boolean leadsHere) {}

        @Override
        public void ready() {}

        @Override
        public void diskChanged(DiskStatus disk) {
            disks.add(disk);
        }

        @Override
        public void diverged(Divergence divergence) {}

        @Override
        public void failed(String reason, Throwable cause) {}
    }

    /** Starts all nodes and waits until they are ready. */
    void start() throws IOException, InterruptedException {
        for (Node node : nodes) {
            node.runtime.start();
        }
        for (Node node : nodes) {
            if (!node.runtime.awaitReady(30_000)) {
                throw new AssertionError("not ready: " + node.runtime.status());
            }
        }
    }

    List<Node> nodes() {
        return nodes;
    }

    Node leader() {
        eventually("a node leads", () -> nodes.stream().anyMatch(HangingDisks::leads));
        return nodes.stream().filter(HangingDisks::leads).findFirst().orElseThrow();
    }

    Node anyBut(Node one) {
        return nodes.stream().filter(node -> node != one).findFirst().orElseThrow();
    }

    boolean leadsAnother(Node one) {
        return nodes.stream().anyMatch(node -> node != one && leads(node));
    }

    private static boolean leads(Node node) {
        return node.runtime.status().replica().role() == ReplicaStatus.Role.LEADING;
    }

    void close() {
        nodes.forEach(Node::goOn);
        nodes.forEach(node -> node.runtime.close());
    }
}
