// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Hosts in one process, whose groups each hold a counter. */
final class TestHosts implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final byte[] INCREMENT = {0};
    static final byte[] THROW = {1};
    static final byte[] HANG = {2};
    static final byte[] EXHAUST = {3};

    /** Counts the increments. Other commands make it throw or hang. */
    final class Counter implements StateMachine {
        long value;

        @Override
        public byte[] apply(Entry entry) {
            if (Arrays.equals(entry.command(), THROW)) {
                throw new IllegalStateException("planted");
            }
            if (Arrays.equals(entry.command(), EXHAUST)) {
                throw new OutOfMemoryError("planted");
            }
            if (Arrays.equals(entry.command(), HANG)) {
                release.join();
            }
            return ByteBuffer.allocate(Long.BYTES).putLong(++value).array();
        }

        @Override
        public boolean appliesQuickly() {
            return true;
        }

        @Override
        public Snapshot snapshot() {
            long captured = value;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            value = in.readLong();
        }
    }

    final InProcessNetwork network = new InProcessNetwork();
    final CompletableFuture<Void> release = new CompletableFuture<>();

    private final Map<Integer, PaxosHost<Counter>> running = new ConcurrentHashMap<>();
    private final Path root;
    private final int firstHosts;
    private final int groups;

    TestHosts(Path root, int firstHosts, int groups) {
        this.root = root;
        this.firstHosts = firstHosts;
        this.groups = groups;
    }

    static List<NodeId> nodes(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    Path directory(int host) {
        return root.resolve("n" + host);
    }

    HostBuilder<Counter> builder(int host) {
        return builder(host, group -> new Counter());
    }

    HostBuilder<Counter> builder(int host, IntFunction<Counter> stateMachines) {
        return PaxosHost.builder(stateMachines)
                .cluster("test")
                .node(new NodeId(host))
                .hosts(nodes(IntStream.rangeClosed(1, firstHosts).toArray()))
                .groups(groups)
                .directory(directory(host))
                .formatIfEmpty(true)
                .leaderWait(Duration.ofMillis(300))
                .transport(network.transport(new NodeId(host)))
                .eachReplica(replica -> replica.heartbeat(Duration.ofMillis(20))
                        .electionTimeout(Duration.ofMillis(150), Duration.ofMillis(250))
                        .diskResignAfter(Duration.ofSeconds(5)));
    }

    PaxosHost<Counter> start(HostBuilder<Counter> builder) {
        PaxosHost<Counter> host = builder.start();
        running.put(host.node().number(), host);
        return host;
    }

    TestHosts startAll() {
        IntStream.rangeClosed(1, firstHosts).forEach(host -> start(builder(host)));
        running.values().forEach(host -> host.awaitReady(TIMEOUT));
        return this;
    }

    PaxosHost<Counter> host(int number) {
        return running.get(number);
    }

    Collection<PaxosHost<Counter>> all() {
        return running.values();
    }

    void stop(int number) {
        running.remove(number).close();
    }

    /** Returns a replica that is ready, on any host. */
    HostedGroup<Counter> replicaOf(int group) {
        AtomicReference<HostedGroup<Counter>> found = new AtomicReference<>();
        eventually("a ready replica of group " + group, () -> {
            all().forEach(host -> host.group(group)
                    .filter(replica -> replica.node().status().isReady())
                    .ifPresent(found::set));
            return found.get() != null;
        });
        return found.get();
    }

    /** Increments the counter exactly once, and returns its value. */
    long increment(int group) {
        while (true) {
            try {
                return ByteBuffer.wrap(replicaOf(group).node().submitAndWait(INCREMENT, TIMEOUT))
                        .getLong();
            } catch (PaxosException failed) {
                if (failed.mayHaveBeenApplied()) {
                    throw failed;
                }
            }
        }
    }

    List<String> replicaDirectories(int host) {
        String[] names = directory(host).resolve("groups").toFile().list();
        return names == null
                ? List.of()
                : Arrays.stream(names)
                        .filter(name -> !name.startsWith("."))
                        .sorted()
                        .toList();
    }

    Path replicaDirectory(int host, int group) {
        return host(host).group(group).orElseThrow().node().configuration().directory();
    }

    void awaitSettled(int host) throws InterruptedException {
        assertTrue(
                host(host).awaitSettled(TIMEOUT),
                () -> host(host).layout().pendingWork() + ", " + host(host).health());
    }

    @Override
    public void close() {
        release.complete(null);
        all().parallelStream().forEach(PaxosHost::close);
    }
}
