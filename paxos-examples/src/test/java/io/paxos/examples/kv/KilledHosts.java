// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.cluster.HostBackend;
import io.paxos.internal.facade.node.DetailedStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Checks the sample data of {@code paxos-kv} hosts that were killed under load. The archives of versions 0.4.0 and
 * 0.5.0 have the same history. Their last acknowledged writes are only in the host logs.
 */
final class KilledHosts {
    static final Path ARCHIVES = Path.of("src", "test", "resources", "compatibility");
    static final List<String> FOUNDING = List.of("--groups=4", "--zones=n1=a,n2=b,n3=c", "--commit-time");

    private static final Pattern KEY_OF_LOAD = Pattern.compile(".*}(load|out|in)");
    private static final long LIFETIME_UNIT_SECONDS = 1_000_000;

    /**
     * What one writer had done at the kill.
     *
     * @param appended its last acknowledged {@code ONCE {Tx}writer N APPEND {Tx}load "N,"}
     * @param sent the last such command that it had sent
     * @param transfers its acknowledged transactions from {@code {T}out} to the partner. One more was in flight
     */
    record Writer(String tag, int appended, int sent, String partner, int transfers) {}

    private final Path home;
    private final String state;
    private final int parent;
    private final int suffix;

    /**
     * @param home the directory of the extracted archive
     * @param state the expected result of {@link #stateAt}
     * @param parent the group from which group 5 was split. It has the hold
     * @param suffix the number at the end of the names of the hold and of the sessions
     */
    KilledHosts(Path home, String state, int parent, int suffix) {
        this.home = home;
        this.state = state;
        this.parent = parent;
        this.suffix = suffix;
    }

    static void embed(KvCluster cluster, int host, String... more) {
        List<String> options = new ArrayList<>(FOUNDING);
        options.addAll(cluster.remoteOption(host));
        options.addAll(List.of("--no-format", "--log-reads", "--cross-slot"));
        options.addAll(List.of(more));
        cluster.embed(host, options);
    }

    void assertWholeAndUsable(KvCluster cluster, int fullHosts, List<Writer> writers) throws IOException {
        GroupOperator operator = new GroupOperator(cluster, home);
        operator.await(fullHosts == 2 ? "status @1,@2" : "status @1,@2,@3", 0);
        for (int host = 0; host < fullHosts; host++) {
            assertEquals(state, stateAt(cluster.port(host)), "n" + (host + 1));
            HostBackend backend = (HostBackend) cluster.server(host).backend();
            assertEquals(
                    parent, backend.host().layout().originOf(5).orElseThrow().parent());
            assertEquals(
                    List.of(hold()),
                    DetailedStatus.of(backend.host()
                                    .group(parent)
                                    .orElseThrow()
                                    .node()
                                    .status())
                            .holds());
        }
        try (KvClient client = new KvClient()) {
            writers.forEach(writer -> assertContinues(writer, client, cluster.port(1)));
            assertCopyContinues(cluster);

            operator.run("group split 5 --server @2").assertSucceeded();
            cluster.stop(0);
            for (Writer writer : writers) {
                assertEquals(":90", client.callUntilAnswered(cluster.port(1), billing(writer.tag, 9)));
            }
        }
    }

    /** Returns the number of keys, and the hash of one RESP array for each: its name, value and rounded lifetime. */
    static String stateAt(int port) throws IOException {
        try (RespSocket redis = new RespSocket(port)) {
            TreeSet<String> keys = listKeys(redis).stream()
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

    /** Right after a restore, the host may not know a leader for each group yet. */
    private static List<RespValue> listKeys(RespSocket redis) throws IOException {
        long deadlineNanos = System.nanoTime() + KvHosts.TIMEOUT.toNanos();
        while (true) {
            redis.send("KEYS *");
            RespValue reply = redis.value();
            if (!reply.line().matches("-(CLUSTERDOWN|TRYAGAIN) .*") || System.nanoTime() - deadlineNanos > 0) {
                assertEquals('*', reply.type(), reply.line());
                return reply.elements();
            }
            System.out.println("KEYS is repeated after " + reply.line());
            KvCluster.pause(50);
        }
    }

    /** Repeats the commands whose outcome the writer did not learn. Each must take effect once. */
    private void assertContinues(Writer writer, KvClient client, int port) {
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

        assertEquals(":70", client.callUntilAnswered(port, billing(writer.tag, 7)));
        assertEquals(":80", client.callUntilAnswered(port, billing(writer.tag, 8)));
    }

    private String billing(String tag, int number) {
        return "ONCE {" + tag + "}billing-" + suffix + " " + number + " INCRBY {" + tag + "}invoices 10";
    }

    private String hold() {
        return "audit-" + suffix;
    }

    /** Checks the server into which {@code backup/} was restored. */
    void assertRestored(int port) {
        try (KvClient client = new KvClient()) {
            assertEquals("x".repeat(300_000), client.callUntilAnswered(port, "GET big"));
            for (String tag : List.of("a", "b", "c", "d")) {
                assertEquals(":50", client.callUntilAnswered(port, billing(tag, 5)));
                assertEquals(":60", client.callUntilAnswered(port, billing(tag, 6)));
            }
        }
    }

    private void assertCopyContinues(KvCluster cluster) throws IOException {
        Path copy = home.resolve("audit.txt");
        List<String> before = entriesOf(copy);
        String server = "--servers=127.0.0.1:" + cluster.remotePort(0);

        CommandRun.of("log", "copy", server, "--group=" + parent, "--hold=" + hold(), copy.toString())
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
}
