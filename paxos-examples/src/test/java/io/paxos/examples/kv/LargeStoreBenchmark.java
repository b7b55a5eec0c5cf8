// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Measures servers with {@code --store disk} and heaps of 256 MiB: joins, and restarts after kills and power losses.
 * The program fails if a reply changes, or if a restart fetches the state. The servers use a {@link ClassArchive}.
 *
 * <p>Usage: {@code paxos-examples/benchmark LargeStoreBenchmark NEW_DIR GIB [joins]}. With {@code joins}, it ends
 * after them. The disk needs six times the size of the
 * state. The power losses need root, for a loop mount.
 */
final class LargeStoreBenchmark {
    /** The manifests' options for the JIT compiler. Without them, it takes a third of two cores for minutes. */
    private static final List<String> JVM = List.of(
            "-Xmx256m", "-XX:+UseG1GC", "-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6");

    private static final List<String> STORE = List.of("--store=disk", "--store-bytes-max=" + (1L << 40));

    /** n1 alone receives the state, which saves time. n4 and n5 then join it. */
    private static final List<Integer> VOTERS = List.of(0, 3, 4);

    private static final int ROUNDS = 3;
    private static final int WRITES_PER_SECOND = 1_000;
    private static final long LOAD_MILLIS = 6_000;
    private static final long BASELINE_MILLIS = 20_000;

    private final Path home;
    private final KvCluster cluster;
    private final int keys;
    private final AtomicInteger counter = new AtomicInteger();

    private LargeStoreBenchmark(Path home, KvCluster cluster, int keys) {
        this.home = home;
        this.cluster = cluster;
        this.keys = keys;
    }

    public static void main(String[] arguments) throws Exception {
        Path home = Files.createDirectory(Path.of(arguments[0])).toAbsolutePath();
        long bytes = (long) (Double.parseDouble(arguments[1]) * (1 << 30));
        Path jar = Path.of(System.getProperty("kv.jar", "paxos-examples/target/paxos-kv.jar"));
        List<String> program = ClassArchive.install(jar, home.resolve("program"));
        try (KvCluster cluster = new KvCluster(home, JVM).withProgram(program)) {
            var benchmark = new LargeStoreBenchmark(home, cluster, (int) (bytes / KvLoad.VALUE_BYTES));
            benchmark.fill();
            benchmark.join(3, 0);
            benchmark.join(4, WRITES_PER_SECOND);
            if (arguments.length > 2 && arguments[2].equals("joins")) {
                return;
            }
            benchmark.restart("a kill", () -> {});
            benchmark.restartOne();
            try (LoopDisk disk = LoopDisk.mountOrSkip(home.resolve("disk"), 5 * bytes + (8L << 30))) {
                benchmark.loseThePower(disk);
            }
        }
    }

    private void fill() throws InterruptedException {
        cluster.restartStopped(STORE);
        cluster.makeLeader(0);
        for (int node = 1; node < KvCluster.NODES; node++) {
            cluster.member(0, "remove n" + (node + 1) + " --force").assertSucceeded();
            cluster.stop(node);
        }
        long begun = System.nanoTime();
        long failed = KvLoad.fill(cluster.port(0), keys);
        print("%d values of %d bytes in %.0f s; %d failed", keys, KvLoad.VALUE_BYTES, secondsSince(begun), failed);
    }

    private void awaitEndOfCompactions() {
        Duration before;
        do {
            before = processorTime();
            KvCluster.pause(1_000);
        } while (processorTime().minus(before).toMillis() > 150);
    }

    private Duration processorTime() {
        return cluster.handle(0).info().totalCpuDuration().orElseThrow();
    }

