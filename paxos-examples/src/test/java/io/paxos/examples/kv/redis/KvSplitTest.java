// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static io.paxos.examples.kv.ParsedCommands.parse;
import static io.paxos.examples.kv.SecuredServer.PASSWORD;
import static io.paxos.examples.kv.SecuredServer.userLine;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalChannel;
import io.paxos.HostedGroup;
import io.paxos.InvalidCommandException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.CommandRun;
import io.paxos.examples.kv.KvCluster;
import io.paxos.examples.kv.KvHosts;
import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.cluster.ClusterRequests;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.cluster.HostBackend;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.node.NodeLog;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.examples.login.UserRight;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.HashSlots;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Splits the groups of hosts in this process. The key {@code b} is in the lower half, and {@code a} in the upper. */
@Tag("slow")
@Timeout(120)
class KvSplitTest {

    @TempDir
    Path home;

    private static CommandRun group(KvHosts hosts, String arguments) {
        return CommandRun.of(("group " + arguments + " --server=127.0.0.1:" + hosts.port(1)).split(" ", -1));
    }

    private static void assertHas(String pattern, String text) {
        assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "disk"})
    void aGroupTakesAnyKeysUntilItsFirstSplitWhichThenRefusesToDeleteThem(String store) throws Exception {
        try (KvHosts hosts = new KvHosts(home, 1, "--groups=2", "--replicas=1", "--store=" + store)) {
            hosts.embedAll();
            PaxosHost<KvStateMachine> host = hosts.host(1);
            byte[] ofSecond = (hosts.tagOf(2) + "n").getBytes(StandardCharsets.UTF_8);
            host.log(1).submitAndWait(KvCommand.add(ofSecond, 1).encode(), KvHosts.TIMEOUT);

            assertHas(
                    "it holds keys outside its hash slots 0-8191, which a split would delete",
                    assertThrows(IllegalStateException.class, () -> host.splitGroup(1, KvHosts.TIMEOUT))
                            .getMessage());

            byte[] ofFirst = hosts.tagOf(1).getBytes(StandardCharsets.UTF_8);
            byte[] deletion = new KvCommand(Operation.DEL, List.of(ofFirst, ofSecond)).encode();
            host.log(1).submitAndWait(deletion, KvHosts.TIMEOUT);
            assertEquals(3, host.splitGroup(1, KvHosts.TIMEOUT));
            assertThrows(InvalidCommandException.class, () -> host.log(3).submitAndWait(deletion, KvHosts.TIMEOUT));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "disk"})
    void keysDeadlinesWatchesSessionsCursorsAndRightsSurviveSplits(String store) throws Exception {
        Path users = Files.writeString(
                home.resolve("users"), userLine("root admin") + userLine("ann write:1") + userLine("bob write:2-4"));
        String login = " --user=root --password-file=" + Files.writeString(home.resolve("password"), PASSWORD);
        try (KvHosts hosts =
                new KvHosts(home, 1, "--groups=1", "--replicas=1", "--users=" + users, "--store=" + store)) {
            hosts.embedAll();
            try (RespSocket ann = hosts.connect(1);
                    RespSocket root = hosts.connect(1)) {
                ann.ask("AUTH ann " + PASSWORD);
                root.ask("AUTH root " + PASSWORD);
                ann.pipeline(IntStream.range(0, 200)
                        .mapToObj(key -> "SET key" + key + " v")
                        .toList());
                assertEquals("+OK | :1 | +OK", ann.ask("SET a 1 EX 900", "ONCE {a}me 1 INCR {a}n", "WATCH a"));
                Set<String> scanned = new HashSet<>();
                String cursor = scan(root, "0", scanned);

                assertEquals(
                        "group 1 has given the hash slots 8192-16383 to group 2",
                        group(hosts, "split 1" + login).assertSucceeded().strip());
                assertEquals(
                        "the cluster has 4 groups",
                        group(hosts, "split --to 4" + login).assertSucceeded().strip());

                assertEquals("+OK | +QUEUED | *1 :2", ann.ask("MULTI", "INCR a", "EXEC"));
                assertHas("^:[89]\\d\\d$", ann.ask("TTL a"));
                assertEquals(":1 | :2 | :202", ann.ask("ONCE {a}me 1 INCR {a}n", "ONCE {a}me 2 INCR {a}n", "DBSIZE"));
                while (!cursor.equals("0")) {
                    cursor = scan(root, cursor, scanned);
                }
                assertEquals(200, scanned.size());
                assertHas("connected 0-4095 4096-8191 8192-12287 12288-16383", root.ask("CLUSTER NODES"));
                assertHas("(?s)3 +running +4096-8191 .*can split is 4", listWithLargeKey(hosts, root, login));
                assertHas("-NOPERM", hosts.ask(1, "AUTH bob " + PASSWORD, "GET a"));
                assertEquals("+OK | :0", root.ask("FLUSHALL", "DBSIZE"));
            }
        }
    }

    /** A host reads from the parent until its slot map shows the split. */
    @Test
    void parentRefusesToReadAKeyOfItsChild() throws InterruptedException {
        try (var hosts = TestHostCluster.<KvStateMachine>of(1, 1, group -> new KvStateMachine())) {
            PaxosHost<KvStateMachine> host = hosts.host(1);
            host.submit(parse("SET a 1").encode()).join();
            host.splitGroup(1, Duration.ofSeconds(30));
            HostedGroup<KvStateMachine> parent = host.group(1).orElseThrow();
            NodeLog log = new NodeLog(parent.stateMachine(), new StoreBound(1 << 20));
            log.startServingGroup(parent, null);

            assertSame(
                    LogErrors.KEY_MOVED,
                    log.read(parse("GET a"), ReadLevel.LINEARIZABLE, Supplier::get)
                            .join());
        }
    }

    private static String listWithLargeKey(KvHosts hosts, RespSocket client, String login) {
        assertTrue(HashSlots.of("a") >= 12_288);
        client.ask("SET a " + "x".repeat(20_000));
        return group(hosts, "list" + login).assertSucceeded();
    }

    private static String scan(RespSocket client, String cursor, Set<String> keys) {
        List<String> words = List.of(client.ask("SCAN " + cursor + " COUNT 40").split(" ", -1));
        words.stream().filter(word -> word.startsWith("key")).forEach(keys::add);
        return words.get(1).startsWith("$") ? words.get(2) : words.get(1);
    }

    @Test
    void requestsWaitThroughACancelledSplitAndThroughAFinishedOne() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 3, "--groups=1", "--list-all-groups", "--timeout-millis=30000")) {
            hosts.embedAll();
            hosts.move(1, 1, 2, 3);
            assertEquals(":1", hosts.ask(1, "ONCE {a}me 1 INCR {a}n"));
            List<RespSocket> clients =
                    IntStream.range(0, 3).mapToObj(any -> hosts.connect(1)).toList();
            for (int round = 1; round <= 2; round++) {
                CompletableFuture<Boolean> mayFork = pauseUpperHalf(hosts);
                try {
                    sendDuringPause(hosts, clients, round);
                    if (round == 1) {
                        assertHas(
                                "(?s) 8192\\R.*waits for a copy of the state",
                                group(hosts, "list").assertSucceeded());
                        assertHas("cancelled", group(hosts, "split 1 --cancel").assertSucceeded());
                        assertHas(
                                "was cancelled: an operator",
                                group(hosts, "list").assertSucceeded());
                    }
                } finally {
                    mayFork.complete(true);
                }
                assertEquals(
                        List.of(":" + (2 * round - 1), ":" + 2 * round, "$" + 2 * round + " " + "xy".repeat(round)),
                        replies(clients.get(0), 3));
                assertEquals(List.of(":" + 2 * round, ":" + (2 * round + 1)), replies(clients.get(1), 2));
                assertHas("^:[12]$", clients.get(2).reply());
            }
            assertEquals(":5 | $1 5 | :2", hosts.ask(2, "ONCE {a}me 5 INCR {a}n", "GET {a}n", "DBSIZE"));
            for (RespSocket client : clients) {
                client.close();
            }
        }
    }

    /** Keeps n2 and n3 from applying the cut, so that no majority forks until the result is completed. */
    private static CompletableFuture<Boolean> pauseUpperHalf(KvHosts hosts) {
        CompletableFuture<Boolean> mayFork = new CompletableFuture<>();
        for (int host = 2; host <= 3; host++) {
            PaxosNode replica = hosts.host(host).group(1).orElseThrow().node();
            replica.read(ReadLevel.LINEARIZABLE, () -> true).join();
            CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
            var _ = CompletableFuture.runAsync(
                    () -> replica.read(ReadLevel.LOCAL, () -> isBlocked.complete(true) && mayFork.join())
                            .join(),
                    task -> new Thread(task).start());
            isBlocked.join();
        }
        group(hosts, "split 1 --wait=0").assertFailed(3, "is being split from group 1");
        KvCluster.await(
                "the cut",
                () -> hosts.host(1).group(1).orElseThrow().servedHashSlots().count() == 8_192);
        return mayFork;
    }

    private static void sendDuringPause(KvHosts hosts, List<RespSocket> clients, int round) throws IOException {
        clients.get(0).send("APPEND a x\r\nAPPEND a y\r\nGET a");
        clients.get(1).send("ONCE {a}me " + 2 * round + " INCR {a}n\r\nONCE {a}me " + (2 * round + 1) + " INCR {a}n");
        try (RespSocket other = hosts.connect(1)) {
            assertEquals("+OK", other.ask("SET b 1 PXAT " + (System.currentTimeMillis() + 300)));
            KvCluster.await(
                    "the expiry in the lower half", () -> other.ask("EXISTS b").equals(":0"));
        }
        clients.get(2).send("DBSIZE");
    }

    private static List<String> replies(RespSocket client, int count) {
        List<String> replies = new ArrayList<>();
        while (replies.size() < count) {
            replies.add(client.reply());
        }
        return replies;
    }

    /** Plays one connection to n1, so that a test can block its event loop. */
    private static final class BlockableConnection implements AutoCloseable {
        private final EventLoop loop = new DefaultEventLoop();
        private final ClusterRequests requests;

        BlockableConnection(KvHosts hosts) {
            Channel channel = new LocalChannel() {
                @Override
                public EventLoop eventLoop() {
                    return loop;
                }

                @Override
                public boolean isActive() {
                    return true;
                }
            };
            RedisLogin login = new RedisLogin(null, () -> "test");
            ClusterRoutes routes = ((HostBackend) hosts.server(1).backend()).routes();
            requests = new ClusterRequests(routes, channel, new MultiBlock(new ClientOptions(login)), login);
        }

        CompletableFuture<String> send(Action action) {
            return requests.send(action, ReadLevel.LINEARIZABLE, UserRight.EVERYTHING, Supplier::get, null)
                    .thenApply(reply -> new String(reply, StandardCharsets.UTF_8).strip());
        }

        @Override
        public void close() {
            var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    @Test
    void aWriteToTheChildDoesNotOvertakeOneThatTheParentWillRefuse() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 1, "--groups=1", "--replicas=1", "--timeout-millis=30000")) {
            hosts.embedAll();
            try (BlockableConnection client = new BlockableConnection(hosts)) {
                var replies = client.loop.submit(() -> {
                    // It is routed to the parent, and stays in its batch until this task ends.
                    var first = client.send(new Action.Submit(parse("APPEND a x")));
                    hosts.host(1).splitGroup(1, KvHosts.TIMEOUT);
                    assertEquals(":0", hosts.ask(1, "STRLEN a"));
                    return List.of(first, client.send(new Action.Submit(parse("APPEND a y"))));
                });

                assertEquals(
                        List.of(":1", ":2"),
                        replies.get().stream().map(CompletableFuture::join).toList());
            }
        }
    }

    @Test
    void theParentDoesNotReportAGapThatTheChildFills() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 3, "--groups=1", "--list-all-groups", "--timeout-millis=30000")) {
            hosts.embedAll();
            hosts.move(1, 1, 2, 3);
            assertEquals(":1", hosts.ask(1, "ONCE {a}me 1 INCR {a}n"));
            CompletableFuture<Boolean> mayFork = pauseUpperHalf(hosts);
            try (BlockableConnection client = new BlockableConnection(hosts)) {
                var replies = client.loop.submit(() -> {
                    var reply = client.send(
                            new Action.Once(new OnceCommand(SessionUser.DEFAULT_NAME, "{a}me", 3, parse("INCR {a}n"))));
                    mayFork.complete(true);
                    // The read waits for the child, so the parent never sees number 2.
                    assertEquals("$1 1 | :2", hosts.ask(1, "GET {a}n", "ONCE {a}me 2 INCR {a}n"));
                    return List.of(reply);
                });

                assertEquals(":3", replies.get().get(0).join());
            } finally {
                mayFork.complete(true);
            }
        }
    }
}
