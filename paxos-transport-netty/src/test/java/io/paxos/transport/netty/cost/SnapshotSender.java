// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.cost;

import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import java.io.Closeable;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A sole voter with a large snapshot, and learners that fetch it one after the other. All have real directories and
 * sockets. The state machine discards the bytes, so only the library's work counts.
 */
final class SnapshotSender implements Closeable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final ClusterId CLUSTER = new ClusterId("transfer");
    private static final String LOOPBACK = "127.0.0.1";
    static final NodeId VOTER = new NodeId(1);
    static final int BLOCK_BYTES = 64 << 10;

    /** Builds the transport of a node, whose addresses are already set. */
    @FunctionalInterface
    interface Transports {
        Transport build(NodeId node, NettyTransportBuilder builder) throws IOException;
    }

    static final class Padding implements StateMachine {
        private final CompletableFuture<Long> transferNanos = new CompletableFuture<>();
        volatile int blocks;

        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            int count = blocks;
            return out -> {
                byte[] block = new byte[BLOCK_BYTES];
                new SplittableRandom(1).nextBytes(block);
                out.writeInt(count);
                for (int i = 0; i < count; i++) {
                    out.write(block);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            byte[] block = new byte[BLOCK_BYTES];
            for (int left = in.readInt(); left > 0; left--) {
                in.readFully(block);
            }
        }

        @Override
        public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
            long startNanos = System.nanoTime();
            restore(in);
            return Optional.of(() -> transferNanos.complete(System.nanoTime() - startNanos));
        }
    }

    private final Path directory;
    private final Transports transports;
    private final Map<NodeId, Integer> ports = new TreeMap<>();
    private final PaxosNode voter;
    private int startedNodes = 1;

    SnapshotSender(Path directory, int mebibytes, int learners) throws IOException {
        this(directory, mebibytes, learners, (node, builder) -> builder.build());
    }

    SnapshotSender(Path directory, int mebibytes, int learners, Transports transports) throws IOException {
        this.transports = transports;
        this.directory = directory;
        for (int number = 1; number <= 1 + learners; number++) {
            ports.put(new NodeId(number), Ports.free());
        }
        Padding state = new Padding();
        voter = builder(VOTER, state).snapshotWritePercentMax(100).start();
        voter.awaitReady(TIMEOUT);
        for (int blocks : List.of(0, 0, mebibytes * ((1 << 20) / BLOCK_BYTES))) { // the first two trim the log
            state.blocks = blocks;
            voter.submitAndWait(new byte[1], TIMEOUT);
            voter.snapshot().join();
        }
    }

    private NodeBuilder builder(NodeId id, StateMachine machine) throws IOException {
        NettyTransportBuilder transport = NettyTransport.builder().bind(LOOPBACK, ports.get(id));
        ports.forEach((peer, port) -> {
            if (!peer.equals(id)) {
                transport.peer(peer, LOOPBACK, port);
            }
        });
        return PaxosNode.builder()
                .cluster(CLUSTER)
                .node(id)
                .voters(VOTER)
                .learners(ports.keySet().stream().skip(1).toList())
                .directory(directory.resolve(id.toString()))
                .formatIfEmpty(true)
                .transport(transports.build(id, transport))
                .stateMachine(machine);
    }

    PaxosNode startLearner(Padding state) throws IOException {
        return builder(new NodeId(++startedNodes), state).start();
    }

    /**
     * Starts the next learner, and stops it when it has the state.
     *
     * @param beforeStop runs while the learner's threads exist
     * @return the time from the first piece to the installation, which follows the last force
     */
    Duration transfer(Runnable beforeStop) throws IOException {
        Padding state = new Padding();
        PaxosNode learner = startLearner(state);
        try (learner) {
            long nanos = state.transferNanos
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            beforeStop.run();
            return Duration.ofNanos(nanos);
        }
    }

    static boolean isSenders(String thread) {
        return thread.startsWith("paxos-" + VOTER + "-");
    }

    static boolean isReceivers(String thread) {
        return thread.startsWith("paxos-n") && !isSenders(thread);
    }

    @Override
    public void close() {
        voter.close();
    }
}
