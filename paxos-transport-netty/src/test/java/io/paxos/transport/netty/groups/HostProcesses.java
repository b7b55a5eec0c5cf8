// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Starts and controls {@link HostProcess}es on loopback. */
final class HostProcesses implements AutoCloseable {
    /** Below the ports that the system gives to outgoing connections. */
    private static final int PORT_MIN = 12_000;

    private static final int PORT_BLOCKS = 150;

    record Settings(int firstHosts, int groups, int heartbeatMillis, int applyMillis, List<String> jvmOptions) {}

    private record Running(Process process, BufferedReader answers) {}

    private final Path directory;
    private final Settings settings;
    private final int firstPort;
    private final Map<Integer, Running> running = new TreeMap<>();

    HostProcesses(Path directory, Settings settings) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.settings = settings;
        this.firstPort = freePorts();
    }

    private static int freePorts() throws IOException {
        int blockSize = 2 * HostProcess.HOSTS_MAX + 1;
        for (int block = 0; block < PORT_BLOCKS; block++) {
            int first = PORT_MIN + (int) ((ProcessHandle.current().pid() + block) % PORT_BLOCKS) * blockSize;
            if (IntStream.range(first, first + blockSize).allMatch(HostProcesses::isFree)) {
                return first;
            }
        }
        throw new IOException("no free ports from " + PORT_MIN);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    void startAll() throws IOException {
        for (int host = 1; host <= settings.firstHosts; host++) {
            start(host);
        }
        for (int host = 1; host <= settings.firstHosts; host++) {
            run(host, "ready");
        }
    }

    void start(int host) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(settings.jvmOptions);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), HostProcess.class.getName()));
        command.add(directory.resolve("n" + host).toString());
        IntStream.of(
                        host,
                        firstPort,
                        settings.firstHosts,
                        settings.groups,
                        settings.heartbeatMillis,
                        settings.applyMillis)
                .forEach(number -> command.add(String.valueOf(number)));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("n" + host + ".log").toFile()))
                .start();
        running.put(host, new Running(process, process.inputReader(UTF_8)));
    }

    String ask(int host, String command) throws IOException {
        Running target = running.get(host);
        target.process.getOutputStream().write((command + "\n").getBytes(UTF_8));
        target.process.getOutputStream().flush();
        for (String line = target.answers.readLine(); line != null; line = target.answers.readLine()) {
            if (line.startsWith(HostProcess.ANSWER)) {
                return line.substring(HostProcess.ANSWER.length());
            }
        }
        throw new IOException("n" + host + " has ended; see its log in " + directory);
    }

    void run(int host, String command) throws IOException {
        String answer = ask(host, command);
        if (!answer.equals("ok")) {
            throw new IOException(command + " on n" + host + ": " + answer);
        }
    }

    /** Waits until all moves have ended, and each group has its intended leader. */
    void awaitSpread(int host) throws IOException, InterruptedException {
        run(host, "settle");
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!Boolean.parseBoolean(ask(host, "spread"))) {
            if (System.nanoTime() > deadlineNanos) {
                throw new IOException("the leaders have not spread");
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    List<Integer> hosts() {
        return List.copyOf(running.keySet());
    }

    /** Waits for the period, and returns the mean number of cores that the given hosts have used together. */
    double measureBusyCores(List<Integer> hosts, Duration period) throws InterruptedException {
        Duration before = processorTimeOf(hosts);
        long startNanos = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(period.toNanos());
        return (double) processorTimeOf(hosts).minus(before).toNanos() / (System.nanoTime() - startNanos);
    }

    private Duration processorTimeOf(List<Integer> hosts) {
        return hosts.stream()
                .map(host -> running.get(host).process.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    void kill(int host) {
        running.remove(host).process.destroyForcibly().onExit().join();
    }

    /** Returns a client that knows only the first hosts. */
    PaxosClient connect() {
        PaxosClientBuilder builder = PaxosClient.builder().timeout(Duration.ofMinutes(1));
        for (int host = 1; host <= settings.firstHosts; host++) {
            builder.address("127.0.0.1", HostProcess.clientPort(firstPort, host));
        }
        return builder.connect();
    }

    @Override
    public void close() {
        hosts().forEach(this::kill);
    }
}
