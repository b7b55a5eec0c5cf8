// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.HostBuilder;
import io.paxos.PaxosHost;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.Fixtures;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Hosts in this process, which reach each other and their clients over sockets. */
final class SocketHosts implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final String LOOPBACK = "127.0.0.1";

    /** A command with this amount blocks its group until {@link #release}. */
    static final long HANG = -1;

    /** A result or answer is the sum plus the group's number times this value. */
    private static final long GROUP_UNIT = 1_000_000_000L;

    /** The client sessions that each group has applied commands of. */
    final Map<Integer, Set<SessionId>> sessions = new ConcurrentHashMap<>();

    /** Ends a {@link #HANG}. */
    final CompletableFuture<Void> release = new CompletableFuture<>();

    private final Map<Integer, PaxosHost<Sum>> hosts = new ConcurrentHashMap<>();
    private final Map<Integer, NettyClientEndpoint> endpoints = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> memberPorts = new ConcurrentHashMap<>();
    private final List<PaxosClient> clients = new ArrayList<>();
    private final Path root;
    private final int firstHosts;
    private final int groups;
    private final int replicas;
    private int clientPort;
    private Consumer<NettyClientEndpointBuilder> endpointSettings = builder -> {};

    final class Sum implements StateMachine {
        private final int group;
        private long sum;

        Sum(int group) {
            this.group = group;
        }

        @Override
        public byte[] apply(Entry entry) {
            long amount = numberOf(entry.command());
            if (amount == HANG) {
                release.join();
            }
            sessions.computeIfAbsent(group, number -> ConcurrentHashMap.newKeySet())
                    .add(entry.session());
            sum += amount;
            return query(entry.command());
        }

        @Override
        public byte[] query(byte[] query) {
            return bytesOf(answer(group, sum));
        }

        @Override
        public Snapshot snapshot() {
            long captured = sum;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            sum = in.readLong();
        }
    }

    SocketHosts(Path root, int firstHosts, int groups, int replicas) {
        this.root = root;
        this.firstHosts = firstHosts;
        this.groups = groups;
        this.replicas = replicas;
    }

    static long answer(int group, long sum) {
        return group * GROUP_UNIT + sum;
    }

    static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long numberOf(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** Adds 1, and returns the result. */
    static long increment(PaxosClient group) {
        return numberOf(group.submitAndWait(bytesOf(1), TIMEOUT));
    }

    static List<NodeId> nodes(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    /** Sets the port of the only host's endpoint. */
    SocketHosts clientPort(int port) {
        clientPort = port;
        return this;
    }

    SocketHosts start() throws IOException {
        return start(builder -> {});
    }

    SocketHosts start(Consumer<NettyClientEndpointBuilder> settings) throws IOException {
        endpointSettings = settings;
        for (int number = 1; number <= firstHosts; number++) {
            startHost(number);
        }
        hosts.values().forEach(host -> host.awaitReady(TIMEOUT));
        return this;
    }

    private int memberPort(int number) {
        return memberPorts.computeIfAbsent(number, each -> Ports.free());
    }

    /** Starts or restarts a host. Its endpoint gets a new port, which clients must learn from the routes. */
    void startHost(int number) throws IOException {
        NettyTransportBuilder transport = NettyTransport.builder()
                .bind(LOOPBACK, memberPort(number))
                .reconnectMillis(10, 100)
                .peer(new NodeId(number), LOOPBACK, memberPort(number));
        for (int peer = 1; peer <= firstHosts; peer++) {
            if (peer != number) {
                transport.peer(new NodeId(peer), LOOPBACK, memberPort(peer));
            }
        }
        HostBuilder<Sum> builder = PaxosHost.builder(Sum::new)
                .cluster("test")
                .node(new NodeId(number))
                .hosts(nodes(IntStream.rangeClosed(1, firstHosts).toArray()))
                .groups(groups)
                .replicas(replicas)
                .directory(root.resolve("n" + number))
                .formatIfEmpty(true)
                .join(number > firstHosts)
                .leaderWait(Duration.ofMillis(300))
                .transport(transport.build())
                .eachReplica(replica -> replica.heartbeat(Duration.ofMillis(20))
                        .electionTimeout(Duration.ofMillis(200), Duration.ofMillis(300))
                        .diskResignAfter(Duration.ofSeconds(5)));
        hosts.put(number, builder.start());
        startEndpoint(number);
    }

    private void startEndpoint(int number) throws IOException {
        NettyClientEndpointBuilder endpoint = NettyClientEndpoint.on(LOOPBACK, clientPort)
                .gateways(host(number).clients())
                .logReads(true);
        endpointSettings.accept(endpoint);
        endpoints.put(number, endpoint.start());
    }

    /** Starts a new host, and adds it through another one. */
    void add(int number, int through) throws IOException {
        startHost(number);
        host(through)
                .addHost(new NodeId(number), LOOPBACK + ":" + memberPort(number), "", TIMEOUT)
                .join();
    }

    void awaitSettled(int number) throws InterruptedException {
        assertTrue(
                host(number).awaitSettled(TIMEOUT),
                () -> host(number).layout().pendingWork().toString());
    }

    /** Moves a group, and waits until its old replicas have ended. */
    void move(int group, int... targets) throws InterruptedException {
        List<NodeId> voters = nodes(targets);
        host(targets[0]).moveGroup(group, voters, TIMEOUT).join();
        awaitSettled(targets[0]);
        Fixtures.until("the old replicas have ended", () -> hosts.values().stream()
                .allMatch(host ->
                        voters.contains(host.node()) == host.group(group).isPresent()));
    }

    PaxosHost<Sum> host(int number) {
        return hosts.get(number);
    }

    Path replicaDirectory(int number, int group) throws IOException {
        try (Stream<Path> all = Files.list(root.resolve("n" + number).resolve("groups"))) {
            return all.filter(path -> path.getFileName().toString().matches(group + "-[0-9]+"))
                    .findAny()
                    .orElseThrow();
        }
    }

    NettyClientEndpoint endpoint(int number) {
        return endpoints.get(number);
    }

    void stop(int number) {
        endpoints.remove(number).close();
        hosts.remove(number).close();
    }

    /** Returns a client that is configured with only this host. */
    PaxosClient connect(int number) {
        return connect(number, builder -> {});
    }

    PaxosClient connect(int number, Consumer<PaxosClientBuilder> settings) {
        PaxosClientBuilder builder = PaxosClient.builder()
                .address(LOOPBACK, endpoint(number).localAddress().getPort())
                .timeout(TIMEOUT);
        settings.accept(builder);
        PaxosClient client = builder.connect();
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        release.complete(null);
        clients.forEach(client -> client.close(Duration.ZERO));
        endpoints.values().forEach(NettyClientEndpoint::close);
        hosts.values().parallelStream().forEach(PaxosHost::close);
    }
}
