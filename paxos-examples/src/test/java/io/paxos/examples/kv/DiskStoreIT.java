// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.examples.kv.store.StorePair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs servers with {@code --store disk}. */
@Tag("slow")
class DiskStoreIT {

    private static final Path ARCHIVES = Path.of("src", "test", "resources", "compatibility");

    /** Frequent flushes trim the log, so that a restart depends on the store. */
    private static final List<String> FLUSHING = List.of("--snapshot-every=4096", "--log-retained-bytes=65536");

    private static final List<String> ON_DISK = List.of("--store=disk");

    @TempDir
    Path home;

    @Test
    void repliesRepeatAfterAllServersAreKilledAndNoneFetchesTheState() throws IOException {
        List<String> jvm = Stream.concat(
                        CurrentServer.SHORT_RUN.stream(),
                        Stream.of("-Xmx256m", "-Djava.io.tmpdir=" + home.resolve("absent")))
                .toList();
        try (KvCluster cluster = new KvCluster(home, jvm);
                KvClient client = new KvClient()) {
            cluster.restartStopped(
                    Stream.concat(ON_DISK.stream(), FLUSHING.stream()).toList());
            AtomicInteger acknowledged = new AtomicInteger();
            var load = CompletableFuture.runAsync(
                    () -> incrementUntilFailure(cluster.port(0), acknowledged), task -> new Thread(task).start());
            KvCluster.await("a trimmed log", () -> {
                load.getNow(null); // throws if a reply was wrong
                client.set(cluster.port(1), "filler", "x".repeat(20_000));
                return acknowledged.get() > 50 && nodes().allMatch(node -> number(cluster, node, "floor_slot") > 0);
            });
            nodes().forEach(cluster::kill);
            load.join();

            cluster.restartStopped(FLUSHING);

            int last = acknowledged.get() + 1; // its outcome was unknown
            for (int number = last - 30; number <= last + 3; number++) {
                assertEquals(":" + number, client.callUntilAnswered(cluster.port(number % 3), increment(number)));
            }
            for (int node = 0; node < KvCluster.NODES; node++) {
                assertEquals(Integer.toString(last + 3), client.callUntilAnswered(cluster.port(node), "GET counter"));
                assertEquals(0, number(cluster, node, "snapshot_slot"), cluster.logText(node));
                assertEquals(List.of(), filesNamed(node, "snapshot-.*|native|librocksdb.*"));
            }
        }
    }

    private static void incrementUntilFailure(int port, AtomicInteger acknowledged) {
        try (KvClient client = new KvClient()) {
            while (true) {
                int number = acknowledged.get() + 1;
                KvClient.Answer answer = client.call(port, increment(number));
                if (answer.outcome() == KvClient.Outcome.ACKNOWLEDGED) {
                    assertEquals(":" + number, answer.reply());
                    acknowledged.set(number);
                } else if (!answer.reply().startsWith("-")) {
                    return;
                }
            }
        }
    }

    private static String increment(int number) {
        return "ONCE counting " + number + " INCR counter";
    }

    @Test
    void clusterOfTheFirstReleaseMigratesNodeByNode() throws IOException {
        Archives.extract(ARCHIVES.resolve("format-1.zip"), home);
        try (KvCluster cluster = KvCluster.start(home, List.of(), KvCluster.NODES);
                KvClient client = new KvClient()) {
            for (int node = 0; node < KvCluster.NODES; node++) {
                cluster.stop(node);
                cluster.embed(node, ON_DISK);
                cluster.awaitReady(node);
                assertTrue(Files.isDirectory(data(node).resolve("store/current")));
                // Members compare the results of these commands at the next restart, or after 256 slots.
                for (int i = 0; i < (node == 2 ? 100 : 10); i++) {
                    client.callUntilAnswered(cluster.port(node), "APPEND k" + i + " x");
                    client.callUntilAnswered(cluster.port(node), "GETEX k" + (100 + i) + " EX 10000");
                    client.callUntilAnswered(cluster.port(node), "INCR n");
                }
                if (node == 0) {
                    client.callUntilAnswered(cluster.port(1), "BGSAVE"); // the next node imports version 2
                }
                assertEqualMembers(cluster, client);
            }
            assertEquals("920", client.callUntilAnswered(cluster.port(0), "GET n"));
            assertEquals(":5", client.callUntilAnswered(cluster.port(0), "ONCE billing-7 5 incr invoices"));
        }
    }

