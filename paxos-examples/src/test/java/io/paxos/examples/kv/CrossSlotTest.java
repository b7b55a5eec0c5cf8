// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.GroupGateways;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** Three hosts with {@code --cross-slot}, and one replica of each group. Group 1 lives on n1, and so on. */
@Tag("slow")
@Timeout(120)
class CrossSlotTest {

    private static final List<String> ACCOUNTS =
            IntStream.range(0, 8).mapToObj(i -> "account" + i).toList();

    @TempDir
    static Path home;

    private static KvHosts hosts;
    private static final List<String> TAGS = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        hosts = new KvHosts(home, 3, "--groups=3", "--replicas=1", "--cross-slot", "--timeout-millis=30000");
        hosts.embedAll();
        for (int group = 1; group <= 3; group++) {
            hosts.move(group, group);
            TAGS.add(hosts.tagOf(group));
        }
    }

    @AfterAll
    static void stop() {
        hosts.close();
    }

    @BeforeEach
    void erase() {
        assertEquals("+OK | :0", ask("FLUSHALL", "DBSIZE"));
    }

    /** In a command, {@code @2} is the hash tag of group 2. */
    private static String[] expand(String... commands) {
        return Stream.of(commands)
                .map(each -> each.replace("@1", TAGS.get(0))
                        .replace("@2", TAGS.get(1))
                        .replace("@3", TAGS.get(2)))
                .toArray(String[]::new);
    }

    private static String ask(String... commands) {
        return hosts.ask(1, expand(commands)).replace("+QUEUED | ", "");
    }

    @Test
    void theOwnReplicaCatchesUpOnceBeforeItAnswersWeakReadsOfATransactionsKeys() throws IOException {
        long before = localReads();
        try (RespSocket client = hosts.connect(1)) {
            assertEquals("+OK | +OK | $1 a", client.ask(expand("READONLY", "MSET @1 a @2 b", "GET @1")));
            assertEquals(before, localReads());
            assertEquals("$1 a | $1 b", client.ask(expand("GET @1", "GET @2")));
            assertEquals(before + 1, localReads());
        }
    }

    private static long localReads() {
        return Long.parseLong(ask("INFO").replaceFirst("(?s).*reads_local:(\\d+).*", "$1"));
    }

    @Test
    void longCommandsAnswerAsOnOneLog() {
        LongCommandsTest.assertAnswersLikeShortCommands(commands -> hosts.ask(1, commands));
    }

    @Test
    void commandsWithSeveralKeysAnswerAsOnOneLog() {
        assertEquals(
                "+OK | *4 $1 c $1 a $-1 $1 d | :3 | :2 | :1 | :0",
                ask(
                        "MSET @1 a @2 b @3 c @2 d",
                        "MGET @3 @1 absent @2",
                        "EXISTS @1 @2 @2 absent",
                        "DEL @1 @2 @2",
                        "UNLINK @1 @3",
                        "DBSIZE"));
        assertEquals(":1 | :0 | *3 $1 c $1 b $-1", ask("MSETNX @1 a @2 b @1 c", "MSETNX @3 x @2 y", "MGET @1 @2 @3"));
    }

    @Test
    void transactionKeepsTheOrderAndTheErrorsOfItsCommands() {
        assertEquals(
                "+OK | *7 +OK :2 +PONG :0 -ERR value is not an integer or out of range *2 $1 x $1 2 :2",
                ask(
                        "MULTI",
                        "MSET @2 1 @3 x",
                        "INCR @2",
                        "PING",
                        "SETNX @2 5",
                        "INCR @3",
                        "MGET @3 @2",
                        "DEL @1 @2 @3",
                        "EXEC"));
        assertEquals("+OK | *2 $-1 :0", ask("MULTI", "GET @2", "EXISTS @1 @3", "EXEC"));
        assertEquals("+OK | *1 +PONG", ask("MULTI", "PING", "EXEC"));
        for (String refused : List.of("MSETNX @1 a @2 b", "DBSIZE")) {
            String replies = ask("MULTI", refused, "EXEC");
            assertTrue(replies.contains("not allowed in a transaction") && replies.contains("-EXECABORT"), replies);
        }
    }

    @Test
    void changeOfAnyWatchedKeyAbortsAllGroups() throws IOException {
        assertEquals(
                "+OK | +OK | +OK | *2 :1 :1", ask("WATCH @2", "WATCH @3 @1 @2", "MULTI", "INCR @1", "INCR @2", "EXEC"));
        try (RespSocket client = hosts.connect(1)) {
            assertEquals("+OK", client.ask(expand("WATCH @2 @3")));
            assertEquals(":1", ask("INCR @3"));
            assertEquals(
                    "+OK | +QUEUED | +QUEUED | *-1 | *2 $1 1 $1 1",
                    client.ask(expand("MULTI", "INCR @1", "INCR @2", "EXEC", "MGET @1 @2")));
        }
    }

    @Test
    void changeOfAWatchedKeyAbortsATransactionOfReads() {
        assertEquals("+OK | :1 | +OK | *-1", ask("WATCH @2 @3", "INCR @3", "MULTI", "GET @1", "GET @2", "EXEC"));
        assertEquals("+OK | :2 | +OK | *-1", ask("WATCH @2 @3", "INCR @3", "MULTI", "EXEC"));
    }

    @Test
    void readsAndWatchesStartNoTransaction(@TempDir Path directory) throws Exception {
        try (KvHosts fresh = new KvHosts(directory, 2, "--groups=2", "--replicas=1")) {
            fresh.embed(1, "--cross-slot");
            fresh.embed(2);
            fresh.awaitReady();

            // The keys b and c are in group 1, and a is in group 2.
            assertEquals("*2 $-1 $-1", fresh.ask(1, "MGET a b"));
            assertEquals(
                    "+OK | +OK | *2 $1 1 $-1 | :1",
                    fresh.ask(1, "READONLY", "SET b 1 EX 600", "MGET b c", "EXISTS a b c"));
            assertEquals("+OK | +QUEUED | *1 :1", fresh.ask(1, "MULTI", "EXISTS a b", "EXEC"));
            assertEquals("+OK | +OK | +QUEUED | *1 :1", fresh.ask(1, "WATCH a b c", "MULTI", "EXISTS a b", "EXEC"));
            assertFalse(GroupGateways.of(fresh.host(1).clients()).hasTransactions());
        }
    }

    @Test
    void watchedKeyThatCouldExpireUnderItsLockIsRefused() {
        String replies = ask("SET @2 1 EX 600", "WATCH @2", "MULTI", "INCR @1", "INCR @2", "EXEC", "MGET @1 @2");
        assertTrue(replies.matches(".*-EXECABORT .*a watched key has a time to live.* \\| \\*2 \\$-1 \\$1 1"), replies);
        assertEquals("+OK | +OK | *1 :2", ask("WATCH @2", "MULTI", "INCR @2", "EXEC"));
    }

    @Test
    void keysExpireAtUnixTimesInOtherGroups() {
        String soon = " PXAT " + (System.currentTimeMillis() + 100);
        assertEquals(
                "+OK | +OK | *2 +OK +OK",
                ask("SET @2x a" + soon, "MULTI", "SET @1 a" + soon, "SET @3 a" + soon, "EXEC"));
        KvCluster.await("the expiry", () -> ask("EXISTS @1 @2x @3").equals(":0"));
    }

    @Test
    void noCommandOfAPipelineOvertakesATransaction() {
        List<String> commands = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int i = 10; i < 30; i++) {
            commands.addAll(List.of(
                    "SET @3 0", "MSET @3 " + i + " @1 " + i + " @2 0", "INCR @1", "INCR @2", "INCR @2", "GET @3"));
            expected.addAll(List.of("+OK", "+OK", ":" + (i + 1), ":1", ":2", "$2 " + i));
        }
        assertEquals(String.join(" | ", expected), ask(commands.toArray(String[]::new)));
    }

    @Test
    void listingsCoverAllGroups() throws IOException {
        Set<String> keys = IntStream.range(0, 60).mapToObj(i -> "key" + i).collect(Collectors.toSet());
        assertEquals("+OK | :60", ask("MSET " + String.join(" v ", keys) + " v", "DBSIZE"));
        try (RespSocket client = hosts.connect(2)) {
            client.send("KEYS key*");
            assertEquals(
                    keys,
                    client.value().elements().stream().map(RespValue::text).collect(Collectors.toSet()));
            Set<String> scanned = new TreeSet<>();
            String cursor = "0";
            do {
                client.send("SCAN " + cursor + " COUNT 3");
                List<RespValue> page = client.value().elements();
                cursor = page.get(0).text();
                page.get(1).elements().forEach(key -> scanned.add(key.text()));
            } while (!cursor.equals("0"));
            assertEquals(keys, scanned);
        }
    }

    @Test
    void largeRepliesAreDeferredOrRefusedWithTheirOutcome() throws IOException {
        String value = "v".repeat(400_000);
        try (RespSocket client = hosts.connect(1)) {
            client.sendWords(List.of(List.of("MSET", TAGS.get(1), value, TAGS.get(2), value)));
            assertEquals("+OK", client.reply());
            List<String> replies = client.pipeline(Collections.nCopies(15, expand("GET @2")[0]));
            assertEquals(Set.of("$400000 " + value), Set.copyOf(replies));
        }
        assertTrue(ask("MGET @1" + " @2".repeat(10)).startsWith("*11 $-1 $400000"));
        assertTrue(ask("MGET @1" + " @2".repeat(11)).startsWith("-ERR reply is too large"));
        assertTrue(ask("MGET" + " @2 @3".repeat(6)).startsWith("-ERR reply is too large"));
        assertTrue(ask("MULTI", "INCR @1", "MGET @2 @2 @2", "EXEC").startsWith("+OK | -APPLIED"));
        assertEquals("$1 1", ask("GET @1"));
    }

    @Test
    void clusterClientKeepsWorking() {
        try (RedisClusterClient client = RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort("127.0.0.1", hosts.port(1))))
                .clientConfig(DefaultJedisClientConfig.builder()
                        .timeoutMillis(60_000)
                        .autoNegotiateProtocol(false)
                        .build())
                .build()) {
            TAGS.forEach(key -> assertEquals(1, client.incr(key)));
        }
        assertEquals(":3", ask("EXISTS @1 @2 @3"));
    }

    @Test
    void optionIsHarmlessWithOneLog(@TempDir Path directory) throws Exception {
        try (KvHosts node = new KvHosts(directory, 1, "--cross-slot")) {
            node.embed(1);
            KvCluster.await("a write", () -> node.ask(1, "MSET a 1 b 2").equals("+OK"));
            assertEquals("*2 $1 1 $1 2", node.ask(1, "MGET a b"));
        }
    }

    @Test
    void onceStillNeedsAReplica() {
        assertEquals(":1", ask("ONCE @1me 1 INCR @1"));
        assertTrue(ask("ONCE @2me 1 INCR @2").startsWith("-MOVED"));
    }

    @Test
    void concurrentClientsSeeOnlyWholeTransactionsDuringASplitAndAMove() throws Exception {
        String all = String.join(" ", ACCOUNTS);
        assertEquals("+OK", ask("MSET " + String.join(" 100 ", ACCOUNTS) + " 100"));
        int[] counts = new int[3];
        List<Consumer<RespSocket>> steps = List.of(
                client -> {
                    int n = ++counts[0];
                    String replies = client.ask(
                            "MULTI",
                            "DECRBY " + ACCOUNTS.get(n % 8) + " 3",
                            "INCRBY " + ACCOUNTS.get((3 * n + 1) % 8) + " 3",
                            "EXEC");
                    assertTrue(replies.contains("| *2 :"), replies);
                },
                client -> assertEquals(
                        800,
                        numbers(client, "MGET " + all).stream()
                                .mapToInt(each -> each)
                                .sum()),
                client -> assertEquals("+OK", client.ask(expand("MSET @1 # @2 # @3 #".replace("#", "" + ++counts[1])))),
                client -> assertEquals(
                        1,
                        Set.copyOf(numbers(client, expand("MGET @1 @2 @3")[0])).size()),
                client -> {
                    int first = numbers(client, expand("MGET @3")[0]).get(0);
                    assertTrue(numbers(client, expand("MGET @2")[0]).get(0) >= first);
                },
                client -> assertEquals(
                        ":" + ++counts[2] + " | :" + ++counts[2], client.ask(expand("INCR @3n", "INCR @3n"))));
        assertEquals("+OK", ask("MSET @1 0 @2 0 @3 0"));
        AtomicBoolean isStopped = new AtomicBoolean();
        AtomicIntegerArray rounds = new AtomicIntegerArray(steps.size());
        ExecutorService threads = Executors.newCachedThreadPool();
        List<CompletableFuture<Void>> runs = IntStream.range(0, steps.size())
                .mapToObj(index -> CompletableFuture.runAsync(
                        () -> {
                            try (RespSocket client = hosts.connect(1 + index % 3)) {
                                for (; !isStopped.get(); rounds.incrementAndGet(index)) {
                                    steps.get(index).accept(client);
                                }
                            } catch (IOException e) {
                                throw new AssertionError(e);
                            }
                        },
                        threads))
                .toList();
        try {
            awaitProgress(rounds, runs);
            hosts.host(1).splitGroup(2, KvHosts.TIMEOUT);
            awaitProgress(rounds, runs);
            hosts.move(3, 2);
            awaitProgress(rounds, runs);
        } finally {
            isStopped.set(true);
            threads.shutdown();
        }
        runs.forEach(CompletableFuture::join);
        assertEquals(":12", ask("DBSIZE"));
    }

    private static List<Integer> numbers(RespSocket client, String command) {
        client.send(command);
        RespValue reply = client.value();
        assertTrue(reply.toString().startsWith("*"), reply.toString());
        return reply.elements().stream()
                .map(each -> Integer.valueOf(each.text()))
                .toList();
    }

    private static void awaitProgress(AtomicIntegerArray rounds, List<CompletableFuture<Void>> runs) {
        for (int i = 0; i < runs.size(); i++) {
            int index = i;
            int goal = rounds.get(i) + 10;
            KvCluster.await(
                    "progress of client " + i,
                    () -> rounds.get(index) >= goal || runs.get(index).isDone());
        }
    }
}
