// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.examples.cli.ThisProgram;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of processes on this machine, with new directories. Not thread-safe. */
final class Cluster implements AutoCloseable {

    private static final long READY_TIMEOUT_SECONDS = 60;
    private static final long CONVERGENCE_TIMEOUT_SECONDS = 30;
    private static final long POLL_MILLIS = 20;
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(15);

    /** The configuration of a cluster. Its limits fit the largest load of the plan. */
    record Settings(BenchOptions options, LoadPlan plan, boolean memberTls, Tuning tuning) {
        /** Creates the settings of a run that measures only one cluster. */
        Settings(BenchOptions options, LoadPlan plan) {
            this(options, plan, options.memberTls().get(0), options.tunings().get(0));
        }
    }

    private final Settings settings;
    private final Leftovers leftovers;
    private final Path home;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final int[] clientPorts;

    private Cluster(Settings settings, Leftovers leftovers) throws IOException {
        this.settings = settings;
        this.leftovers = leftovers;
        this.home = Files.createTempDirectory(leftovers.home, "cluster-");
        BenchOptions options = settings.options;
        int[] ports = FreePorts.find(2 * options.nodes());
        this.clientPorts = Arrays.copyOfRange(ports, options.nodes(), ports.length);
        String members = IntStream.range(0, options.nodes())
                .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + ports[i])
                .collect(Collectors.joining(","));
        Path secret = settings.memberTls ? Files.createTempFile(home, "cluster", ".secret") : null;
        if (secret != null) {
            Files.writeString(secret, ClusterSecret.generate());
        }
        for (int i = 0; i < options.nodes(); i++) {
            String id = "n" + (i + 1);
            List<String> command = ThisProgram.command(options.jvmOptions());
            command.addAll(List.of("bench", "node", "--id", id, "--cluster", members));
            command.addAll(List.of("--data", home.resolve(id).toString(), "--port", "" + clientPorts[i]));
            command.addAll(List.of("--snapshot-every", "" + options.snapshotEveryBytes()));
            command.addAll(List.of("--in-flight", "" + settings.plan.inFlightMax()));
            command.addAll(List.of("--in-flight-bytes", "" + settings.plan.inFlightBytesMax()));
            command.addAll(List.of("--tuning", settings.tuning.name()));
            command.addAll(options.protocol().arguments());
            if (secret != null) {
                command.addAll(List.of("--cluster-secret-file", secret.toString()));
            }
            nodes.add(new NodeProcess(id, command, home.resolve(id + ".log")));
        }
    }

    /** Starts all nodes, and waits until one leads and all are ready. */
    static Cluster start(Settings settings, Leftovers leftovers) throws IOException, InterruptedException {
        Cluster cluster = new Cluster(settings, leftovers);
        try {
            for (NodeProcess node : cluster.nodes) {
                leftovers.add(node);
                node.start();
            }
            cluster.awaitLeader();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Waits until one node leads and all are ready. Returns the leader's index. */
    int awaitLeader() throws IOException, InterruptedException {
        long seconds = READY_TIMEOUT_SECONDS
                + 2 * settings.options.protocol().electionTimeoutMax().toSeconds();
        for (long pollsLeft = TimeUnit.SECONDS.toMillis(seconds) / POLL_MILLIS; pollsLeft > 0; pollsLeft--) {
            int leader = -1;
            int ready = 0;
            for (int i = 0; i < nodes.size(); i++) {
                NodeProcess.Status status = nodes.get(i).status();
                leader = status.leading() ? i : leader;
                ready += status.ready() ? 1 : 0;
            }
            if (leader >= 0 && ready == nodes.size()) {
                return leader;
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new IOException("the nodes have no leader after " + seconds + " s");
    }

    /** Returns the index of a follower, or of the only node. */
    int awaitFollower() throws IOException, InterruptedException {
        return (awaitLeader() + 1) % nodes.size();
    }

    /** Returns the total JIT compilation time of all nodes. */
    long compilationMillis() throws IOException, InterruptedException {
        long sum = 0;
        for (NodeProcess node : nodes) {
            sum += node.compilationMillis();
        }
        return sum;
    }

    NodeProcess node(int index) {
        return nodes.get(index);
    }

    int size() {
        return nodes.size();
    }

    /** Connects a client to all nodes. Its in-flight limits are high enough for every load. */
    PaxosClient connect() {
        var builder = PaxosClient.builder()
                .cluster(BenchNode.CLUSTER)
                .timeout(CLIENT_TIMEOUT)
                .inFlightCommandsMax(Math.max(4_096, settings.plan.inFlightMax()))
                .inFlightReadsMax(Math.max(4_096, settings.plan.inFlightMax()))
                .inFlightBytesMax(Math.max(16 << 20, settings.plan.inFlightBytesMax()));
        if (settings.tuning == Tuning.TUNED) {
            builder.completeInline();
        }
        for (int port : clientPorts) {
            builder.address("127.0.0.1", port);
        }
        return builder.connect();
    }

    /** Samples the resource usage of all processes and of the machine. */
    Costs.Sample sample() {
        List<ProcessUsage> nodeUsages =
                nodes.stream().map(node -> ProcessUsage.of(node.handle())).toList();
        return new Costs.Sample(
                System.nanoTime(), nodeUsages, ProcessUsage.of(ProcessHandle.current()), MachineUsage.of(home));
    }

    /** Returns the number of commands that the leader has applied. */
    long appliedCommands() throws IOException, InterruptedException {
        return nodes.get(awaitLeader()).status().appliedCommands();
    }

    /**
     * Waits until all nodes have applied the same commands, and returns a line that reports it.
     *
     * @throws IOException after a timeout, or if the nodes' digests differ
     */
    String awaitConvergence() throws IOException, InterruptedException {
        List<NodeProcess.Status> statuses = new ArrayList<>();
        for (long pollsLeft = 1_000 * CONVERGENCE_TIMEOUT_SECONDS / POLL_MILLIS; pollsLeft > 0; pollsLeft--) {
            statuses.clear();
            for (NodeProcess node : nodes) {
                statuses.add(node.status());
            }
            NodeProcess.Status first = statuses.get(0);
            if (statuses.stream().allMatch(each -> each.appliedCommands() == first.appliedCommands())) {
                boolean areEqual = statuses.stream().allMatch(each -> each.digest() == first.digest());
                checkIo(areEqual, "the nodes applied different commands: " + statuses);
                return "all nodes have applied the same " + first.appliedCommands() + " commands in the same order";
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new IOException("the nodes have not applied the same commands after " + CONVERGENCE_TIMEOUT_SECONDS
                + " s: " + statuses);
    }

    /** Kills the nodes and deletes their directories. */
    @Override
    public void close() throws IOException {
        leftovers.removeCluster(nodes, home);
    }
}
