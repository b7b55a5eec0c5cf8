// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static io.paxos.examples.groupbench.MeasuredSystem.TIMEOUT;
import static java.lang.Integer.parseInt;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import io.paxos.examples.groupbench.MeasuredSystem.MeasuredClient;
import io.paxos.examples.groupbench.MeasuredSystem.MeasuredServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The main loop of a server or client process. It answers each line of its input, and ends with its input. */
final class WorkerCommands {
    static final String ANSWER = "answer ";

    private final MeasuredSystem system;
    private ClusterShape shape;
    private MeasuredServer server;
    private MeasuredClient client;
    private GroupWriter writer;

    WorkerCommands(MeasuredSystem system) {
        this.system = system;
    }

    void serve() {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println(ANSWER + answer(line.split("\t", -1)));
            }
        } catch (Exception | Error failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private Object answer(String[] words) throws IOException, InterruptedException {
        return switch (words[0]) {
            case "spread" -> server.spreadLeaders();
            case "connect-if-leading" -> {
                client = server.clientIfLeading().orElse(null);
                yield client != null;
            }
            case "awake" -> server.awakeGroups();
            case "running" -> server.runningGroups();
            case "counters" -> counters();
            case "digests" -> readDigests();
            case "heap" -> measureHeapBytes();
            case "interval" -> writer.takeInterval();
            case "acknowledged" -> writer.acknowledged();
            default -> {
                run(words);
                yield "ok";
            }
        };
    }

    private void run(String[] words) throws IOException, InterruptedException {
        switch (words[0]) {
            case "shape" -> {
                shape = new ClusterShape(parseInt(words[1]), parseInt(words[2]), parseInt(words[3]));
                writer = new GroupWriter(shape.groups());
            }
            case "start" -> server = system.start(shape, parseInt(words[1]), Path.of(words[2]));
            case "ready" -> server.awaitReady();
            case "observe" -> server.observe();
            case "stop" -> server.stop();
            case "connect" -> client = system.connect(shape);
            case "write-to-each" -> writer.writeToEachGroup(client);
            case "write-to" -> writer.writeToGroup(client, parseInt(words[1]));
            case "start-load" -> writer.startLoad(client, parseInt(words[1]));
            case "stop-load" -> writer.stopLoad(parseInt(words[1]));
            case "disconnect" -> client.close();
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
    }

    private Measures counters() {
        Measures totals = new Measures();
        server.counters().forEach(totals::add);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        return totals.add("jit_ms", ManagementFactory.getCompilationMXBean().getTotalCompilationTime())
                .add(
                        "allocated",
                        LongStream.of(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                                .sum());
    }

    private static long measureHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private String readDigests() throws InterruptedException {
        long startNanos = System.nanoTime();
        List<CompletableFuture<String>> reads =
                IntStream.rangeClosed(1, shape.groups()).mapToObj(server::read).toList();
        StringJoiner digests = new StringJoiner(" ");
        for (int group = 1; group <= shape.groups(); group++) {
            CompletableFuture<String> read = reads.get(group - 1);
            while (hasFailed(read) && System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
                Thread.sleep(20);
                read = server.read(group);
            }
            digests.add(read.join());
        }
        return digests.toString();
    }

    private static boolean hasFailed(CompletableFuture<String> read) {
        return read.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .handle((digest, failure) -> failure != null)
                .join();
    }
}
