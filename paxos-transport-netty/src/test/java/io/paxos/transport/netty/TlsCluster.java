// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.N3;
import static io.paxos.transport.netty.internal.member.Fixtures.until;

import io.paxos.PaxosNode;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.model.Ballot;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Three nodes on loopback with certificates of one CA. Their state machines record the applied commands. */
final class TlsCluster implements AutoCloseable {
    static final List<NodeId> NODES = List.of(N1, N2, N3);
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    final DevelopmentCa ca = DevelopmentCa.create();
    final Map<NodeId, TlsFiles> files = new TreeMap<>();

    private final Path directory;
    private final Map<NodeId, Integer> ports = new TreeMap<>();
    private final Map<NodeId, Running> running = new ConcurrentHashMap<>();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Thread load = new Thread(this::submitUntilStopped, "load");
    private volatile boolean loadStopped;

    private record Running(PaxosNode node, NettyTransport transport, Set<Long> applied) {}

    TlsCluster(Path directory) throws IOException {
        this.directory = directory;
        for (NodeId id : NODES) {
            ports.put(id, Ports.free());
            files.put(id, ca.issue(directory.resolve("tls-" + id), CLUSTER, id));
        }
    }

    void startAll(TlsMode mode) {
        NODES.forEach(id -> start(id, mode));
        awaitConnected();
    }

    void start(NodeId id, TlsMode mode) {
        NettyTransportBuilder builder = NettyTransport.builder()
                .tls(files.get(id))
                .tlsMode(mode)
                .tlsReloadInterval(Duration.ofMillis(200))
                .helloTimeout(TIMEOUT)
                .deadPeerTimeout(TIMEOUT)
                .reconnect(Duration.ofMillis(20), Duration.ofMillis(200));
        ports.forEach((peer, port) -> builder.peer(peer, "127.0.0.1", port));
        NettyTransport transport = builder.build();
        Set<Long> applied = ConcurrentHashMap.newKeySet();
        PaxosNode node = PaxosNode.builder()
                .cluster(CLUSTER)
                .node(id)
                .voters(NODES)
                .directory(directory.resolve(id.toString()))
                .formatIfEmpty(true)
                .heartbeat(Duration.ofMillis(150))
                .retransmit(Duration.ofMillis(300))
                .electionTimeout(Duration.ofMillis(1_500), Duration.ofMillis(2_000))
                .diskResignAfter(Duration.ofSeconds(10))
                .transport(transport)
                .stateMachine(entry -> {
                    applied.add(ByteBuffer.wrap(entry.command()).getLong());
                    return new byte[0];
                })
                .start();
        running.put(id, new Running(node, transport, applied));
    }

    /** Waits until all nodes are ready, connected to each other, and follow one leader. */
    void awaitConnected() {
        for (NodeId id : NODES) {
            node(id).awaitReady(TIMEOUT);
            peersOf(id)
                    .forEach(peer ->
                            until(id + " reaches " + peer, () -> transport(id).isReachable(peer)));
        }
        until("one promised ballot", () -> promises().size() == 1);
    }

    static List<NodeId> peersOf(NodeId id) {
        return NODES.stream().filter(peer -> !peer.equals(id)).toList();
    }

    PaxosNode node(NodeId id) {
        return running.get(id).node();
    }

    NettyTransport transport(NodeId id) {
        return running.get(id).transport();
    }

    int port(NodeId id) {
        return ports.get(id);
    }

    /** Returns the promised ballots, which every election changes. */
    Set<Ballot> promises() {
        return NODES.stream()
                .map(id -> DetailedStatus.of(node(id).status()).promised())
                .collect(Collectors.toSet());
    }

    void startLoad() {
        load.start();
    }

    private void submitUntilStopped() {
        Map<NodeId, CompletableFuture<Void>> inFlight = new TreeMap<>();
        for (long next = 0; !loadStopped; next++) {
            long number = next;
            NodeId id = NODES.get((int) (number % NODES.size()));
            // One command per node is in flight, so that the load adapts to a slow machine.
            if (!inFlight.containsKey(id) || inFlight.get(id).isDone()) {
                byte[] command = ByteBuffer.allocate(256).putLong(number).array();
                inFlight.put(id, node(id).submit(command).thenRun(() -> acknowledged.add(number)));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    /** Waits for further acknowledgements, and then until every node has applied every acknowledged command. */
    void awaitProgressWithoutLoss() {
        int before = acknowledged.size();
        until("more commands are acknowledged", () -> acknowledged.size() >= before + NODES.size());
        Set<Long> expected = Set.copyOf(acknowledged);
        running.forEach((id, node) ->
                until(id + " has all commands", () -> node.applied().containsAll(expected)));
    }

    @Override
    public void close() {
        loadStopped = true;
        until("the load ends", () -> !load.isAlive());
        running.values().forEach(node -> node.node().close());
    }
}
