// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.cluster.HostBackend;
import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts this build on servers of commit 06647cb7 that were killed under load. Their last acknowledged writes are only
 * in the host logs. The figures come from {@code expected.json} in each archive.
 */
@Timeout(300)
class FourthReleaseServersIT {
    private static final Path ARCHIVES = Path.of("src", "test", "resources", "compatibility");
    private static final List<String> FOUNDING = List.of("--groups=4", "--zones=n1=a,n2=b,n3=c", "--commit-time");
    private static final String STATE = "529 9122e9c11129ee0df378ce27dcbedf1d01b8ce8f1b2a0023b3f065cef17dd3ee";
    private static final Pattern KEY_OF_LOAD = Pattern.compile(".*}(load|out|in)");
    private static final long LIFETIME_UNIT_SECONDS = 1_000_000;

    /**
     * What one writer had done at the kill.
     *
     * @param appended its last acknowledged {@code ONCE {Tx}writer N APPEND {Tx}load "N,"}
     * @param sent the last such command that it had sent
     * @param transfers its acknowledged transactions from {@code {T}out} to the partner. One more was in flight
     */
    private record Writer(String tag, int appended, int sent, String partner, int transfers) {}

    @TempDir
    Path home;

    @Test
    void twoHostsInMemoryAndTheirWitnessHaveEveryAcknowledgedWrite() throws IOException {
        Archives.extract(ARCHIVES.resolve("06647cb7-memory.zip"), home);
        try (Ports.Range ports = Ports.reserve(1941, 3);
                KvCluster cluster = new KvCluster(home).withMemberPorts(ports)) {
            cluster.startWitness(2, FOUNDING.toArray(String[]::new));
            IntStream.range(0, 2).forEach(host -> embed(cluster, host));
            assertWholeAndUsable(
                    cluster,
                    2,
                    List.of(
                            new Writer("b", 520, 528, "d", 7),
                            new Writer("c", 808, 816, "a", 5),
                            new Writer("d", 736, 744, "b", 5),
                            new Writer("a", 521, 528, "c", 5)));
        }
    }

    @Test
    void threeHostsWithStoresHaveEveryAcknowledgedWrite() throws IOException {
        Archives.extract(ARCHIVES.resolve("06647cb7-disk.zip"), home);
        try (Ports.Range ports = Ports.reserve(1981, 3);
                KvCluster cluster = new KvCluster(home).withMemberPorts(ports)) {
            IntStream.range(0, 3).forEach(host -> embed(cluster, host, "--store=disk"));
            assertWholeAndUsable(
                    cluster,
                    3,
                    List.of(
                            new Writer("b", 624, 632, "d", 10),
                            new Writer("c", 608, 616, "a", 5),
                            new Writer("d", 832, 840, "b", 6),
                            new Writer("a", 576, 584, "c", 5)));
        }
    }

    private static void embed(KvCluster cluster, int host, String... more) {
        List<String> options = new ArrayList<>(FOUNDING);
        options.addAll(cluster.remoteOption(host));
        options.addAll(List.of("--no-format", "--log-reads", "--cross-slot"));
        options.addAll(List.of(more));
        cluster.embed(host, options);
    }

    private void assertWholeAndUsable(KvCluster cluster, int fullHosts, List<Writer> writers) throws IOException {
        GroupOperator operator = new GroupOperator(cluster, home);
        operator.await(fullHosts == 2 ? "status @1,@2" : "status @1,@2,@3", 0);
        for (int host = 0; host < fullHosts; host++) {
            assertEquals(STATE, stateAt(cluster.port(host)), "n" + (host + 1));
            HostBackend backend = (HostBackend) cluster.server(host).backend();
            assertEquals(
                    List.of("audit-5"),
                    backend.host().group(2).orElseThrow().node().status().holds());
        }
        try (KvClient client = new KvClient()) {
            writers.forEach(writer -> assertContinues(writer, client, cluster.port(1)));
            assertCopyContinues(cluster);

            operator.run("group split 5 --server @2").assertSucceeded();
            cluster.stop(0);
            for (Writer writer : writers) {
                assertEquals(":90", client.callUntilAnswered(cluster.port(1), billing(writer, 9)));
            }
        }
    }

