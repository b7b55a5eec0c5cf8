// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.resp.RespProbe;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the peak resident memory of three nodes on Linux, for the sizing advice in docs/one-log/capacity.md. The
 * nodes take the state, and then overwrites while clients stall. One node misses the overwrites, and catches up.
 *
 * <p>Usage: {@code paxos-examples/benchmark ServerMemoryBenchmark EMPTY_DIR memory|disk MIB HEAP_MIB}.
 */
final class ServerMemoryBenchmark {

    private static final int BATCH = 1_024;
    private static final int VALUE_BYTES = 1_000;
    private static final int STALLED_CLIENTS = 100;
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int CATCH_UP_SECONDS_MAX = 900;

    private ServerMemoryBenchmark() {}

    public static void main(String[] arguments) throws IOException {
        int stateMebibytes = Integer.parseInt(arguments[2]);
        String heap = arguments[3] + "m";
        List<String> jvm = List.of(
                "-XX:+UseG1GC", "-Xms" + heap, "-Xmx" + heap, "-XX:+AlwaysPreTouch", "-XX:+ExitOnOutOfMemoryError");
        List<String> options = List.of("--store=" + arguments[1], "--timeout-millis=" + TIMEOUT_MILLIS);
        List<Socket> stalled = new ArrayList<>();
        try (KvCluster cluster = new KvCluster(Path.of(arguments[0]), jvm)) {
            cluster.restartStopped(options);
            write(cluster.port(0), stateMebibytes);
            printPeak(cluster, 2);
            cluster.stop(2);
            for (int i = 0; i < STALLED_CLIENTS; i++) {
                Socket client = new Socket(InetAddress.getLoopbackAddress(), cluster.port(i % 2));
                stalled.add(client);
                client.getOutputStream()
                        .write(("MGET" + " key0".repeat(500) + "\r\n")
                                .repeat(20)
                                .getBytes(StandardCharsets.UTF_8));
            }
            RespProbe.ask(cluster.port(0), "BGSAVE");
            write(cluster.port(0), 256);
            cluster.start(2, options);
            awaitCatchUp(cluster);
            write(cluster.port(2), 16);
            System.out.println("n3: " + RespProbe.ask(cluster.port(2), "DBSIZE").strip() + " keys");
            for (int node = 0; node < KvCluster.NODES; node++) {
                printPeak(cluster, node);
            }
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    /** Allows more time than {@link KvCluster#awaitReady}, because the node fetches the whole state. */
    private static void awaitCatchUp(KvCluster cluster) throws IOException {
        for (int seconds = 0; !cluster.info(2, "ready").equals("yes"); seconds++) {
            if (!cluster.isAlive(2) || seconds > CATCH_UP_SECONDS_MAX) {
                throw new IOException("n3 has not caught up:\n" + cluster.logText(2));
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
    }

    /** Writes about one MiB per batch. A batch is repeated if any of its commands fails. */
    private static void write(int port, int batches) throws IOException {
        Random random = new Random(batches);
        byte[] value = new byte[VALUE_BYTES * 3 / 4];
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(2 * TIMEOUT_MILLIS);
            var replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            int batch = 0;
            while (batch < batches) {
                StringBuilder commands = new StringBuilder();
                for (int i = 0; i < BATCH; i++) {
                    random.nextBytes(value);
                    commands.append("SET key").append(batch * BATCH + i).append(' ');
                    commands.append(Base64.getEncoder().encodeToString(value)).append("\r\n");
                }
                socket.getOutputStream().write(commands.toString().getBytes(StandardCharsets.UTF_8));
                boolean isStored = true;
                for (int i = 0; i < BATCH; i++) {
                    String reply = replies.readLine();
                    if (reply == null || reply.startsWith("-OOM")) {
                        throw new IOException("the node has no capacity for the state: " + reply);
                    }
                    isStored &= reply.equals("+OK");
                }
                batch += isStored ? 1 : 0;
            }
        }
    }

    private static void printPeak(KvCluster cluster, int node) throws IOException {
        for (String line :
                Files.readAllLines(Path.of("/proc/" + cluster.handle(node).pid() + "/status"))) {
            if (line.startsWith("VmHWM:")) {
                long mebibytes = Long.parseLong(line.replaceAll("\\D", "")) >> 10;
                System.out.println("n" + (node + 1) + ": peak of " + mebibytes + " MiB");
            }
        }
    }
}
