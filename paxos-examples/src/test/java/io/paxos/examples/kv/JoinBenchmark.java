// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Measures a restart and a join of a server process, as multiples of their <em>baseline</em>. That is the sum of a
 * restart without a state, a forced write of the state's size, and filling that much new memory. Three servers with the
 * default settings take 200 writes per second meanwhile. Each time includes the start of the JVM.
 *
 * <p>Usage: {@code paxos-examples/benchmark JoinBenchmark NEW_DIR MIB ROUNDS [OTHER_JAR]}. With another
 * {@code paxos-kv.jar}, each round also measures a join of that server.
 */
final class JoinBenchmark {
    private static final int JOINING = KvCluster.NODES;
    private static final int WRITES_PER_SECOND = 200;

    private final Path home;
    private final KvCluster cluster;
    private final int mebibytes;
    private final byte[] mebibyte = new byte[1 << 20];

    private JoinBenchmark(Path home, KvCluster cluster, int mebibytes) {
        this.home = home;
        this.cluster = cluster;
        this.mebibytes = mebibytes;
        new SplittableRandom(1).nextBytes(mebibyte);
    }

    public static void main(String[] arguments) throws Exception {
        Path home = Files.createDirectory(Path.of(arguments[0]));
        int mebibytes = Integer.parseInt(arguments[1]);
        try (KvCluster cluster = new KvCluster(home, List.of("-Xmx" + Math.max(512, 3 * mebibytes) + "m"))) {
            var benchmark = new JoinBenchmark(home, cluster, mebibytes);
            double emptySeconds = benchmark.timeEmptyRestart();
            benchmark.fill();
            for (int round = 0; round < Integer.parseInt(arguments[2]); round++) {
                double copySeconds = benchmark.timeForcedWrite();
                double tcpSeconds = benchmark.timeTcpCopy();
                double memorySeconds = benchmark.timeNewMemory();
                double baselineSeconds = emptySeconds + copySeconds + memorySeconds;
                System.out.printf(
                        Locale.ROOT,
                        "empty restart %.2f s; forced write %.2f s; new memory %.2f s; TCP copy %.2f s%n",
                        emptySeconds,
                        copySeconds,
                        memorySeconds,
                        tcpSeconds);
                benchmark.join("join", CurrentServer.program(), baselineSeconds);
                if (arguments.length > 3) {
                    benchmark.join("join of the other jar", List.of("-jar", arguments[3]), baselineSeconds);
                }
                benchmark.restart(baselineSeconds);
            }
        }
    }

    private int keys() {
        return mebibytes * 1_024;
    }

    /** Starts the cluster, and returns the median of three restarts. */
    private double timeEmptyRestart() {
        cluster.restartStopped(List.of());
        double[] seconds = new double[3];
        for (int i = 0; i < seconds.length; i++) {
            int follower = (cluster.awaitLeader() + 1) % KvCluster.NODES;
            cluster.kill(follower);
            long startNanos = System.nanoTime();
            cluster.start(follower);
            cluster.awaitReady(follower);
            seconds[i] = secondsSince(startNanos);
        }
        Arrays.sort(seconds);
        return seconds[1];
    }

    /** Uses memory outside the heap, because this JVM may have touched its heap already. */
    private double timeNewMemory() {
        long startNanos = System.nanoTime();
        List<ByteBuffer> blocks = new ArrayList<>();
        while (blocks.size() < mebibytes) {
            blocks.add(ByteBuffer.allocateDirect(mebibyte.length).put(mebibyte));
        }
        return secondsSince(startNanos);
    }

    /** Ends with a snapshot on each server, so that a restart and a join replay little log. */
    private void fill() throws InterruptedException {
        long failed = KvLoad.fill(cluster.port(cluster.awaitLeader()), keys());
        System.out.println("state: " + keys() + " values of 1 KiB; " + failed + " writes failed");
        try (KvClient client = new KvClient()) {
            for (int node = 0; node < KvCluster.NODES; node++) {
                int server = node;
                KvCluster.await("the last snapshot", () -> !isTakingSnapshot(server));
                client.call(cluster.port(node), "BGSAVE");
                KvCluster.pause(500);
                KvCluster.await("a new snapshot", () -> !isTakingSnapshot(server));
            }
        }
    }

    private boolean isTakingSnapshot(int node) {
        return !List.of("0", "no").contains(cluster.info(node, "snapshot_in_progress"));
    }

    private double timeForcedWrite() throws IOException {
        Path copy = home.resolve("copy");
        long startNanos = System.nanoTime();
        try (FileChannel file = FileChannel.open(copy, CREATE_NEW, WRITE)) {
            for (int i = 0; i < mebibytes; i++) {
                for (ByteBuffer block = ByteBuffer.wrap(mebibyte); block.hasRemaining(); ) {
                    file.write(block);
                }
            }
            file.force(true);
        }
        double seconds = secondsSince(startNanos);
        Files.delete(copy);
        return seconds;
    }

    private double timeTcpCopy() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket sender = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket receiver = server.accept()) {
            long startNanos = System.nanoTime();
            CompletableFuture<?> sent =
                    CompletableFuture.runAsync(() -> send(sender), task -> new Thread(task).start());
            receiver.getInputStream().transferTo(OutputStream.nullOutputStream());
            sent.join();
            return secondsSince(startNanos);
        }
    }

    private void send(Socket socket) {
        try (OutputStream out = socket.getOutputStream()) {
            for (int i = 0; i < mebibytes; i++) {
                out.write(mebibyte);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void join(String name, List<String> program, double baselineSeconds)
            throws IOException, InterruptedException {
        int leader = cluster.awaitLeader();
        cluster.member(leader, "list"); // loads the command's classes before the measurement
        measure(name, baselineSeconds, () -> {
            cluster.start(JOINING, program, cluster.joinOptions(JOINING));
            cluster.member(leader, "add n4 " + cluster.memberAddress(JOINING) + " --wait 600")
                    .assertSucceeded();
        });
        try (KvClient client = new KvClient()) {
            String size = client.callUntilAnswered(cluster.port(JOINING), "DBSIZE");
            if (!size.equals(":" + keys())) {
                throw new IllegalStateException("DBSIZE is " + size + " on n4, but the state has " + keys() + " keys");
            }
        }
        cluster.member(cluster.awaitLeader(), "remove n4").assertSucceeded();
        cluster.kill(JOINING);
        cluster.wipe(JOINING);
    }

    private void restart(double baselineSeconds) throws InterruptedException {
        int follower = (cluster.awaitLeader() + 1) % KvCluster.NODES;
        cluster.kill(follower);
        measure("restart", baselineSeconds, () -> {
            cluster.start(follower);
            cluster.awaitReady(follower);
        });
    }

    private void measure(String name, double baselineSeconds, Runnable action) throws InterruptedException {
        KvLoad load = KvLoad.random(cluster.port(cluster.awaitLeader()), WRITES_PER_SECOND, keys());
        long startNanos = System.nanoTime();
        action.run();
        double seconds = secondsSince(startNanos);
        load.stop();
        System.out.printf(
                Locale.ROOT, "%s %.1f s = %.1f x the baseline; %s%n", name, seconds, seconds / baselineSeconds, load);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
