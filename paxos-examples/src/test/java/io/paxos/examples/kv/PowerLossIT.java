// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosHost;
import io.paxos.build.PlantedBug;
import io.paxos.examples.kv.cluster.HostBackend;
import io.paxos.internal.storage.DirectFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Cuts the power of all nodes under load. Planted bugs show that a missing force then loses acknowledged writes. */
@Tag("slow")
@Timeout(600)
class PowerLossIT {
    private static final String GROUPS = "--groups=2";
    private static final String BUFFERED = "--buffered-writes";

    /** Any force flushes the whole cache of the disk, so a single power loss may miss a bug. */
    private static final int ATTEMPTS_MAX = 5;

    @TempDir
    Path home;

    @Test
    void diskKeepsOnlyForcedWrites() throws IOException {
        Path file = home.resolve("disk/file");
        try (LoopDisk disk = LoopDisk.mountWithCacheOrSkip(file.getParent(), 64 << 20)) {
            Files.writeString(file, "x".repeat(3 * 4096));
            Tools.must("sync", "-f", file.toString());
            for (String flags : List.of("seek=0 oflag=direct,dsync", "seek=1 oflag=direct", "seek=2")) {
                Tools.must(
                        "sh", "-c", "dd if=/dev/zero of=\"$0\" bs=4096 count=1 conv=notrunc " + flags, file.toString());
            }
            disk.losePower();
            assertEquals("\0".repeat(4096) + "x".repeat(2 * 4096), Files.readString(file));
        }
    }

    /** {@link KillIT} covers groups with direct writes. */
    @Test
    @Tag("thorough")
    void acknowledgedWritesSurvive() throws IOException {
        for (List<String> options : List.of(List.<String>of(), List.of(BUFFERED), List.of(GROUPS, BUFFERED))) {
            losePower(CurrentServer.program(), options);
        }
    }

    @Test
    @Tag("thorough")
    void unforcedJournalIsCaught() throws Exception {
        assertCaught(withoutSynchronousWrites("!path.toString().contains(\"hostlog\")"));
        assertCaught(withoutForce("io.paxos.internal.journal.SegmentAppender"), BUFFERED);
    }

    @Test
    @Tag("thorough")
    void unforcedHostLogIsCaught() throws Exception {
        assertCaught(withoutSynchronousWrites("path.toString().contains(\"hostlog\")"), GROUPS);
        assertCaught(withoutForce("io.paxos.internal.hostlog.HostLogFiles"), GROUPS, BUFFERED);
    }

    private static PlantedBug withoutSynchronousWrites(String condition) {
        String option = "StandardOpenOption.DSYNC";
        return new PlantedBug(DirectFile.class, option, condition + " ? direct : " + option);
    }

    private static PlantedBug withoutForce(String type) throws ClassNotFoundException {
        return new PlantedBug(Class.forName(type), "current.force();", "");
    }

    private void assertCaught(PlantedBug bug, String... options) throws IOException {
        LoopDisk.mountOrSkip(Files.createTempDirectory(home, "trial").resolve("disk"), 64 << 20)
                .close();
        Path classes = Files.createTempDirectory(home, "bug");
        bug.compile(Path.of("../paxos-core"), classes);
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        AssertionError failure = assertThrows(AssertionError.class, () -> {
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                losePower(List.of("-cp", classPath, Main.class.getName()), List.of(options));
            }
        });
        System.out.println(bug + ": " + failure);
        // A timeout or any other failed start does not count.
        String losses = "but the total is|total went from|\\d is \\$-1|needs its host log";
        assertTrue(failure.getMessage().matches("(?s).*(" + losses + ").*"), failure::toString);
    }

    private void losePower(List<String> program, List<String> options) throws IOException {
        Path mounted = Files.createTempDirectory(home, "run").resolve("disk");
        try (LoopDisk disk = LoopDisk.mountWithCacheOrSkip(mounted, 4L << 30);
                KvCluster cluster = new KvCluster(mounted).withProgram(program)) {
            cluster.restartStopped(options);
            try (CountingClients first = CountingClients.start(cluster, "{b}");
                    CountingClients second = CountingClients.start(cluster, "{a}")) {
                List<CountingClients> clients = List.of(first, second);
                if (options.contains(GROUPS)) {
                    KillIT.killWhileSharing(new GroupOperator(cluster, mounted), clients);
                } else {
                    clients.forEach(CountingClients::awaitProgress);
                    IntStream.range(0, KvCluster.NODES).forEach(cluster::kill);
                }
                disk.losePower();
                IntStream.range(0, KvCluster.NODES).forEach(node -> cluster.embed(node, options));
                if (options.contains(GROUPS)) {
                    IntStream.range(0, KvCluster.NODES).forEach(node -> assertReplicasOpen(cluster.server(node)));
                }
                clients.forEach(CountingClients::awaitProgress);
                clients.forEach(CountingClients::stopAndCheck);
            }
        }
    }

    /** A replica can notice that its host log has lost records. It then refuses to start, so no client sees a loss. */
    private static void assertReplicasOpen(KvServer server) {
        PaxosHost<?> host = ((HostBackend) server.backend()).host();
        KvCluster.await(
                "start of the replicas",
                () -> host.groups().size() == 2 || !host.failedGroups().isEmpty());
        assertEquals(Map.of(), host.failedGroups());
    }
}
