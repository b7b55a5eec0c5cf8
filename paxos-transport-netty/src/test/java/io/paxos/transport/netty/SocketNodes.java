// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.until;

import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** One installation of the cluster "shop": three nodes on loopback with automatic joins, which a test starts singly. */
final class SocketNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(40);
    static final List<Integer> ALL = List.of(1, 2, 3);

    final Map<Integer, Integer> ports = new TreeMap<>();

    private final Path home;
    private final Map<Integer, PaxosNode> nodes = new TreeMap<>();
    private final Map<Integer, NettyTransport> transports = new TreeMap<>();

    SocketNodes(Path home) {
        this.home = home;
        ALL.forEach(number -> ports.put(number, Ports.free()));
    }

    Path directory(int number) {
        return home.resolve("n" + number);
    }

    NettyTransportBuilder transportBuilder() {
        NettyTransportBuilder builder = NettyTransport.builder()
                .environment(Map.of())
                .tlsReloadInterval(Duration.ofMillis(50))
                .helloTimeout(TIMEOUT)
                .reconnect(Duration.ofMillis(20), Duration.ofMillis(200));
        ports.forEach((peer, port) -> builder.peer(new NodeId(peer), "127.0.0.1", port));
        return builder;
    }

    NodeBuilder nodeBuilder(int number, NettyTransport transport) {
        return PaxosNode.builder()
                .cluster("shop")
                .node(new NodeId(number))
                .voters("n1", "n2", "n3")
                .directory(directory(number))
                .autoJoin(true)
                .transport(transport)
                .stateMachine(Entry::command);
    }

    /** Starts the node, or restarts it if it runs. */
    void start(int number, UnaryOperator<NettyTransportBuilder> settings) {
        stop(number);
        NettyTransport transport = settings.apply(transportBuilder()).build();
        nodes.put(number, nodeBuilder(number, transport).start());
        transports.put(number, transport);
    }

    void startAll(UnaryOperator<NettyTransportBuilder> settings) {
        ALL.forEach(number -> start(number, settings));
        awaitConnected(ALL);
    }

    void stop(int number) {
        PaxosNode node = nodes.remove(number);
        if (node != null) {
            node.close();
        }
    }

    PaxosNode node(int number) {
        return nodes.get(number);
    }

    NettyTransport transport(int number) {
        return transports.get(number);
    }

    boolean reaches(int from, int to) {
        return transport(from).isReachable(new NodeId(to));
    }

    /** Waits until the nodes reach each other, and each has committed a command. */
    void awaitConnected(List<Integer> numbers) {
        until(
                numbers + " reach each other",
                () -> numbers.stream()
                        .allMatch(from -> numbers.stream().allMatch(to -> from.equals(to) || reaches(from, to))));
        for (int number : numbers) {
            node(number).awaitReady(TIMEOUT);
            var _ = node(number).submitAndWait(new byte[] {1}, TIMEOUT);
        }
    }

    String reasons(int number) {
        return String.join("\n", node(number).health().reasons());
    }

    void awaitReason(int number, String part) {
        until("n" + number + " reports: " + part, () -> reasons(number).contains(part));
    }

    @Override
    public void close() {
        ALL.forEach(this::stop);
    }
}
