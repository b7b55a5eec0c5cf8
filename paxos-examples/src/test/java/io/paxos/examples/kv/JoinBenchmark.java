// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures how three server processes add a fourth voter while they serve half of their peak load. The arguments are a
 * new directory, the size of the state in MiB, and optionally the seconds of each reference load (default: 20).
 */
final class JoinBenchmark {

    private static final int JOINING = KvCluster.NODES;

    private JoinBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path home = Files.createDirectory(Path.of(arguments[0]));
        int mebibytes = Integer.parseInt(arguments[1]);
        long millis = TimeUnit.SECONDS.toMillis(arguments.length > 2 ? Long.parseLong(arguments[2]) : 20);
        int keys = mebibytes * 1_024;
        try (KvCluster cluster = new KvCluster(home, jvmOptions(Math.max(256, 3 * mebibytes)))) {
            cluster.start(JOINING, cluster.joinOptions(JOINING));
            cluster.restartStopped(List.of());
            long failed = KvLoad.fill(cluster.port(cluster.awaitLeader()), keys);
            System.out.println("state: " + keys + " values of 1 KiB; " + failed + " writes failed");
            long begun = System.nanoTime();
            KvLoad peak = runLoad(cluster, 0, keys, millis);
            long perSecond = Math.round(peak.latencies().length / secondsSince(begun));
            System.out.println("peak, " + perSecond + " writes/s: " + peak);
            long half = Math.max(1, perSecond / 2);
            System.out.println("half of it, without a change: " + runLoad(cluster, half, keys, millis));
            join(cluster, half, keys);
        }
    }

    private static KvLoad runLoad(KvCluster cluster, long perSecond, int keys, long millis)
            throws InterruptedException {
        KvLoad load = KvLoad.random(cluster.port(cluster.awaitLeader()), perSecond, keys);
        Thread.sleep(millis);
        load.stop();
        return load;
    }

    private static void join(KvCluster cluster, long perSecond, int keys) throws InterruptedException {
        int leader = cluster.awaitLeader();
        cluster.member(leader, "list"); // loads the command's classes before the measurement
        String ballot = cluster.info(leader, "leader_ballot");
        long begun = System.nanoTime();
        KvLoad load = KvLoad.random(cluster.port(leader), perSecond, keys);
        CommandRun run = cluster.member(leader, "add n4 " + cluster.memberAddress(JOINING));
        double seconds = secondsSince(begun);
        load.stop();
        double loadSeconds = secondsSince(begun);
        System.out.print(run.err() + run.out());
        System.out.printf(
                Locale.ROOT, "during the change, %.0f writes/s: %s%n", load.latencies().length / loadSeconds, load);
        if (run.exitCode() != 0) {
            throw new IllegalStateException("the change failed");
        }
        System.out.printf(
                Locale.ROOT,
                "n4 votes after %.1f s, %.1f MiB of state per second; ballot %s before, %s after%n",
                seconds,
                keys / 1_024.0 / seconds,
                ballot,
                cluster.info(leader, "leader_ballot"));
        try (KvClient client = new KvClient()) {
            String expected = client.callUntilAnswered(cluster.port(leader), "DBSIZE");
            String actual = client.callUntilAnswered(cluster.port(JOINING), "DBSIZE");
            if (!actual.equals(expected)) {
                throw new IllegalStateException("DBSIZE is " + actual + " on n4, but " + expected + " on the leader");
            }
        }
    }

    /** Returns the options that {@code docs/operations.md} recommends. */
    private static List<String> jvmOptions(int heapMebibytes) {
        return List.of(
                "-XX:+UseG1GC",
                "-Xms" + heapMebibytes + "m",
                "-Xmx" + heapMebibytes + "m",
                "-XX:+AlwaysPreTouch",
                "-XX:MaxNewSize=32m",
                "-XX:ParallelGCThreads=1",
                "-XX:G1HeapRegionSize=4m",
                "-XX:InitiatingHeapOccupancyPercent=65",
                "-XX:-G1UseAdaptiveIHOP");
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
