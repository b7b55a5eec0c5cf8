// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.examples.kv.KvClient.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes to a real cluster until its logs are trimmed. A killed node must restart from its own snapshot. A node that
 * lags too far or has lost its directory must fetch a snapshot from another node (S22, R1, R7).
 */
@Tag("slow")
class SnapshotIT {

    private static final int AWAY = 2;

    /** The snapshot interval is much smaller than the amount of data that the test writes. */
    private static final List<String> OPTIONS =
            List.of("--snapshot-every", Integer.toString(Effort.of(400_000, 1_000_000)));

    private static final int VALUE_BYTES = 20_000;
    private static final int KEYS_PER_READ = 50;

    @TempDir
    Path home;

    private final KvClient client = new KvClient();
    private final List<String> written = new ArrayList<>();

    @Test
    void theStateOutlivesTheLog() throws IOException {
        try (client;
                KvCluster cluster = KvCluster.start(home, OPTIONS, 1)) {
            assertEquals(":0", client.call(cluster.port(0), "LASTSAVE").reply());
            writeUntilTrimmed(cluster, 0, 0);
            writeUntilTrimmed(cluster, 1, 0);

            killedNodeBeginsFromItsSnapshot(cluster);
            nodeThatWasAwayIsSentTheState(cluster);
            nodeWhoseDirectoryWasLostIsSentTheState(cluster);
            saveOnDemand(cluster);
        }
    }

    private void killedNodeBeginsFromItsSnapshot(KvCluster cluster) {
        cluster.kill(1);
        cluster.start(1, OPTIONS);
        cluster.awaitReady(1);
        assertTrue(number(cluster, 1, "floor_slot") > 0);
        assertFalse(received(cluster, 1), "the node uses its own snapshot");
        assertEverythingIsThere(cluster, 1);
    }

    private void nodeThatWasAwayIsSentTheState(KvCluster cluster) {
        long known = number(cluster, AWAY, "known_chosen_slot");
        cluster.kill(AWAY);
        writeUntilTrimmed(cluster, 0, known);
        writeUntilTrimmed(cluster, 1, known);
        cluster.start(AWAY, OPTIONS);
        cluster.awaitReady(AWAY);
        assertTrue(received(cluster, AWAY));
        KvCluster.await("trimmed log", () -> number(cluster, AWAY, "floor_slot") > known);
        KvCluster.await(
                "end of the fetch", () -> cluster.info(AWAY, "snapshot_fetch").equals("none"));
        assertEverythingIsThere(cluster, AWAY);
    }

    private void nodeWhoseDirectoryWasLostIsSentTheState(KvCluster cluster) throws IOException {
        cluster.kill(AWAY);
        cluster.wipe(AWAY);
        Files.delete(cluster.log(AWAY).toPath());
        cluster.start(AWAY, List.of("--join", OPTIONS.get(0), OPTIONS.get(1)));
        cluster.awaitReady(AWAY);
        assertEquals("follower_without_vote", cluster.info(AWAY, "role"));
        assertTrue(received(cluster, AWAY));
        assertEverythingIsThere(cluster, AWAY);

        cluster.kill(AWAY);
        Files.delete(cluster.log(AWAY).toPath());
        cluster.start(AWAY, OPTIONS);
        cluster.awaitReady(AWAY);
        assertFalse(received(cluster, AWAY), "the node kept the fetched snapshot");
        assertEverythingIsThere(cluster, AWAY);
    }

    private void saveOnDemand(KvCluster cluster) {
        write(cluster, 0);
        long before = number(cluster, 0, "snapshot_slot");
        assertEquals(
                "+Background saving started",
                client.call(cluster.port(0), "BGSAVE").reply());
        KvCluster.await("a snapshot", () -> number(cluster, 0, "snapshot_slot") > before);
        long saved =
                Long.parseLong(client.call(cluster.port(0), "LASTSAVE").reply().substring(1));
        long ageSeconds = System.currentTimeMillis() / 1_000 - saved;
        assertTrue(ageSeconds >= 0 && ageSeconds < 60, "seconds since the snapshot: " + ageSeconds);
    }

    // ---- writing and checking values ------------------------------------------------------------------------

    private void writeUntilTrimmed(KvCluster cluster, int node, long above) {
        KvCluster.await("a floor above " + above, () -> {
            write(cluster, node);
            return number(cluster, node, "floor_slot") > above;
        });
    }

    private void write(KvCluster cluster, int node) {
        String key = "key-" + written.size();
        // A write with an unknown outcome is repeated, so that the number of keys is certain.
        KvCluster.await(
                "write of " + key,
                () -> client.set(cluster.port(node), key, value(key)).outcome() == Outcome.ACKNOWLEDGED);
        written.add(key);
    }

    private static String value(String key) {
        return key + "x".repeat(VALUE_BYTES - key.length());
    }

    private void assertEverythingIsThere(KvCluster cluster, int node) {
        client.close(); // the node has restarted, so the client must reconnect
        assertEquals(":" + written.size(), client.callUntilAnswered(cluster.port(node), "DBSIZE"));
        for (int first = 0; first < written.size(); first += KEYS_PER_READ) {
            List<String> keys = written.subList(first, Math.min(written.size(), first + KEYS_PER_READ));
            String[] values = client.callUntilAnswered(cluster.port(node), "MGET " + String.join(" ", keys))
                    .split(" ", -1);
            for (int i = 0; i < keys.size(); i++) {
                assertEquals(value(keys.get(i)), values[i], keys.get(i));
            }
        }
    }

    private static long number(KvCluster cluster, int node, String field) {
        return Long.parseLong(cluster.info(node, field));
    }

    private static boolean received(KvCluster cluster, int node) {
        return cluster.logText(node).contains("receives snapshot");
    }
}
