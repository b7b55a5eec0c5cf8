// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.HostBuilder;
import io.paxos.KeyedStateMachine;
import io.paxos.NodeBuilder;
import io.paxos.PaxosHost;
import io.paxos.Snapshot;
import io.paxos.TransactionalStateMachine;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@link TestHostCluster} whose hosts reach each other and their clients over sockets. */
public final class SocketHosts implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);
    public static final String LOOPBACK = "127.0.0.1";

    /** A command with this amount blocks its group until {@link #release}. */
    public static final long HANG = -1;

    /** A result or answer is the sum plus the group's number times this value. */
    private static final long GROUP_UNIT = 1_000_000_000L;

    /** The client sessions that each group has applied commands of. */
    final Map<Integer, Set<SessionId>> sessions = new ConcurrentHashMap<>();

    /** Ends a {@link #HANG}. */
    final CompletableFuture<Void> release = new CompletableFuture<>();

    /** Each further write of a snapshot or a fork takes one of these futures, waits for it, and fails with it. */
    final Queue<CompletableFuture<Void>> snapshotGates = new ConcurrentLinkedQueue<>();

    final TestHostCluster<Sum> cluster;

    private final Map<Integer, NettyClientEndpoint> endpoints = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> memberPorts = new ConcurrentHashMap<>();
    private final List<PaxosClient> clients = new ArrayList<>();
    private final int firstHosts;
    private int clientPort;
    private boolean allowsTransactions;
    private Consumer<NettyClientEndpointBuilder> endpointSettings = builder -> {};

    /** A command from {@link #keyed} counts for its key instead. It emits the count, and returns it. */
    final class Sum implements KeyedStateMachine, TransactionalStateMachine {
        private final int group;
        private final Map<String, Long> counts = new TreeMap<>();
        private long sum;

        Sum(int group) {
            this.group = group;
        }

        @Override
        public byte[] apply(Entry entry) {
            if (!keysOf(entry.command()).isEmpty()) {
                byte[] count = bytesOf(counts.merge(keyOf(entry.command()), 1L, Long::sum));
                entry.emit(count);
                return count;
            }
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
            return bytesOf(keysOf(query).isEmpty() ? answer(group, sum) : counts.getOrDefault(keyOf(query), 0L));
        }

        @Override
        public List<byte[]> keys(byte[] command) {
            return keysOf(command);
        }

        @Override
        public boolean isTransactional() {
            return allowsTransactions;
        }

        @Override
        public Optional<String> check(List<byte[]> commands) {
            return Optional.empty();
        }

        @Override
        public void retain(HashSlotRange range) {
            counts.keySet().removeIf(key -> !range.contains(HashSlots.of(key)));
        }

        /** Without a digest, a comparison of the replicas would write a snapshot, and take a gate. */
        @Override
        public OptionalLong digest() {
            return OptionalLong.of(31 * sum + counts.hashCode());
        }

        @Override
        public Snapshot snapshot() {
            long captured = sum;
            Map<String, Long> capturedCounts = new TreeMap<>(counts);
            return out -> {
                Optional.ofNullable(snapshotGates.poll()).ifPresent(CompletableFuture::join);
                out.writeLong(captured);
                out.writeInt(capturedCounts.size());
                for (Map.Entry<String, Long> count : capturedCounts.entrySet()) {
                    out.writeUTF(count.getKey());
                    out.writeLong(count.getValue());
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            sum = in.readLong();
            counts.clear();
            for (int left = in.readInt(); left > 0; left--) {
                counts.put(in.readUTF(), in.readLong());
            }
        }
    }

    public SocketHosts(Path root, int firstHosts, int groups, int replicas) {
        this(root, firstHosts, groups, replicas, replica -> {});
    }

    SocketHosts(Path root, int firstHosts, int groups, int replicas, Consumer<NodeBuilder> settings) {
        this.firstHosts = firstHosts;
        this.cluster = TestHostCluster.builder(Sum::new)
                .hosts(firstHosts)
                .groups(groups)
                .directory(root)
                .configure(host -> host.replicas(replicas)
                        .eachReplica(replica -> settings.accept(replica.heartbeat(Duration.ofMillis(20))
                                .electionTimeout(Duration.ofMillis(200), Duration.ofMillis(300))
                                .diskResignAfter(Duration.ofSeconds(5))
                                // This turns early snapshots off, which would take the gates of forks.
                                .snapshotEveryBytes(16 << 20))))
                .build();
    }

    public static long answer(int group, long sum) {
        return group * GROUP_UNIT + sum;
    }

    public static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    public static long numberOf(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** Returns a command or a query for the key. */
    static byte[] keyed(String key) {
        return ("the key " + key).getBytes(StandardCharsets.US_ASCII);
    }

    static String keyOf(byte[] command) {
        return new String(command, Long.BYTES, command.length - Long.BYTES, StandardCharsets.US_ASCII);
    }

    static List<byte[]> keysOf(byte[] command) {
        return command.length > Long.BYTES
                ? List.of(Arrays.copyOfRange(command, Long.BYTES, command.length))
                : List.of();
    }

    /** Returns a key whose hash slot lies in the range. */
    static String keyIn(int firstHashSlot, int count) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(key -> new HashSlotRange(firstHashSlot, count).contains(HashSlots.of(key)))
                .findFirst()
                .orElseThrow();
    }

    /** Adds 1, and returns the result. */
    public static long increment(PaxosClient group) {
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

    /** Call it before the start. */
    SocketHosts allowTransactions() {
        allowsTransactions = true;
        return this;
    }

    SocketHosts start() throws IOException {
        return start(builder -> {});
    }

    public SocketHosts start(Consumer<NettyClientEndpointBuilder> settings) throws IOException {
        endpointSettings = settings;
        for (int number = 1; number <= firstHosts; number++) {
            startHost(number);
        }
        cluster.startAll();
        return this;
    }

    private int memberPort(int number) {
        return memberPorts.computeIfAbsent(number, each -> Ports.free());
    }

    /** Starts or restarts a host. Its endpoint gets a new port, which clients must learn from the routes. */
    void startHost(int number) throws IOException {
        startHost(number, builder -> {});
    }

    void startHost(int number, Consumer<HostBuilder<Sum>> settings) throws IOException {
        NettyTransportBuilder transport = NettyTransport.builder()
                .bind(LOOPBACK, memberPort(number))
                .reconnect(Duration.ofMillis(10), Duration.ofMillis(100))
                .peer(new NodeId(number), LOOPBACK, memberPort(number));
        for (int peer = 1; peer <= firstHosts; peer++) {
            if (peer != number) {
                transport.peer(new NodeId(peer), LOOPBACK, memberPort(peer));
            }
        }
        cluster.start(
                number,
                host -> settings.accept(
                        host.hosts(nodes(IntStream.rangeClosed(1, firstHosts).toArray()))
                                .transport(transport.build())));
        startEndpoint(number);
    }

    /** Starts the endpoint of a running host. The previous one must be closed. */
    void startEndpoint(int number) throws IOException {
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

    public PaxosHost<Sum> host(int number) {
        return cluster.host(number);
    }

    Path replicaDirectory(int number, int group) throws IOException {
        try (Stream<Path> all = Files.list(cluster.directory(number).resolve("groups"))) {
            return all.filter(path -> path.getFileName().toString().matches(group + "-[0-9]+"))
                    .findAny()
                    .orElseThrow();
        }
    }

    public NettyClientEndpoint endpoint(int number) {
        return endpoints.get(number);
    }

    void stop(int number) {
        endpoints.remove(number).close();
        cluster.stop(host(number));
    }

    /** Returns a client that is configured with only this host. */
    public PaxosClient connect(int number) {
        return connect(number, builder -> {});
    }

    public PaxosClient connect(int number, Consumer<PaxosClientBuilder> settings) {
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
        cluster.close();
    }
}