    private void join(int node, int writesPerSecond) throws Exception {
        awaitEndOfCompactions();
        double copySeconds = writesPerSecond == 0 ? timePlainCopy() : 0;
        if (writesPerSecond > 0) {
            writeAlone("while the servers warm up");
            writeAlone("without a join");
        }
        cluster.start(node, optionsOf(node));
        KvCluster.await("the new server", () -> !cluster.info(node, "role").isEmpty());
        long begun = System.nanoTime();
        String add = "add n" + (node + 1) + " " + cluster.memberAddress(node) + " --wait 3600";
        var vote = CompletableFuture.runAsync(
                () -> cluster.member(0, add).assertSucceeded(), task -> new Thread(task).start());
        if (writesPerSecond > 0) {
            writeUntil("the transfer", () -> vote.isDone() || hasState(node));
            writeUntil("the catch-up", vote::isDone);
        }
        vote.join();
        double seconds = secondsSince(begun);
        double mebibytes = (double) keys * KvLoad.VALUE_BYTES / (1 << 20);
        print(
                "n%d votes after %.1f s, %.0f MiB/s, %d transfers",
                node + 1, seconds, mebibytes / seconds, transfersTo(node));
        if (writesPerSecond == 0) {
            print(
                    "  a plain forced copy takes %.1f s; the join takes %.1f times that",
                    copySeconds, seconds / copySeconds);
        }
    }

    private void writeAlone(String phase) throws InterruptedException {
        KvLoad load = KvLoad.random(cluster.port(0), WRITES_PER_SECOND, keys);
        KvCluster.pause(BASELINE_MILLIS);
        load.stop();
        print("%s: %s", phase, load);
    }

    private boolean hasState(int node) {
        return transfersTo(node) > 0 && cluster.info(node, "snapshot_fetch").equals("none");
    }

    private void writeUntil(String phase, BooleanSupplier isOver) throws InterruptedException {
        long begun = System.nanoTime();
        KvLoad load = KvLoad.random(cluster.port(0), WRITES_PER_SECOND, keys);
        while (!isOver.getAsBoolean()) {
            KvCluster.pause(500);
        }
        load.stop();
        print("during %s, %.0f s: %s", phase, secondsSince(begun), load);
    }

    private double timePlainCopy() {
        String copy = home.resolve("copy").toString();
        Tools.must("sync");
        long begun = System.nanoTime();
        run("cp", "-r", "--reflink=never", home.resolve("n1/store/current").toString(), copy);
        run("sync", "--file-system", copy);
        double seconds = secondsSince(begun);
        run("rm", "-r", copy);
        return seconds;
    }

    private List<String> optionsOf(int node) {
        return node == 0 ? STORE : cluster.joinOptions(node, STORE.toArray(String[]::new));
    }

    private long transfersTo(int node) {
        return cluster.logText(node)
                .lines()
                .filter(line -> line.contains("receives snapshot"))
                .count();
    }

    private void loseThePower(LoopDisk disk) throws Exception {
        VOTERS.forEach(cluster::stop);
        try {
            for (int node : VOTERS) {
                Path data = home.resolve("n" + (node + 1));
                run("find", data.toString(), "-name", "snapshot-*", "-delete");
                run("mv", data.toString(), home.resolve("disk").toString());
                Files.createSymbolicLink(data, home.resolve("disk").resolve(data.getFileName()));
            }
            run("sync");
            start(VOTERS);
            Path unforced = home.resolve("disk/unforced");
            restart("a power loss", () -> {
                Tools.must("sh", "-c", "echo unforced > \"$0\"", unforced.toString());
                disk.losePower();
                assertEquals(0, unforced.toFile().length(), "the power loss has kept a write that was not forced");
            });
        } finally {
            cluster.close();
        }
    }

    private void start(List<Integer> nodes) {
        nodes.forEach(node -> cluster.start(node, optionsOf(node)));
        nodes.forEach(cluster::awaitReady);
    }

