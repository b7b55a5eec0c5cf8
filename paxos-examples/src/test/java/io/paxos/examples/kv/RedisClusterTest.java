// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.HashSlots;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The replies of four hosts with four groups. Group 1 lives on n1, n2 and n3, so n4 redirects its keys. */
@Timeout(120)
class RedisClusterTest {

    private static final String CROSS_SLOT = "-CROSSSLOT Keys in request don't hash to the same slot";
    private static final String ABORTED = "-EXECABORT Transaction discarded because of previous errors.";

    @TempDir
    static Path home;

    private static KvHosts hosts;

    /** The hash tag of group 1, which n1 leads. */
    private static String one;

    /** The hash tag of group 2, which n1 leads too. */
    private static String two;

    @BeforeAll
    static void start() throws Exception {
        // A long election timeout keeps the owners stable on a busy machine.
        hosts = new KvHosts(home, 4, "--groups=4", "--election-timeout=1s");
        hosts.embedAll();
        hosts.move(1, 1, 2, 3);
        hosts.move(2, 1, 2, 4);
        hosts.move(3, 3, 4, 1);
        hosts.move(4, 4, 2, 3);
        one = hosts.tagOf(1);
        two = hosts.tagOf(2);
    }

    @AfterAll
    static void stop() {
        hosts.close();
    }

    private static String moved(String key, int owner) {
        return "-MOVED " + HashSlots.of(key) + " 127.0.0.1:" + hosts.port(owner);
    }

    @Test
    void everyVoterServesAKeyAndOtherHostsRedirectToTheLeader() {
        String key = one + "served";
        assertEquals(":1", hosts.ask(1, "INCR " + key));
        assertEquals(":2", hosts.ask(2, "INCR " + key));
        assertEquals(moved(key, 1) + " | " + moved(key, 1), hosts.ask(4, "INCR " + key, "GET " + key));
        assertEquals("$1 2", hosts.ask(3, "GET " + key));
        assertEquals("+OK | +OK | " + moved(key, 1), hosts.ask(4, "READONLY", "ASKING", "GET " + key));
    }

    @Test
    void repliesOfAPipelineOverSeveralGroupsStayInOrder() throws IOException {
        List<String> commands = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        String absent = hosts.tagOf(3) + "piped";
        for (int i = 1; i <= 400; i++) {
            commands.addAll(List.of("INCR " + one + "piped", "INCR " + absent, "DECR " + two + "piped", "ECHO x"));
            expected.addAll(List.of(":" + i, moved(absent, 3), ":" + -i, "$1 x"));
            if (i % 100 == 0) {
                commands.addAll(List.of("GET " + one + "piped", "GET " + two + "piped"));
                expected.addAll(List.of("$3 " + i, "$4 " + -i));
            }
        }
        try (RespSocket client = hosts.connect(2)) {
            assertEquals(expected, client.pipeline(commands));
        }
    }

    @Test
    void writeDoesNotOvertakeOneWithAUnixTimeInItsGroup() {
        String later = " PXAT " + (System.currentTimeMillis() + 600_000);
        assertEquals(
                "+OK | +OK | :2 | :6 | $1 2 | $1 6",
                hosts.ask(
                        2,
                        "SET " + one + "held 1" + later,
                        "SET " + two + "held 5" + later,
                        "INCR " + one + "held",
                        "INCR " + two + "held",
                        "GET " + one + "held",
                        "GET " + two + "held"));
    }

    @Test
    void keysOfDifferentHashSlotsAreRefusedEvenInOneGroup() {
        assertEquals(hosts.host(1).groupOf("b"), hosts.host(1).groupOf("f"));
        for (String command : List.of("MGET b f", "MSET b 1 f 2", "DEL b f", "EXISTS b f", "WATCH b f")) {
            assertEquals(CROSS_SLOT, hosts.ask(1, command), command);
        }
        assertEquals("+OK | *2 $1 f $1 b", hosts.ask(1, "MSET {b}1 f {b}2 b", "MGET {b}1 {b}2"));
    }

