// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.KvCluster.NO_EARLY_SNAPSHOTS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.internal.journal.InspectedJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Starts this build on the data directories of released versions. See {@code resources/compatibility/README.md}. */
@Tag("slow")
class ReleasedDataIT {

    private static final Path ARCHIVES = Path.of("src", "test", "resources", "compatibility");
    private static final int TIMEOUT_MILLIS = 60_000;

    @TempDir
    Path home;

    @Test
    void everyNodeOpensFormatOneCompletely() throws IOException {
        Archives.extract(ARCHIVES.resolve("format-1.zip"), home);
        try (KvCluster cluster = KvCluster.start(home, List.of(NO_EARLY_SNAPSHOTS), 2);
                KvClient client = new KvClient()) {
            for (int node = 0; node < KvCluster.NODES; node++) {
                // The values alone prove too little: a node can replace an unreadable file from its log or its peers.
                assertEquals("551", cluster.info(node, "snapshot_slot"), cluster.logText(node));
                assertEquals("0", cluster.info(node, "damaged_places"), cluster.logText(node));
                assertValues(cluster.port(node));
            }
            assertEquals(":5", client.callUntilAnswered(cluster.port(0), "ONCE billing-7 5 incr invoices"));
            assertEquals("5", client.callUntilAnswered(cluster.port(1), "GET invoices"));
            assertEquals(":6", client.callUntilAnswered(cluster.port(2), "ONCE billing-7 6 incr invoices"));
        }
    }

    /**
     * The first release reports these counts. A running cluster cannot show them: all votes of this sample were chosen,
     * so it would also serve the right values if it mistook votes for chosen values.
     */
    @Test
    void recordsOfFormatOneKeepTheirTypes() throws IOException {
        Archives.extract(ARCHIVES.resolve("format-1.zip"), home);
        Map<String, Integer> counts = new TreeMap<>();
        InspectedJournal.of(home.resolve("n1"), () -> 0, new InspectedJournal.Listener() {
            @Override
            public void record(InspectedJournal.Line line) {
                counts.merge(line.type(), 1, Integer::sum);
            }
        });
        assertEquals(Map.of("promise", 1, "accept", 852, "known chosen", 827, "idle mark", 10), counts);
    }

    /** The log of this sample is trimmed, so the values prove that each node has read a snapshot. */
    @Test
    void everyNodeOpensFormatTwoCompletely() throws IOException {
        Archives.extract(ARCHIVES.resolve("format-2.zip"), home);
        try (KvCluster cluster = KvCluster.start(home, List.of(), 2);
                KvClient client = new KvClient()) {
            for (int node = 0; node < KvCluster.NODES; node++) {
                int port = cluster.port(node);
                assertEquals("0", cluster.info(node, "damaged_places"), cluster.logText(node));
                assertEquals(":5", client.callUntilAnswered(port, "DBSIZE"));
                assertEquals("3 3 3 $-1 v", client.callUntilAnswered(port, "MGET a b c d expiring"));
                assertEquals(":-1", client.callUntilAnswered(port, "TTL a"));
                for (String key : List.of("expiring", "c")) { // both expire after 63 years
                    assertTrue(
                            Long.parseLong(client.callUntilAnswered(port, "TTL " + key)
                                            .substring(1))
                                    > 0,
                            key);
                }
            }
            assertEquals(":1", client.callUntilAnswered(cluster.port(0), "ONCE billing-7 1 incr invoices"));
        }
    }

    /** Node n1 starts from a restored snapshot. The other nodes start from snapshots with a member table. */
    @Test
    void everyNodeOpensFormatThreeCompletely() throws IOException {
        Archives.extract(ARCHIVES.resolve("format-3.zip"), home);
        List<String> snapshotSlots = List.of("1798199169577000", "1798199169578041", "1798199169578041");
        try (KvCluster cluster =
                        KvCluster.start(home, List.of("--cluster-name=restored", NO_EARLY_SNAPSHOTS), KvCluster.NODES);
                KvClient client = new KvClient()) {
            for (int node = 0; node < KvCluster.NODES; node++) {
                int port = cluster.port(node);
                assertEquals(":8", client.callUntilAnswered(port, "DBSIZE"));
                assertEquals(
                        "3 1 yes yes 2", client.callUntilAnswered(port, "MGET a invoices in-snapshot in-log parcels"));
                assertEquals(snapshotSlots.get(node), cluster.info(node, "snapshot_slot"));
                assertEquals("0", cluster.info(node, "damaged_places"));
                assertEquals("5", cluster.info(node, "membership_version"));
                assertEquals("[n1, n2, n3]", cluster.info(node, "voters"));
                assertEquals(":2", client.callUntilAnswered(port, "ONCE shipping-3 2 incr parcels"));
            }
            cluster.stop(0); // the next write needs the votes of both nodes that joined
            assertEquals(":3", client.callUntilAnswered(cluster.port(1), "ONCE shipping-3 3 incr parcels"));
        }
    }