    /** Returns the number of keys, and the hash of one RESP array for each: its name, value and rounded lifetime. */
    private static String stateAt(int port) throws IOException {
        try (RespSocket redis = new RespSocket(port)) {
            redis.send("KEYS *");
            TreeSet<String> keys = redis.value().elements().stream()
                    .map(RespValue::text)
                    .filter(key -> !KEY_OF_LOAD.matcher(key).matches())
                    .collect(Collectors.toCollection(TreeSet::new));
            StringBuilder arrays = new StringBuilder();
            for (String key : keys) {
                redis.sendWords(List.of(List.of("GET", key), List.of("TTL", key)));
                String value = redis.value().text();
                long seconds = Math.max(0, Long.parseLong(redis.reply().substring(1)));
                long lifetime = (seconds + LIFETIME_UNIT_SECONDS - 1) / LIFETIME_UNIT_SECONDS;
                arrays.append("*3\r\n");
                for (String word : List.of(key, value, Long.toString(lifetime))) {
                    arrays.append("$" + word.length() + "\r\n" + word + "\r\n");
                }
            }
            return keys.size() + " " + ThirdReleaseData.sha256(arrays.toString());
        }
    }

    /** Repeats the commands whose outcome the writer did not learn. Each must take effect once. */
    private static void assertContinues(Writer writer, KvClient client, int port) {
        String tag = "{" + writer.tag + "x}";
        for (int number = writer.appended; number <= writer.sent; number++) {
            client.callUntilAnswered(
                    port, "ONCE " + tag + "writer " + number + " APPEND " + tag + "load " + number + ",");
        }
        assertEquals(
                IntStream.rangeClosed(1, writer.sent).mapToObj(n -> n + ",").collect(Collectors.joining()),
                client.callUntilAnswered(port, "GET " + tag + "load"));

        String pair = client.callUntilAnswered(port, "MGET {" + writer.partner + "}in {" + writer.tag + "}out");
        int received = Integer.parseInt(pair.substring(0, pair.indexOf(' ')));
        assertTrue(received == writer.transfers || received == writer.transfers + 1, writer + ": " + received);
        assertEquals(received + " -" + received, pair);

        assertEquals(":70", client.callUntilAnswered(port, billing(writer, 7)));
        assertEquals(":80", client.callUntilAnswered(port, billing(writer, 8)));
    }

    private static String billing(Writer writer, int number) {
        return "ONCE {" + writer.tag + "}billing-5 " + number + " INCRBY {" + writer.tag + "}invoices 10";
    }

    private void assertCopyContinues(KvCluster cluster) throws IOException {
        Path copy = home.resolve("audit.txt");
        List<String> before = entriesOf(copy);
        String server = "--servers=127.0.0.1:" + cluster.remotePort(0);

        CommandRun.of("log", "copy", server, "--group=2", "--hold=audit-5", copy.toString())
                .assertSucceeded();

        List<String> after = entriesOf(copy);
        assertTrue(after.size() > before.size(), "the copy has not grown");
        assertEquals(before, after.subList(0, before.size()));
    }

    private static List<String> entriesOf(Path copy) throws IOException {
        return Files.readAllLines(copy, ISO_8859_1).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    @Test
    void theConsistentBackupOfTheStoresIsRestored() throws Exception {
        Archives.extract(ARCHIVES.resolve("06647cb7-disk.zip"), "backup/", home);
        int port = Ports.free();
        KvServer server = RestoreTarget.start(home, port, "--groups=4", "--replicas=1", "--restoring", "--store=disk");
        try (server;
                KvClient client = new KvClient()) {
            RestoreTarget.restoreAllGroups(home.resolve("backup"), port);
            assertEquals("x".repeat(300_000), client.callUntilAnswered(port, "GET big"));
            for (String tag : List.of("a", "b", "c", "d")) {
                Writer writer = new Writer(tag, 0, 0, "", 0);
                assertEquals(":50", client.callUntilAnswered(port, billing(writer, 5)));
                assertEquals(":60", client.callUntilAnswered(port, billing(writer, 6)));
            }
        }
    }
}
