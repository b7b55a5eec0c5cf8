// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.build.Effort;
import io.paxos.internal.host.runtime.HostFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills each node with SIGKILL, and then all nodes together, while clients increment counters. No acknowledged write
 * may be lost, and no write may take effect twice.
 */
class KillIT {

    private static final List<String> GROUPS = List.of("--groups=2");
    private static final int FLAGS_OFFSET = 11;
    private static final int FLAG_HOST_LOG = 16;

    @TempDir
    Path home;

    @Test
    void everyAcknowledgedIncrementSurvivesAndNoneTakesEffectTwice() {
        try (KvCluster cluster = KvCluster.start(home);
                CountingClients clients = CountingClients.start(cluster, "KillIT")) {
            killInRotation(cluster, clients);
            killAll(cluster);
            clients.awaitProgress();
            clients.stopAndCheck();
        }
    }

    @Test
    @Tag("slow")
    void groupsThatShareForcesSurviveAPowerLoss() {
        withBusyGroups(cluster -> hosts().forEach(host -> cluster.start(host, GROUPS)), (disk, operator, clients) -> {
            operator.run("backup --data ~/n1 --to ~/all --server @1").assertSucceeded();
            operator.run("journal settle ~/n1").assertFailed(1, "has it open");
            killWhileSharing(operator, clients);
            disk.losePower();
            operator.run("journal verify ~/n1").assertSucceeded();
            operator.run("journal settle ~/n1").assertSucceeded();
            assertSettled(operator, 0);
            hosts().forEach(host -> operator.cluster().embed(host, GROUPS));
        });
    }

    @Test
    @Tag("thorough")
    @Tag("upgrade")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void groupsSurviveRepeatedCrashesAndRollBack() throws IOException {
        List<String> released = ReleasedServer.program();
        Consumer<KvCluster> startMixed = cluster -> { // The upgrade of n3 would end the rollback.
            cluster.start(0, GROUPS);
            cluster.start(1, GROUPS);
            cluster.start(2, released, GROUPS);
        };
        withBusyGroups(startMixed, (disk, operator, clients) -> {
            KvCluster cluster = operator.cluster();
            for (int round = 0; round < 3; round++) {
                writeUntilCheckpoint(operator, round == 1);
                killWhileSharing(operator, clients);
                if (round > 0) {
                    disk.losePower();
                }
                startMixed.accept(cluster);
                hosts().forEach(cluster::awaitReady);
            }
            killWhileSharing(operator, clients);
            hosts().forEach(host -> cluster.start(host, released, GROUPS));
        });
    }

    /** Writes large values until n1 has another file. A host whose file is deleted must continue, and replace it. */
    private static void writeUntilCheckpoint(GroupOperator operator, boolean deletesFile) {
        File directory = operator.home().resolve("n1/groups/hostlog").toFile();
        Supplier<List<File>> logs = () -> List.of(directory.listFiles((parent, name) -> name.startsWith("log-")));
        List<File> before = logs.get();
        if (deletesFile) {
            before.forEach(File::delete);
        }
        try (KvClient client = new KvClient()) {
            KvCluster.await("a checkpoint", () -> {
                for (int key = 0; key < 100; key++) {
                    client.callUntilAnswered(operator.cluster().port(0), "SET large" + key + " " + "x".repeat(40_000));
                }
                return !before.containsAll(logs.get());
            });
        }
    }

    private interface Crashes {
        void run(LoopDisk disk, GroupOperator operator, List<CountingClients> clients);
    }

    /** The three hosts share one disk, so they lose their power together. */
    private void withBusyGroups(Consumer<KvCluster> start, Crashes crashes) {
        Path mounted = home.resolve("disk");
        try (LoopDisk disk = LoopDisk.mountWithCacheOrSkip(mounted, 4L << 30);
                KvCluster cluster = new KvCluster(mounted)) {
            start.accept(cluster);
            hosts().forEach(cluster::awaitReady);
            runUnderLoad(disk, new GroupOperator(cluster, mounted), crashes);
        }
    }

    private static void runUnderLoad(LoopDisk disk, GroupOperator operator, Crashes crashes) {
        KvCluster cluster = operator.cluster();
        try (CountingClients first = CountingClients.start(cluster, "{b}");
                CountingClients second = CountingClients.start(cluster, "{a}")) {
            List<CountingClients> clients = List.of(first, second);
            awaitSharing(operator, clients);
            crashes.run(disk, operator, clients);
            hosts().forEach(cluster::awaitReady);
            clients.forEach(CountingClients::awaitProgress);
            clients.forEach(CountingClients::stopAndCheck);
            hosts().forEach(cluster::stop);
            hosts().forEach(host -> assertSettled(operator, host));
        }
    }

    private static IntStream hosts() {
        return IntStream.range(0, KvCluster.NODES);
    }

    private static void awaitSharing(GroupOperator operator, List<CountingClients> clients) {
        KvCluster.await("shared forces", () -> {
            boolean areAllSharing = hosts().allMatch(host -> countSharing(operator, host) == clients.size());
            clients.forEach(CountingClients::awaitProgress);
            return areAllSharing;
        });
    }

    static void killWhileSharing(GroupOperator operator, List<CountingClients> clients) {
        awaitSharing(operator, clients);
        hosts().forEach(host -> operator.cluster().handle(host).destroyForcibly());
        hosts().forEach(operator.cluster()::kill);
    }

    private static void assertSettled(GroupOperator operator, int host) {
        assertEquals(0, countSharing(operator, host));
        assertFalse(Files.exists(operator.home().resolve("n" + (host + 1) + "/groups/hostlog")));
    }

    /** Counts the replicas that need the host log. */
    private static int countSharing(GroupOperator operator, int host) {
        try {
            int count = 0;
            HostFiles files =
                    HostFiles.of(operator.home().resolve("n" + (host + 1))).orElseThrow();
            for (Path replica : files.replicas().values()) {
                byte flags = Files.readAllBytes(replica.resolve("identity"))[FLAGS_OFFSET];
                if ((flags & FLAG_HOST_LOG) != 0) {
                    count++;
                }
            }
            return count;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void killInRotation(KvCluster cluster, CountingClients clients) {
        clients.awaitProgress();
        // Each round kills every node once: a follower, the leader, and the remaining node.
        for (int round = 0; round < Effort.of(1, 3); round++) {
            int leader = cluster.awaitLeader();
            for (int offset : new int[] {1, 0, 2}) {
                killAndRestart(cluster, clients, (leader + offset) % KvCluster.NODES);
            }
        }
    }

    private static void killAndRestart(KvCluster cluster, CountingClients clients, int node) {
        cluster.kill(node);
        clients.awaitProgress();
        cluster.start(node);
        cluster.awaitReady(node);
        clients.awaitProgress();
    }

    private static void killAll(KvCluster cluster) {
        for (int node = 0; node < KvCluster.NODES; node++) {
            cluster.kill(node);
        }
        for (int node = 0; node < KvCluster.NODES; node++) {
            cluster.start(node);
        }
        for (int node = 0; node < KvCluster.NODES; node++) {
            cluster.awaitReady(node);
        }
    }
}