    @Test
    void transactionStaysWithinOneHashSlot() {
        String first = "INCR " + one + "tx";
        String second = "INCR " + two + "tx";
        assertEquals(
                "+OK | +QUEUED | +QUEUED | " + CROSS_SLOT + " | +OK | +QUEUED | +QUEUED | *2 +PONG :1",
                hosts.ask(2, "MULTI", first, second, "EXEC", "MULTI", "PING", second, "EXEC"));
        assertEquals(
                "+OK | :2 | +OK | +QUEUED | " + CROSS_SLOT,
                hosts.ask(2, "WATCH " + one, second, "MULTI", second, "EXEC"));
        assertEquals("+OK | " + CROSS_SLOT, hosts.ask(2, "WATCH " + one, "WATCH " + two));
        assertEquals("+OK | " + moved(one, 1) + " | " + ABORTED, hosts.ask(4, "MULTI", first, "EXEC"));
        assertEquals("+OK | +OK | +QUEUED | *1 :1", hosts.ask(2, "WATCH " + one, "MULTI", first, "EXEC"));
        assertEquals("+OK | +QUEUED | *1 +PONG", hosts.ask(4, "MULTI", "PING", "EXEC"));
        assertTrue(hosts.ask(1, "MULTI", "DBSIZE", "EXEC").endsWith("not allowed in a transaction | " + ABORTED));
    }

    @Test
    void watchNoticesAWriteThroughAnotherHost() throws IOException {
        try (RespSocket client = hosts.connect(2)) {
            assertEquals("+OK", client.ask("WATCH " + one + "watched"));
            assertEquals(":1", hosts.ask(3, "INCR " + one + "watched"));
            assertEquals("+OK | +QUEUED | *-1", client.ask("MULTI", "INCR " + one + "watched", "EXEC"));
        }
    }

    @Test
    void onceIsRoutedByItsNameAndTakesEffectOnce() {
        String command = "ONCE " + one + "me 1 INCR " + one + "once";
        assertEquals(moved(one, 1), hosts.ask(4, command));
        assertEquals(":1", hosts.ask(2, command));
        assertEquals(":1", hosts.ask(3, command));
        assertTrue(hosts.ask(1, "ONCE me 1 INCR " + one).startsWith("-CROSSSLOT the name and the keys of ONCE"));
    }

    @Test
    void listingsOfAllHostsTogetherCoverEachKeyOnce() throws IOException {
        int[] owners = {1, 1, 3, 4};
        List<String> keys =
                IntStream.range(0, 200).mapToObj(i -> "listed" + i).sorted().toList();
        for (int host = 1; host <= 4; host++) {
            int owner = host;
            String[] writes = keys.stream()
                    .filter(key -> owners[hosts.host(1).groupOf(key) - 1] == owner)
                    .map(key -> "SET " + key + " v")
                    .toArray(String[]::new);
            assertFalse(writes.length > 0 && hosts.ask(host, writes).contains("-"));
        }
        List<String> listed = new ArrayList<>();
        List<String> scanned = new ArrayList<>();
        for (int host = 1; host <= 4; host++) {
            try (RespSocket client = hosts.connect(host)) {
                client.send("KEYS listed*\r\nKEYS *\r\nDBSIZE");
                client.value().elements().forEach(key -> listed.add(key.text()));
                assertEquals(":" + client.value().elements().size(), client.reply());
                scanned.addAll(scan(client));
            }
        }
        assertEquals(keys, listed.stream().sorted().toList());
        assertEquals(keys, scanned.stream().sorted().toList());
        assertEquals(":0 | *0 | *2 $1 0 *0", hosts.ask(2, "DBSIZE", "KEYS *", "SCAN 0"));
        assertEquals("*2 $1 0 *0 | *2 $1 0 *0", hosts.ask(1, "SCAN 18446744073709551615", "SCAN 0 TYPE set"));
    }

    private static List<String> scan(RespSocket client) {
        List<String> keys = new ArrayList<>();
        String cursor = "0";
        do {
            client.send("SCAN " + cursor + " MATCH listed* COUNT 7");
            List<RespValue> page = client.value().elements();
            cursor = page.get(0).text();
            assertTrue(Long.parseLong(cursor) < 1L << 53, "a double holds the cursor");
            page.get(1).elements().forEach(key -> keys.add(key.text()));
        } while (!cursor.equals("0"));
        return keys;
    }

    @Test
    void keysExpireInAnIdleGroup() {
        assertEquals("+OK", hosts.ask(2, "SET " + two + "brief v PX 30"));
        KvCluster.await(
                "the expiry", () -> hosts.ask(4, "EXISTS " + two + "brief").equals(":0"));
    }

