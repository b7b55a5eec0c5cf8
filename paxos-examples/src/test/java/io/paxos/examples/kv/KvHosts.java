// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.PaxosHost;
import io.paxos.examples.cli.ParsedOptions;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.cluster.HostBackend;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Servers with groups on loopback ports, in this JVM or as processes. Hosts are numbered from 1. */
public final class KvHosts implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int HOSTS_MAX = 6;

    private final Path home;
    private final int firstHosts;
    private final List<String> options;
    private final int[] ports = KvCluster.freePorts(3 * HOSTS_MAX);
    private final Map<Integer, KvServer> embedded = new ConcurrentHashMap<>();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();

    /** @param options for every host, including {@code --groups} */
    public KvHosts(Path home, int firstHosts, String... options) {
        this.home = home;
        this.firstHosts = firstHosts;
        this.options = List.of(options);
    }

    /** Returns a hash tag, in braces, whose keys belong to the group. */
    static String tagOf(ClusterLayout layout, int group) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "{t" + i + "}")
                .filter(tag ->
                        layout.groupOfHashSlot(HashSlots.of(tag)).orElseThrow().number() == group)
                .findFirst()
                .orElseThrow();
    }

    public static List<NodeId> nodes(int... hosts) {
        return IntStream.of(hosts).mapToObj(NodeId::new).toList();
    }

    public int port(int host) {
        return ports[3 * host - 3];
    }

    String memberAddress(int host) {
        return "127.0.0.1:" + ports[3 * host - 2];
    }

    /** Returns a port that the test may give to the host. */
    int sparePort(int host) {
        return ports[3 * host - 1];
    }

    Path directory(int host) {
        return home.resolve("n" + host);
    }

    /** Returns the command line of a host, beginning with {@code server}. */
    List<String> arguments(int host, String... more) {
        String hosts = IntStream.rangeClosed(1, firstHosts)
                .mapToObj(each -> "n" + each + "=" + memberAddress(each))
                .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of(
                "server", "--id=n" + host, "--cluster=" + hosts, "--data=" + directory(host), "--port=" + port(host)));
        arguments.addAll(options);
        arguments.addAll(List.of(more));
        return arguments;
    }

    public void embed(int host, String... more) throws IOException, Main.OperatorException {
        String[] arguments = arguments(host, more).stream().skip(1).toArray(String[]::new);
        embedded.put(host, ParsedOptions.of(new ServerCommand(), arguments).start());
    }

    /** Starts all of the first hosts in this JVM, and waits until they can redirect to each other. */
    public void embedAll() throws IOException, Main.OperatorException {
        for (int host = 1; host <= firstHosts; host++) {
            embed(host);
        }
        awaitReady();
    }

    void spawn(int host, String... more) throws IOException {
        spawn(host, arguments(host, more));
    }

    /** Starts the host as a witness, which has no port for clients. */
    void spawnWitness(int host, String... more) throws IOException {
        List<String> arguments = arguments(host, more);
        arguments.set(0, "witness");
        arguments.remove("--port=" + port(host));
        spawn(host, arguments);
    }

    private void spawn(int host, List<String> arguments) throws IOException {
        launch(host, KvCluster.java(arguments));
    }

    Process process(int host) {
        return processes.get(host);
    }

    /** Starts the host with a complete command line. */
    void launch(int host, List<String> command) throws IOException {
        File log = home.resolve("n" + host + ".log").toFile();
        processes.put(
                host,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                        .start());
    }

    /** Waits until each host in this JVM is ready, and reaches all hosts and knows their Redis addresses. */
    public void awaitReady() {
        for (int number : embedded.keySet()) {
            PaxosHost<KvStateMachine> host = host(number);
            host.awaitReady(TIMEOUT);
            KvCluster.await(
                    "the addresses on n" + number,
                    () -> host.layout().hosts().stream()
                            .allMatch(each -> host.isReachable(each.node())
                                    && each.addresses().containsKey(ClusterRoutes.SERVICE)));
        }
    }

    /** Pins a group, and waits until each host in this JVM knows that the first of these hosts leads it. */
    public void move(int group, int... hosts) {
        host(Collections.min(embedded.keySet()))
                .moveGroup(group, nodes(hosts), TIMEOUT)
                .join();
        for (int number : embedded.keySet()) {
            KvCluster.await("the move of group " + group + " on n" + number, () -> {
                GroupLayout layout = host(number).layout().group(group).orElseThrow();
                return layout.target().equals(nodes(hosts))
                        && layout.state() == GroupLayout.State.RUNNING
                        && layout.leader().equals(Optional.of(new NodeId(hosts[0])));
            });
        }
    }

    public KvServer server(int host) {
        return embedded.get(host);
    }

    public PaxosHost<KvStateMachine> host(int number) {
        return ((HostBackend) server(number).backend()).host();
    }

    public String tagOf(int group) {
        return tagOf(host(Collections.min(embedded.keySet())).layout(), group);
    }

    public RespSocket connect(int host) {
        try {
            return new RespSocket(port(host));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends the commands on a connection of their own. */
    public String ask(int host, String... commands) {
        try (RespSocket client = connect(host)) {
            return client.ask(commands);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void stop(int host) {
        embedded.remove(host).close();
    }

    void kill(int host) {
        KvCluster.kill(processes.remove(host));
    }

    @Override
    public void close() {
        List.copyOf(processes.keySet()).forEach(this::kill);
        List<Thread> closing = embedded.values().stream()
                .map(server -> new Thread(server::close))
                .toList();
        closing.forEach(Thread::start);
        KvCluster.await("the end of the hosts", () -> closing.stream().noneMatch(Thread::isAlive));
        embedded.clear();
    }
}
