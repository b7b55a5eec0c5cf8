// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three nodes in this JVM, which are connected by sockets. */
public final class SocketCluster<M extends StateMachine> implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

    private final String peers =
            "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s".formatted(Ports.free(), Ports.free(), Ports.free());
    private final Path home;
    private final Supplier<M> factory;
    private final UnaryOperator<NodeBuilder> settings;
    private final @Nullable String secret;
    private final List<M> machines = new ArrayList<>();
    private final List<PaxosNode> nodes = new ArrayList<>();

    /**
     * Starts the nodes, and waits until they are ready.
     *
     * @param settings changes the default settings of each node
     * @param secret the secret of the cluster, or null for plain TCP
     */
    public SocketCluster(Path home, Supplier<M> factory, UnaryOperator<NodeBuilder> settings, @Nullable String secret) {
        this.home = home;
        this.factory = factory;
        this.settings = settings;
        this.secret = secret;
        for (int index = 0; index < NODES; index++) {
            machines.add(factory.get());
            nodes.add(start(index));
        }
        nodes.forEach(node -> node.awaitReady(READY_TIMEOUT));
    }

    private PaxosNode start(int index) {
        String id = "n" + (index + 1);
        NettyTransportBuilder transport = NettyTransport.builder().peers(peers);
        return settings.apply(PaxosNode.builder())
                .cluster("bench")
                .node(id)
                .voters("n1", "n2", "n3")
                .directory(home.resolve(id))
                .formatIfEmpty(true)
                .transport((secret == null ? transport : transport.secret(secret)).build())
                .stateMachine(machines.get(index))
                .start();
    }

    public List<PaxosNode> nodes() {
        return List.copyOf(nodes);
    }

    public List<M> machines() {
        return List.copyOf(machines);
    }

    PaxosNode leader() {
        return nodes.get(indexOfLeader());
    }

    M machineOfLeader() {
        return machines.get(indexOfLeader());
    }

    PaxosNode follower() {
        return nodes.get(indexOfFollower());
    }

    /** Closes the follower. Returns the action that starts it again, and waits until it is ready. */
    Runnable closeFollower() {
        int index = indexOfFollower();
        nodes.get(index).close();
        return () -> {
            machines.set(index, factory.get());
            nodes.set(index, start(index));
            nodes.get(index).awaitReady(READY_TIMEOUT);
        };
    }

    private int indexOfFollower() {
        return (indexOfLeader() + 1) % NODES;
    }

    private int indexOfLeader() {
        return IntStream.range(0, NODES)
                .filter(index -> nodes.get(index).isLeader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the cluster has no leader"));
    }

    @Override
    public void close() {
        nodes.forEach(PaxosNode::close);
    }
}
