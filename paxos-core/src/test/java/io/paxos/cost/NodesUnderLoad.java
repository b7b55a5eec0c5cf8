// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import io.paxos.internal.group.GroupRules;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DiskTimeouts;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.runtime.NodeComponents;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.NodeSettings;
import io.paxos.internal.node.runtime.ThreadSource;
import io.paxos.internal.node.runtime.report.RuntimeListener;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.InProcessNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes with real threads, forced files, and the in-process network. Heartbeats are rare, because at the usual
 * rate a busy machine would count more of them per command than an idle one.
 */
final class NodesUnderLoad implements Closeable {

    private static final ClusterId CLUSTER = new ClusterId("cost");
    private static final Timing TIMING = new Timing(400, 1_500, 2_000, 60_000);
    private static final long TIMEOUT_SECONDS = 120;

    private final List<NodeRuntime> nodes = new ArrayList<>();
    private final List<CountedStorage> storages = new ArrayList<>();
    private final int leader;

    NodesUnderLoad(Path directory) throws IOException, InterruptedException {
        InProcessNetwork network = new InProcessNetwork();
        List<NodeId> voters = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
        FoundingPlan plan = new FoundingPlan(voters, new QuorumSystem.Majority(), 1_024);
        for (NodeId voter : voters) {
            CountedStorage storage = new CountedStorage(new FileStorage(directory.resolve(voter.toString())));
            SegmentedJournal.format(storage, CLUSTER, voter, new Incarnation(7_000 + voter.number()));
            Application machine = entry -> new byte[Long.BYTES];
            NodeRuntime node = new NodeRuntime(new NodeComponents(
                    new NodeSettings(
                            CLUSTER,
                            plan,
                            StartMode.FOUND,
                            DriverOptions.of(
                                    TIMING, ProtocolLimits.DEFAULT, 1 << 28, 1 << 28, DiskTimeouts.of(TIMING, 60_000)),
                            100_000,
                            1 << 30,
                            100,
                            100,
                            1 << 28),
                    // No preallocation, so only commands cause writes and forces.
                    SegmentedJournal.open(storage, CLUSTER, voter, new JournalOptions(512 << 20)),
                    storage,
                    network.transport(voter),
                    machine,
                    new GroupRules(machine),
                    CallbackDispatcher.INLINE,
                    new Silent(),
                    OptionalLong::empty,
                    NodeEnvironment.alone(voter),
                    ThreadSource.OWN,
                    null));
            node.instruments().observers().add((measurement, nanos, amount) -> {}); // The bounds include monitoring.
            node.start();
            nodes.add(node);
            storages.add(storage);
        }
        for (NodeRuntime node : nodes) {
            if (!node.awaitReady(TIMEOUT_SECONDS * 1_000)) {
                throw new IllegalStateException("a node is not ready: " + node.status());
            }
        }
        leader = leaderOf(nodes);
    }

    private static int leaderOf(List<NodeRuntime> nodes) {
        for (int i = 0; i < nodes.size(); i++) {
            DriverStatus status = nodes.get(i).status();
            if (status.replica().role() == ReplicaStatus.Role.LEADING) {
                return i;
            }
        }
        throw new IllegalStateException("nobody leads");
    }

    String leaderThreads() {
        return "paxos-" + new NodeId(leader + 1) + "-";
    }

    long leaderForces() {
        return storages.get(leader).forces();
    }

    long followerForces() {
        return storages.stream().mapToLong(CountedStorage::forces).sum() - leaderForces();
    }

    /** Submits the given number of commands to the leader, and waits until all are applied. */
    void round(int commands, int bytes) throws InterruptedException {
        CountDownLatch answered = new CountDownLatch(commands);
        for (int i = 0; i < commands; i++) {
            CommandOutcome refused = nodes.get(leader)
                    .commands()
                    .submit(new SubmittedCommand(new byte[bytes], 60_000, 0, outcome -> {
                        if (outcome instanceof CommandOutcome.Applied) {
                            answered.countDown();
                        }
                    }));
            if (refused != null) {
                throw new IllegalStateException(String.valueOf(refused));
            }
        }
        if (!answered.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(answered.getCount() + " commands were not applied in " + TIMEOUT_SECONDS
                    + " s: " + nodes.get(leader).status());
        }
    }

    @Override
    public void close() {
        nodes.forEach(NodeRuntime::close);
    }

    /** Ignores all events. A failure is detected when commands are not applied. */
    private static final class Silent implements RuntimeListener {
        @Override
        public void leaderChanged(Ballot leader, boolean leadsHere) {}

        @Override
        public void ready() {}

        @Override
        public void diskChanged(DiskStatus disk) {}

        @Override
        public void diverged(Divergence divergence) {}

        @Override
        public void failed(String reason, @Nullable Throwable cause) {}
    }
}
