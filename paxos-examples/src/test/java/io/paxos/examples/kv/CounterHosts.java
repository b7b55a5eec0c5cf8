// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Starts and controls three {@link CounterHost}s on loopback. */
final class CounterHosts implements AutoCloseable {
    static final List<Integer> ALL = List.of(1, 2, 3);

    private final Path data;
    private final Path logs;
    private final int[] memberPorts = KvCluster.freePorts(ALL.size());
    private final int[] clientPorts = KvCluster.freePorts(ALL.size());
    private final Map<Integer, Process> running = new TreeMap<>();

    CounterHosts(Path data, Path logs) {
        this.data = data;
        this.logs = logs;
    }

    Path directoryOf(int host) {
        return data.resolve("n" + host);
    }

    /** Starts the hosts that do not run, and waits until all are ready. */
    void startStopped(String classPath, String... options) throws IOException {
        String peers = ALL.stream()
                .map(host -> "n" + host + "=127.0.0.1:" + memberPorts[host - 1])
                .collect(Collectors.joining(","));
        for (int host : ALL) {
            if (!running.containsKey(host)) {
                List<String> command = new ArrayList<>();
                command.add(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
                command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath));
                command.addAll(
                        List.of(CounterHost.class.getName(), directoryOf(host).toString()));
                command.addAll(List.of("n" + host, peers, String.valueOf(clientPorts[host - 1])));
                command.addAll(List.of(options));
                Redirect log =
                        Redirect.appendTo(logs.resolve("n" + host + ".log").toFile());
                running.put(host, new ProcessBuilder(command).redirectError(log).start());
            }
        }
        ALL.forEach(host -> assertEquals(0, ask(host, "failed"), "failed replicas on n" + host));
    }

    long ask(int host, String request) {
        Process process = running.get(host);
        try {
            process.outputWriter(UTF_8).append(request + "\n").flush();
            String answer = process.inputReader(UTF_8).readLine();
            assertNotNull(answer, () -> "n" + host + " has ended; see its log in " + logs);
            return Long.parseLong(answer);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    List<Long> askAll(String request) {
        return ALL.stream().map(host -> ask(host, request)).toList();
    }

    PaxosClient connect() {
        PaxosClientBuilder builder = PaxosClient.builder().timeout(CounterHost.TIMEOUT);
        ALL.forEach(host -> builder.address("127.0.0.1", clientPorts[host - 1]));
        return builder.connect();
    }

    void stop(int host) throws IOException, InterruptedException {
        Process process = running.get(host);
        process.outputWriter(UTF_8).close();
        assertEquals(0, process.waitFor());
        running.remove(host);
    }

    void kill(int host) {
        running.remove(host).destroyForcibly().onExit().join();
    }

    void killAll() {
        running.values().forEach(Process::destroyForcibly);
        List.copyOf(running.keySet()).forEach(this::kill);
    }

    @Override
    public void close() {
        killAll();
    }
}
