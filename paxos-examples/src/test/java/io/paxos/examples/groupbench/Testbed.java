// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static io.paxos.examples.groupbench.MeasuredSystem.SERVERS;

import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The servers and the client of one system. They run one cluster after another, so that their JVMs stay warm. Between
 * clusters they are suspended, because their timers would take processor time from the other system.
 */
final class Testbed {
    private static final Duration SPREAD_WAIT = Duration.ofSeconds(20);

    private final Path home;
    private final List<String> command;
    private final IntFunction<ClusterShape> shapeByGroups;
    private final List<WorkerProcess> servers = new ArrayList<>();
    private final WorkerProcess remoteClient;
    /** The process that makes the load. */
    private WorkerProcess client;

    private ClusterShape shape;

    Testbed(Path home, List<String> command, IntFunction<ClusterShape> shapeByGroups) throws IOException {
        this.home = Files.createDirectory(home);
        this.command = command;
        this.shapeByGroups = shapeByGroups;
        for (int server = 1; server <= SERVERS; server++) {
            servers.add(WorkerProcess.start(command, home.resolve("n" + server + ".log")));
        }
        remoteClient = WorkerProcess.start(command, home.resolve("client.log"));
        client = remoteClient;
    }

    String name() {
        return home.getFileName().toString();
    }

    WorkerProcess client() {
        return client;
    }

    WorkerProcess server(int server) {
        return servers.get(server - 1);
    }

    List<WorkerProcess> servers() {
        return List.copyOf(servers);
    }

    Path directoryOf(int server) {
        return home.resolve("n" + server);
    }

    /** Founds the groups, waits until their leaders are spread, and writes once to each. */
    void found(int groups) throws IOException, InterruptedException {
        startServers(groups);
        awaitSpread();
        writeToEach();
    }

    /** Connects the client, and writes once to each group. */
    void writeToEach() throws IOException {
        sendShape(client);
        client.ask("connect");
        client.ask("write-to-each");
    }

    /** Founds one log, and lets its leader make the load. */
    void foundLog() throws IOException, InterruptedException {
        startServers(1);
        int leader = askServers("connect-if-leading").indexOf("true");
        if (leader < 0) {
            throw new IllegalStateException(name() + " is ready, but has no leader");
        }
        client = servers.get(leader);
    }

    /** Starts the servers on empty directories, and waits until they are ready. */
    void startServers(int groups) throws IOException, InterruptedException {
        signalAll("CONT");
        shape = shapeByGroups.apply(groups);
        for (int server = 1; server <= SERVERS; server++) {
            sendStart(server);
        }
        receiveAll();
        askServers("ready");
    }

    /** Replaces a killed server, and waits until it is ready. */
    void restart(int server) throws IOException {
        servers.set(server - 1, WorkerProcess.start(command, server(server).log()));
        sendStart(server);
        server(server).receive();
        server(server).ask("ready");
    }

    List<String> askServers(String request) throws IOException {
        for (WorkerProcess server : servers) {
            server.send(request);
        }
        return receiveAll();
    }

    /** Returns the totals of the servers, the client and the machine. */
    Measures counters() throws IOException {
        Measures totals = Measures.parse(String.join(" ", askServers("counters")));
        for (WorkerProcess server : servers) {
            LinuxUsage.addProcessTime(totals, "host", server);
        }
        LinuxUsage.addProcessTime(totals, "client", remoteClient);
        LinuxUsage.addMachineTime(totals);
        return totals.add("seconds", System.nanoTime() / 1e9);
    }

    /** Waits, and returns the growth of the counters. */
    Measures measure(Duration span) throws IOException, InterruptedException {
        Measures before = counters();
        Thread.sleep(span.toMillis());
        return counters().minus(before);
    }

    /** Fails unless every replica has applied exactly the acknowledged commands, in the same order. */
    void verifyAndRemove() throws IOException, InterruptedException {
        String[] acknowledged = client.ask("acknowledged").split(" ", -1);
        List<String[]> digests =
                askServers("digests").stream().map(line -> line.split(" ", -1)).toList();
        for (int i = 0; i < shape.groups(); i++) {
            String first = digests.get(0)[i];
            for (String[] other : digests) {
                if (!first.startsWith(acknowledged[i]) || !other[i].equals(first)) {
                    throw new IllegalStateException("group %d in %s has %s and %s, but %s was acknowledged"
                            .formatted(i + 1, home, first, other[i], acknowledged[i]));
                }
            }
        }
        client.ask("disconnect");
        askServers("stop");
        signalAll("STOP");
        for (int server = 1; server <= SERVERS; server++) {
            try (Stream<Path> entries = Files.walk(directoryOf(server))) {
                for (Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(entry);
                }
            }
        }
    }

    /** Waits until the work of earlier requests has ended. */
    void awaitSleep() throws IOException, InterruptedException {
        awaitNone("awake");
    }

    void awaitDormancy() throws IOException, InterruptedException {
        awaitNone("running");
    }

    private void awaitNone(String state) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!askServers(state).stream().allMatch("0"::equals)) {
            if (System.nanoTime() - startNanos > MeasuredSystem.TIMEOUT.toNanos()) {
                throw new IllegalStateException(name() + " keeps replicas " + state + ": " + askServers(state));
            }
            Thread.sleep(500);
        }
    }

    private void awaitSpread() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!askServers("spread").stream().allMatch("0"::equals)) {
            if (System.nanoTime() - startNanos > SPREAD_WAIT.toNanos()) {
                System.out.println(name() + ": " + server(1).ask("spread") + " groups lack their planned leader");
                return;
            }
            Thread.sleep(100);
        }
    }

    private void signalAll(String name) throws IOException, InterruptedException {
        remoteClient.signal(name);
        for (WorkerProcess server : servers) {
            server.signal(name);
        }
    }

    private void sendShape(WorkerProcess worker) throws IOException {
        worker.ask("shape", shape.groups(), shape.basePort(), shape.heartbeatMillis());
    }

    private void sendStart(int server) throws IOException {
        sendShape(server(server));
        server(server).send("start", server, directoryOf(server));
    }

    private List<String> receiveAll() throws IOException {
        List<String> answers = new ArrayList<>();
        for (WorkerProcess server : servers) {
            answers.add(server.receive());
        }
        return answers;
    }
}
