// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Runs the servers A and B with a large store, and a witness with a heap of 64 MiB on a disk of 1 GiB. Each of the
 * three is lost in turn. The program fails if an acknowledged write is lost.
 *
 * <p>Usage: {@code paxos-examples/benchmark WitnessBenchmark NEW_DIR GIB}. The witness's loop mount needs root.
 */
final class WitnessBenchmark {
    private static final int A = 0;
    private static final int B = 1;
    private static final int W = 2;
    private static final int FAILURES_MAX = 100;
    private static final List<String> JVM = List.of("-Xmx512m", "-XX:+UseSerialGC");
    private static final List<String> STORE = List.of("--store=disk", "--store-bytes-max=" + (1L << 40));
    private static final long LOG_BYTES_MAX = 400 << 20;
    private static final String LIMIT = "--log-bytes-max=" + LOG_BYTES_MAX;
    private static final String VALUE = "x".repeat(512 << 10);

    private final KvCluster cluster;
    private final KvClient client;
    private final Path witnessDisk;
    private long keys;
    private int writes;

    private WitnessBenchmark(KvCluster cluster, KvClient client, Path witnessDisk) {
        this.cluster = cluster;
        this.client = client;
        this.witnessDisk = witnessDisk;
    }

    public static void main(String[] arguments) throws Exception {
        Path home = Files.createDirectory(Path.of(arguments[0])).toAbsolutePath();
        long bytes = (long) (Double.parseDouble(arguments[1]) * (1 << 30));
        Path jar = Path.of(System.getProperty("kv.jar", "paxos-examples/target/paxos-kv.jar"));
        Path mounted = home.resolve("disk");
        LoopDisk disk = LoopDisk.mountOrSkip(mounted, 1 << 30);
        try (disk;
                KvCluster cluster = new KvCluster(home, JVM).withProgram(List.of("-jar", jar.toString()));
                KvClient client = new KvClient()) {
            Files.createSymbolicLink(home.resolve("n3"), Files.createDirectory(mounted.resolve("n3")));
            var benchmark = new WitnessBenchmark(cluster, client, mounted);
            benchmark.fill((int) (bytes / KvLoad.VALUE_BYTES));
            benchmark.replaceWitness();
            benchmark.loseInTurn(B, A, LOG_BYTES_MAX / 2);
            benchmark.loseInTurn(A, B, 2 * LOG_BYTES_MAX);
        }
    }

    private void fill(int count) throws IOException, InterruptedException {
        cluster.start(A, STORE);
        cluster.start(B, STORE);
        cluster.startWitness(W, LIMIT);
        cluster.awaitReady(A);
        cluster.awaitReady(B);
        long begun = System.nanoTime();
        long failed = KvLoad.fill(cluster.port(cluster.awaitLeader()), count);
        keys = keysOn(A);
        assertTrue(write(A, (count - keys) * KvLoad.VALUE_BYTES), "writes in place of the failed ones");
        print(
                "%d MiB of state; %d writes failed",
                begun, (keys * KvLoad.VALUE_BYTES + (long) writes * VALUE.length()) >> 20, failed);
    }

    private void replaceWitness() throws IOException {
        cluster.kill(W);
        assertTrue(write(A, 32 << 20), "writes without the witness");
        cluster.wipe(W);
        long begun = System.nanoTime();
        cluster.startWitness(W, LIMIT, "--join");
        cluster.member(A, "replace n3 --wait 600").assertSucceeded();
        print("a new witness votes", begun);
    }

    /** The first server is down while the second writes. Then the second is lost, and the first returns. */
    private void loseInTurn(int first, int second, long bytes) throws IOException {
        cluster.kill(first);
        long begun = System.nanoTime();
        int before = writes;
        assertEquals(bytes < LOG_BYTES_MAX, write(second, bytes), "whether all writes are accepted");
        long mebibytes = ((long) (writes - before) * VALUE.length()) >> 20;
        print("n%d acknowledges %d of %d MiB alone", begun, second + 1, mebibytes, bytes >> 20);

        cluster.kill(second);
        begun = System.nanoTime();
        cluster.start(first, STORE);
        cluster.awaitReady(first);
        KvCluster.await("a write", () -> write(first, 1));
        print("n%d returns, and accepts writes", begun, first + 1);
        for (int i = 0; i < writes; i++) {
            assertEquals(
                    ":" + VALUE.length(),
                    client.call(cluster.port(first), "STRLEN late" + i).reply());
        }
        assertEquals(keys + writes, keysOn(first));
        cluster.start(second, STORE);
        cluster.awaitReady(second);
    }

    /** Returns false once the witness is full. Other failures are repeated. */
    private boolean write(int node, long bytes) {
        int failures = 0;
        for (long left = bytes; left > 0; ) {
            String reply =
                    client.set(cluster.port(node), "late" + writes, VALUE).reply();
            if (reply.equals("+OK")) {
                writes++;
                left -= VALUE.length();
            } else if (reply.contains("a witness is full")) {
                return false;
            } else {
                assertTrue(++failures < FAILURES_MAX, reply);
                KvCluster.pause(100);
            }
        }
        return true;
    }

    private long keysOn(int node) {
        return Long.parseLong(client.call(cluster.port(node), "DBSIZE").reply().substring(1));
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotation would need another dependency.
    private void print(String format, long begunNanos, Object... values) throws IOException {
        var store = Files.getFileStore(witnessDisk);
        System.out.printf(
                Locale.ROOT,
                "%6.1f s: %s; the witness uses %d MiB%n",
                (System.nanoTime() - begunNanos) / 1e9,
                String.format(Locale.ROOT, format, values),
                (store.getTotalSpace() - store.getUnallocatedSpace()) >> 20);
    }
}