    private static String idOf(int host) throws Exception {
        byte[] name = ("paxos-kv n" + host).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(name));
    }

    private static String range(int first, int last, int host) throws Exception {
        return " *3 :" + first + " :" + last + " *4 $9 127.0.0.1 :" + hosts.port(host) + " $40 " + idOf(host) + " *0";
    }

    private static String line(int host, String flags, String ranges) throws Exception {
        return idOf(host) + " 127.0.0.1:" + hosts.port(host) + "@0 " + flags + " - 0 0 " + host + " connected" + ranges;
    }

    @Test
    void clusterSubcommandsShowEachHostAsAMaster() throws Exception {
        assertEquals(
                "*4" + range(0, 4095, 1) + range(4096, 8191, 1) + range(8192, 12287, 3) + range(12288, 16383, 4),
                hosts.ask(2, "CLUSTER SLOTS"));
        assertEquals("$40 " + idOf(2) + " | :12182", hosts.ask(2, "CLUSTER MYID", "CLUSTER KEYSLOT foo"));
        try (RespSocket client = hosts.connect(2)) {
            client.send("CLUSTER NODES\r\nCLUSTER SHARDS");
            assertEquals(
                    List.of(
                            line(1, "master", " 0-4095 4096-8191"),
                            line(2, "myself,master", ""),
                            line(3, "master", " 8192-12287"),
                            line(4, "master", " 12288-16383")),
                    client.value().text().lines().toList());
            assertEquals(
                    "*4 $5 slots *2 :8192 :12287 $5 nodes *1 *14 $2 id $40 " + idOf(3) + " $4 port :" + hosts.port(3)
                            + " $2 ip $9 127.0.0.1 $8 endpoint $9 127.0.0.1 $4 role $6 master"
                            + " $18 replication-offset :0 $6 health $6 online ",
                    client.value().elements().get(2).toString().replace("\r\n", " "));
        }
        assertTrue(hosts.ask(2, "CLUSTER INFO").contains("cluster_state:ok cluster_slots_assigned:16384"));
        assertEquals(
                "-ERR unknown subcommand 'meet' of CLUSTER"
                        + " | -ERR wrong number of arguments for 'cluster|keyslot' command",
                hosts.ask(2, "CLUSTER meet", "CLUSTER KEYSLOT"));
    }

    /** Returns the end of a command's description, with its key specification. */
    private static String keys(String flags, int last, int step) {
        return " *0 *0 *1 *6 $5 flags " + flags + " $12 begin_search *4 $4 type $5 index $4 spec *2 $5 index :1"
                + " $9 find_keys *4 $4 type $5 range $4 spec *6 $7 lastkey :" + last + " $7 keystep :" + step
                + " $5 limit :0 *0 ";
    }

    @Test
    void handshakeReportsTheClusterModeAndKeyPositions() {
        assertTrue(hosts.ask(1, "HELLO").contains("$4 mode $7 cluster"));
        String info = hosts.ask(1, "INFO");
        for (String field : List.of("redis_mode:cluster", "cluster_enabled:1", "loading:0", "groups_led:2")) {
            assertTrue(info.contains(field), info);
        }
        assertEquals(
                "*5 *10 $3 get :2 *1 +readonly :1 :1 :1" + keys("*2 +RO +access", 0, 1)
                        + "*10 $4 mset :-3 *1 +write :1 :-1 :2" + keys("*2 +OW +update", -1, 2)
                        + "*10 $4 once :-4 *1 +write :1 :1 :1" + keys("*3 +RW +access +update", 0, 1)
                        + "*10 $4 ping :-1 *0 :0 :0 :0 *0 *0 *0 *0 $-1",
                hosts.ask(1, "COMMAND INFO get mset once ping absent"));
        assertTrue(
                hosts.ask(1, "COMMAND").startsWith(hosts.ask(1, "COMMAND COUNT").replace(':', '*') + " "));
    }

    @Test
    void commandsForOneLogNameTheirCounterpart() {
        assertTrue(hosts.ask(1, "MEMBER LIST").contains("use 'paxos-kv host'"));
        assertTrue(hosts.ask(1, "FAILOVER").contains("'paxos-kv group move'"));
        CommandRun.of("member", "remove", "n2", "--server=127.0.0.1:" + hosts.port(1))
                .assertFailed(1, "use 'paxos-kv host'");
    }

    @Test
    void bgsaveCoversAllGroupsOfTheHost() {
        assertEquals("+Background saving started", hosts.ask(3, "BGSAVE"));
        KvCluster.await(
                "a snapshot of each group", () -> !hosts.ask(3, "LASTSAVE").equals(":0"));
    }
}