    /** The cluster was killed. Only n1 has a recent snapshot, so the other nodes replay their logs. */
    @Test
    void everyNodeOpensTheDataOfTheSecondReleaseCompletely() throws IOException {
        Archives.extract(ARCHIVES.resolve("ff973116.zip"), home);
        List<String> snapshotSlots = List.of("3581", "5", "5", "1024");
        try (KvCluster cluster = new KvCluster(home);
                KvClient client = new KvClient()) {
            cluster.embed(3, List.of("--advertise", cluster.memberAddress(3), NO_EARLY_SNAPSHOTS));
            IntStream.range(0, KvCluster.NODES).forEach(node -> cluster.embed(node, List.of(NO_EARLY_SNAPSHOTS)));
            for (int node = 0; node < snapshotSlots.size(); node++) {
                cluster.awaitReady(node);
                SecondReleaseData.assertStateOfCluster(cluster.port(node));
                assertEquals(snapshotSlots.get(node), cluster.info(node, "snapshot_slot"));
                assertEquals("0", cluster.info(node, "damaged_places"));
                assertEquals("[n1, n2, n4]", cluster.info(node, "voters"));
                assertEquals("[n3]", cluster.info(node, "learners"));
            }
            cluster.stop(0); // the next writes need the vote of the node that joined
            assertSessionContinues(client, cluster.port(2));
        }
    }

    @Test
    void theBackupOfTheSecondReleaseIsRestoredCompletely() throws Exception {
        Archives.extract(ARCHIVES.resolve("ff973116.zip"), home);
        String backup = home.resolve("n1.backup").toString();
        String data = home.resolve("restored").toString();
        CommandRun.of("restore", "--from", backup, "--to", data, "--id=n1", "--cluster-name=restored")
                .assertSucceeded();
        int[] ports = KvCluster.freePorts(2);
        KvServer server = ParsedOptions.of(
                        new ServerCommand(),
                        "--id=n1",
                        "--cluster=n1=127.0.0.1:" + ports[1],
                        "--cluster-name=restored",
                        "--data=" + data,
                        "--port=" + ports[0])
                .start();
        try (server;
                KvClient client = new KvClient()) {
            assertEquals("5", client.callUntilAnswered(ports[0], "GET invoices"));
            SecondReleaseData.assertStateOfBackup(ports[0]);
            assertSessionContinues(client, ports[0]);
        }
    }

    private static void assertSessionContinues(KvClient client, int port) {
        assertEquals(":5", client.callUntilAnswered(port, "ONCE billing-7 5 incr invoices"));
        assertEquals(":6", client.callUntilAnswered(port, "ONCE billing-7 6 incr invoices"));
    }

    private static void assertValues(int port) {
        try (Jedis redis = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS)) {
            assertEquals(3_006, redis.dbSize());
            for (int first = 0; first < 3_000; first += 500) {
                List<String> values = redis.mget(IntStream.range(first, first + 500)
                        .mapToObj(i -> "k" + i)
                        .toArray(String[]::new));
                for (int i = first; i < first + 500; i++) {
                    assertEquals(i == 7 ? null : "v" + i, values.get(i - first)); // k7 was deleted
                }
            }
            assertEquals("800", redis.get("n"));
            assertEquals("x".repeat(300_000), redis.get("big"));
            assertArrayEquals(new byte[] {0, 1, '\r', '\n', -1}, redis.get(new byte[] {'b', 'i', 'n', 0, -1}));
            assertEquals("значение", redis.get("ключ"));
            assertEquals("yes", redis.get("after-snapshot"));
        }
    }
}