    private static void assertEqualMembers(KvCluster cluster, KvClient client) {
        for (int node = 1; node < KvCluster.NODES; node++) {
            for (String read : List.of("DBSIZE", "KEYS *", "SCAN 0 COUNT 500", "MGET k1 k7 k100 n big")) {
                assertEquals(
                        client.callUntilAnswered(cluster.port(0), read),
                        client.callUntilAnswered(cluster.port(node), read));
            }
            assertEquals(cluster.info(0, "store_bytes"), cluster.info(node, "store_bytes"));
        }
        nodes().forEach(cluster::awaitReady); // a member with other results would have stopped
    }

    @Test
    void backupOfAStoreIsRestoredWithItsSessions() throws Exception {
        int[] ports = KvCluster.freePorts(2);
        String backup = home.resolve("backup").toString();
        KvServer first = serve("first", ports[0], "--store=disk");
        try (first;
                KvClient client = new KvClient()) {
            assertEquals(":1", client.callUntilAnswered(ports[0], increment(1)));
            client.callUntilAnswered(ports[0], "BGSAVE");
            KvCluster.await(
                    "a snapshot",
                    () -> !client.callUntilAnswered(ports[0], "LASTSAVE").equals(":0"));
            client.callUntilAnswered(ports[0], "SET expiring v EX 10000");
            CommandRun.of("backup", "--data=" + home.resolve("first"), "--to", backup, "--server=127.0.0.1:" + ports[0])
                    .assertSucceeded();
        }
        for (String source : List.of("backup", "first")) {
            String name = "from-" + source;
            CommandRun.of(
                            "restore",
                            "--from=" + home.resolve(source),
                            "--to=" + home.resolve(name),
                            "--id=n1",
                            "--cluster-name=" + name)
                    .assertSucceeded();
            KvServer restored = serve(name, ports[1], "--host=127.0.0.1");
            try (restored;
                    KvClient client = new KvClient()) {
                assertEquals("1 v", client.callUntilAnswered(ports[1], "MGET counter expiring"));
                assertEquals(":1", client.callUntilAnswered(ports[1], increment(1)));
                assertEquals(":2", client.callUntilAnswered(ports[1], increment(2)));
            }
        }
    }

    @Test
    @Tag("thorough")
    void dataOfTheSecondReleaseStartsOnDisk() throws IOException {
        Archives.extract(ARCHIVES.resolve("ff973116.zip"), home);
        try (KvCluster cluster = new KvCluster(home);
                KvClient client = new KvClient()) {
            cluster.embed(3, List.of("--advertise", cluster.memberAddress(3), "--store=disk"));
            nodes().forEach(node -> cluster.embed(node, ON_DISK));
            for (int node = 0; node <= KvCluster.NODES; node++) {
                cluster.awaitReady(node);
                SecondReleaseData.assertStateOfCluster(cluster.port(node));
            }
            assertEquals(":5", client.callUntilAnswered(cluster.port(2), "ONCE billing-7 5 incr invoices"));
        }
    }

    @Test
    void damagedStoreStopsTheStartAndStays() throws Exception {
        int[] ports = KvCluster.freePorts(2);
        KvServer server = serve("n1", ports[0], "--store=disk");
        try (server;
                KvClient client = new KvClient()) {
            client.callUntilAnswered(ports[0], "SET a 1");
        }
        Path pointer = data(0).resolve("store/current/CURRENT");
        Files.delete(pointer);
        List<String> tables = filesNamed(0, ".*sst");

        CommandRun.of(
                        "server",
                        "--id=n1",
                        "--cluster=n1=127.0.0.1:" + ports[1],
                        "--cluster-name=n1",
                        "--data=" + data(0),
                        "--port=" + ports[0])
                .assertFailed(4, "current cannot be opened");

        assertFalse(tables.isEmpty() || Files.exists(pointer));
        assertEquals(tables, filesNamed(0, ".*sst"));
    }

    private KvServer serve(String name, int port, String option) throws Exception {
        return ParsedOptions.of(
                        new ServerCommand(),
                        "--id=n1",
                        "--cluster=n1=127.0.0.1:" + KvCluster.freePorts(1)[0],
                        "--cluster-name=" + name,
                        "--data=" + home.resolve(name),
                        "--port=" + port,
                        option)
                .start();
    }

    private static IntStream nodes() {
        return IntStream.range(0, KvCluster.NODES);
    }

    private static long number(KvCluster cluster, int node, String field) {
        return Long.parseLong(cluster.info(node, field));
    }

    private Path data(int node) {
        return home.resolve("n" + (node + 1));
    }

    private List<String> filesNamed(int node, String pattern) throws IOException {
        return Stream.concat(
                        StorePair.filesIn(data(node)).stream(),
                        StorePair.filesIn(data(node).resolve("store/current")).stream())
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches(pattern))
                .toList();
    }
}
