// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;

import io.paxos.internal.facade.RunningServers;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import io.paxos.testing.TestHostClusterBuilder;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A counter for each group of a {@link TestHostCluster}. Close it before the cluster, to end a hanging call. */
public final class GroupCounters implements AutoCloseable {
    public static byte[] incrementCommand() {
        return new byte[] {0};
    }

    public static byte[] throwCommand() {
        return new byte[] {1};
    }

    public static byte[] hangCommand() {
        return new byte[] {2};
    }

    public static byte[] exhaustCommand() {
        return new byte[] {3};
    }

    /** Counts the increments. Other commands make it throw or hang. */
    public final class Counter implements StateMachine {
        public long value;

        @Override
        public byte[] apply(Entry entry) {
            if (Arrays.equals(entry.command(), throwCommand())) {
                throw new IllegalStateException("planted");
            }
            if (Arrays.equals(entry.command(), exhaustCommand())) {
                throw new OutOfMemoryError("planted");
            }
            if (Arrays.equals(entry.command(), hangCommand())) {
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

    public final CompletableFuture<Void> release = new CompletableFuture<>();

    public static List<NodeId> nodes(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    /** Returns the builder of a cluster with short timeouts. */
    public TestHostClusterBuilder<Counter> on(Path root, int hosts, int groups) {
        return TestHostCluster.builder(group -> new Counter())
                .hosts(hosts)
                .groups(groups)
                .directory(root)
                .configure(host -> host.eachReplica(replica -> replica.heartbeat(Duration.ofMillis(20))
                        .electionTimeout(Duration.ofMillis(150), Duration.ofMillis(250))
                        .diskResignAfter(Duration.ofSeconds(5))));
    }

    /** Increments the counter exactly once, and returns its value. */
    public static long increment(TestHostCluster<?> hosts, int group) {
        while (true) {
            try {
                return ByteBuffer.wrap(hosts.replica(group).node().submitAndWait(incrementCommand(), TIMEOUT))
                        .getLong();
            } catch (PaxosException failed) {
                if (failed.mayHaveBeenApplied()) {
                    throw failed;
                }
            }
        }
    }

    public static List<String> replicaDirectories(TestHostCluster<?> hosts, int host) {
        String[] names = hosts.directory(host).resolve("groups").toFile().list();
        return names == null
                ? List.of()
                : Arrays.stream(names)
                        .filter(name -> !name.startsWith(".") && !name.equals("hostlog"))
                        .sorted()
                        .toList();
    }

    public static Path replicaDirectory(TestHostCluster<?> hosts, int host, int group) {
        return RunningServers.of(hosts.host(host).group(group).orElseThrow().node())
                .configuration()
                .directory();
    }

    @Override
    public void close() {
        release.complete(null);
    }
}
