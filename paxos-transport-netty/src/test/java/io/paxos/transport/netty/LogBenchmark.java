// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.model.Command;
import io.paxos.model.Position;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures readers of the log, with three nodes in this JVM, TCP between them, and commands of 256 bytes.
 *
 * <p>Usage: {@code paxos-examples/benchmark LogBenchmark NEW_DIR LOG_GIB}. The size is that of the log for the
 * measurement of the start.
 */
final class LogBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int COMMAND_BYTES = 256;
    private static final int ROUNDS = 7;

    private LogBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path home = Files.createDirectory(Path.of(arguments[0]));
        List<PaxosNode> read = start(home.resolve("read"), 3, 512L << 20);
        List<PaxosNode> unread = start(home.resolve("unread"), 3, 512L << 20);
        compareWrites(read, unread);
        unread.forEach(PaxosNode::close);
        for (PaxosNode node : read) {
            measureTail(node);
        }
        measureReading(read.get(0));
        read.forEach(PaxosNode::close);
        measureStart(home.resolve("start"), Long.parseLong(arguments[1]) << 30);
    }

    private static List<PaxosNode> start(Path directory, int voters, long retainedBytes) {
        List<String> names = IntStream.rangeClosed(1, voters)
                .mapToObj(number -> "n" + number)
                .toList();
        String peers =
                names.stream().map(name -> name + "=127.0.0.1:" + Ports.free()).collect(Collectors.joining(","));
        List<PaxosNode> nodes = names.stream()
                .map(name -> PaxosNode.builder()
                        .cluster("benchmark")
                        .node(name)
                        .voters(names.toArray(String[]::new))
                        .directory(directory.resolve(name))
                        .formatIfEmpty(true)
                        .transport(NettyTransport.builder().peers(peers).build())
                        .stateMachine(StateMachine.NONE)
                        .logRetainedBytes(retainedBytes)
                        .submitTimeout(TIMEOUT) // The oldest entry waits for the verification of the log.
                        .start())
                .toList();
        nodes.forEach(node -> node.awaitReady(TIMEOUT));
        return nodes;
    }

    private static void print(String name, String format, double[] values) {
        Arrays.sort(values);
        String figures = String.format(
                Locale.ROOT,
                format + " (" + format + " to " + format + ")",
                values[values.length / 2],
                values[0],
                values[values.length - 1]);
        System.out.println(name + ": " + figures);
    }

    /** Writes at the leader, with 256 commands in flight, and returns the commands per second. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback counts the outcome.
    private static double write(List<PaxosNode> nodes, Duration duration) {
        PaxosNode leader =
                nodes.stream().filter(PaxosNode::isLeader).findFirst().orElseThrow();
        Semaphore capacity = new Semaphore(256);
        LongAdder done = new LongAdder();
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < duration.toNanos()) {
            capacity.acquireUninterruptibly();
            leader.submit(new byte[COMMAND_BYTES]).whenComplete((result, failure) -> {
                done.add(failure == null ? 1 : 0);
                capacity.release();
            });
        }
        capacity.acquireUninterruptibly(256);
        return done.sum() * 1e9 / (System.nanoTime() - begun);
    }

    /** Follows the log from its end, until the returned action runs. */
    private static Runnable tail(PaxosNode node, Consumer<LogPage> consumer) {
        Position end = node.reader().end().join();
        Thread reader = new Thread(() -> {
            try {
                for (Position from = end; ; ) {
                    LogPage page = node.reader().readAndWait(from, TIMEOUT);
                    consumer.accept(page);
                    from = page.next();
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
        reader.start();
        return reader::interrupt;
    }

    private static void compareWrites(List<PaxosNode> read, List<PaxosNode> unread) {
        double[] ratios = new double[ROUNDS];
        for (int round = -5; round < ROUNDS; round++) {
            List<Runnable> readers = IntStream.range(0, 4)
                    .mapToObj(i -> tail(read.get(i % read.size()), page -> {}))
                    .toList();
            double withReaders = write(read, Duration.ofSeconds(2));
            readers.forEach(Runnable::run);
            ratios[Math.max(0, round)] = withReaders / write(unread, Duration.ofSeconds(2));
        }
        print("writes with four readers at the end, as a share of writes without", "%.2f", ratios);
    }

    private static void measureTail(PaxosNode node) throws InterruptedException {
        BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
        Runnable stop = tail(node, page -> page.entries().forEach(entry -> arrivals.add(System.nanoTime())));
        double[] millis = new double[1_000];
        for (int i = 0; i < millis.length; i++) {
            long resultNanos = node.submit(new byte[COMMAND_BYTES])
                    .thenApply(result -> System.nanoTime())
                    .join();
            millis[i] = Math.max(0, arrivals.take() - resultNanos) / 1e6;
            Thread.sleep(2); // The node becomes idle.
        }
        stop.run();
        Arrays.sort(millis);
        System.out.printf(
                Locale.ROOT,
                "from a result to its entry at a %s: p50 %.2f ms, p99 %.2f ms%n",
                node.isLeader() ? "leader" : "follower",
                millis[499],
                millis[989]);
    }

    private static void measureReading(PaxosNode node) throws IOException, InterruptedException {
        try (var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(node.clients())
                        .logReads(true)
                        .start();
                PaxosClient client = PaxosClient.builder()
                        .address("127.0.0.1", endpoint.localAddress().getPort())
                        .connect()) {
            double[] local = new double[ROUNDS];
            double[] remote = new double[ROUNDS];
            for (int round = -2; round < ROUNDS; round++) {
                local[Math.max(0, round)] = readAll(node.reader()) / 1e6;
                remote[Math.max(0, round)] = readAll(client.reader()) / 1e6;
            }
            print("million entries per second, in the node's process", "%.2f", local);
            print("million entries per second, through PaxosClient", "%.2f", remote);
        }
    }

    private static double readAll(LogReader reader) throws InterruptedException {
        Position from = reader.first().join();
        Position end = reader.end().join();
        long entries = 0;
        long begun = System.nanoTime();
        while (from.compareTo(end) < 0) {
            LogPage page = reader.readAndWait(from, Duration.ZERO);
            entries += page.entries().size();
            from = page.next();
        }
        return entries * 1e9 / (System.nanoTime() - begun);
    }

    private static void measureStart(Path directory, long bytes) throws InterruptedException {
        List<byte[]> commands = Collections.nCopies(2_048, new byte[COMMAND_BYTES]);
        try (PaxosNode node = start(directory, 1, bytes).get(0)) {
            for (long written = 0;
                    written < bytes;
                    written += (long) commands.size() * (COMMAND_BYTES + Command.OVERHEAD_BYTES)) {
                node.submitAll(commands, TIMEOUT).forEach(CompletableFuture::join);
            }
        }
        double[] ready = new double[3];
        double[] readable = new double[3];
        for (int round = 0; round < ready.length; round++) {
            long begun = System.nanoTime();
            try (PaxosNode node = start(directory, 1, bytes).get(0)) {
                ready[round] = (System.nanoTime() - begun) / 1e9;
                Position first = node.reader().first().join();
                node.reader().readAndWait(first, TIMEOUT);
                readable[round] = (System.nanoTime() - begun) / 1e9;
            }
        }
        print("seconds from the start until the node is ready", "%.1f", ready);
        print("seconds until its oldest entry is readable", "%.1f", readable);
    }
}