    /** Kills all servers under load, and measures the time until the last one is ready again. */
    private void restart(String name, Runnable whileDown) throws Exception {
        List<Long> transfers = VOTERS.stream().map(this::transfersTo).toList();
        List<String> times = new ArrayList<>();
        long residentMebibytes = 0;
        for (int round = 0; round < ROUNDS; round++) {
            KvLoad load = KvLoad.random(cluster.port(cluster.awaitLeader()), WRITES_PER_SECOND, keys);
            var counting = CompletableFuture.runAsync(this::countUntilKilled, task -> new Thread(task).start());
            KvCluster.pause(LOAD_MILLIS);
            residentMebibytes = Math.max(residentMebibytes, highestResidentMebibytes());
            killVoters();
            counting.join();
            load.stop();
            whileDown.run();
            long begun = System.nanoTime();
            start(VOTERS);
            times.add(String.format(Locale.ROOT, "%.1f", secondsSince(begun)));
            checkReplies();
        }
        assertEquals(transfers, VOTERS.stream().map(this::transfersTo).toList(), "transfers of the state");
        print(
                "ready after %s: %s s; at most %d MiB resident; %d replies unchanged",
                name, times, residentMebibytes, counter.get());
    }

    /** Kills all servers under load, and starts one after the others. It then has both cores, as on its own machine. */
    private void restartOne() throws InterruptedException {
        List<String> times = new ArrayList<>();
        for (int last : VOTERS) {
            KvLoad load = KvLoad.random(cluster.port(cluster.awaitLeader()), WRITES_PER_SECOND, keys);
            KvCluster.pause(LOAD_MILLIS);
            killVoters();
            load.stop();
            List<Integer> others = VOTERS.stream().filter(node -> node != last).toList();
            start(others);
            long begun = System.nanoTime();
            start(List.of(last));
            times.add(String.format(Locale.ROOT, "%.1f", secondsSince(begun)));
        }
        print("one server that starts after the others is ready after %s s", times);
    }

    private void killVoters() {
        VOTERS.forEach(node -> cluster.handle(node).destroyForcibly());
        VOTERS.forEach(cluster::kill);
    }

    private void countUntilKilled() {
        try (KvClient client = new KvClient()) {
            while (true) {
                KvClient.Answer answer = client.call(cluster.port(0), increment(counter.get() + 1));
                if (answer.outcome() == KvClient.Outcome.ACKNOWLEDGED) {
                    assertEquals(":" + counter.incrementAndGet(), answer.reply());
                } else if (!answer.reply().startsWith("-")) {
                    return;
                }
            }
        }
    }

    private void checkReplies() {
        int last = counter.incrementAndGet(); // its outcome was unknown
        try (KvClient client = new KvClient()) {
            for (int number = Math.max(1, last - 30); number <= last; number++) {
                int port = cluster.port(VOTERS.get(number % VOTERS.size()));
                assertEquals(":" + number, client.callUntilAnswered(port, increment(number)));
            }
            for (int node : VOTERS) {
                assertEquals(Integer.toString(last), client.callUntilAnswered(cluster.port(node), "GET counter"));
                assertEquals(":" + (keys + 1), client.callUntilAnswered(cluster.port(node), "DBSIZE"));
            }
        }
    }

    private static String increment(int number) {
        return "ONCE counting " + number + " INCR counter";
    }

    /** Returns the peak since the start of each process. */
    private long highestResidentMebibytes() throws IOException {
        long highest = 0;
        for (int node : VOTERS) {
            for (String line :
                    Files.readAllLines(Path.of("/proc/" + cluster.handle(node).pid() + "/status"))) {
                if (line.startsWith("VmHWM:")) {
                    highest = Math.max(highest, Long.parseLong(line.replaceAll("\\D", "")) >> 10);
                }
            }
        }
        return highest;
    }

    /** Runs a command without a time limit. */
    private static void run(String... command) {
        try {
            assertEquals(
                    0,
                    new ProcessBuilder(command)
                            .inheritIO()
                            .start()
                            .onExit()
                            .join()
                            .exitValue(),
                    command[0]);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
