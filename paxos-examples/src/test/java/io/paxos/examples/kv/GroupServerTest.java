// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Internals;
import io.paxos.Outcome;
import io.paxos.ReplicatedLog;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.store.DiskKvStateMachine;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.RocksLibrary;
import io.paxos.internal.store.rocksdb.RocksMemory;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.transport.netty.client.PaxosClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;

/** The options, limits and failures of {@code server --groups}. Most tests need only one replica of each group. */
@Tag("slow")
@Timeout(120)
class GroupServerTest {

    @TempDir
    Path home;

    private KvHosts hostsOf(int count, String... options) {
        Stream<String> common = Stream.of("--groups=2", "--replicas=1", "--heartbeat=20ms", "--election-timeout=100ms");
        return new KvHosts(
                home, count, Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    }

    private CommandRun server(Map<String, String> environment, String options) {
        int[] ports = KvCluster.freePorts(2);
        String cluster = "--cluster=n1=127.0.0.1:" + ports[0];
        Stream<String> required =
                Stream.of("server", "--id=n1", cluster, "--port=" + ports[1], "--data=" + home.resolve("n1"));
        return CommandRun.of(
                environment,
                Stream.concat(required, Stream.of(options.split(" ", -1))).toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --groups=0                                          | 2 | --groups
            --groups=2                                          | 2 | [n1] are too few for 3 replicas
            --groups=2 --replicas=2                             | 2 | --replicas: 2 is not 1, 3 or 5
            --replicas=1                                        | 2 | --replicas needs --groups
            --restoring                                         | 2 | --restoring needs --groups
            --groups=2 --preferred-leaders=n1                   | 2 | --preferred-leaders is for one log
            --groups=2 --learners=n2=127.0.0.1:1                | 2 | --learners is for one log
            --groups=2 --replicas=1 --zones=n2=a                | 2 | --zones: 'n2' is not among
            --groups=2 --replicas=1 --zones=n1                  | 2 | is not of the form n1=zone
            --groups=2 --replicas=1 --advertise-redis=0.0.0.0:1 | 2 | clients cannot connect to
            --groups=2 --replicas=1 --zones=n1=$ZONE            | 4 | $ZONE' contains shell syntax
            --list-all-groups                                   | 2 | --list-all-groups needs --groups
            --groups=2 --replicas=1 --no-format                 | 4 | holds no log, and --no-format is set
            """)
    void mistakeIsNamedBeforeAnythingIsWritten(String options, int exitCode, String message) {
        server(Map.of(), options).assertFailed(exitCode, message);
        assertFalse(Files.exists(home.resolve("n1")));
    }

    @Test
    void optionsComeFromTheEnvironment() {
        server(Map.of("PAXOS_KV_GROUPS", "2", "PAXOS_KV_ZONES", "n1=a,n1=b"), "--replicas=1")
                .assertFailed(2, "--zones: n1 appears twice (--zones comes from PAXOS_KV_ZONES)");
    }

    @Test
    void directoryOfOneLogIsRefusedWithGroups() {
        Internals.format(home.resolve("n1"), new ClusterId("paxos-kv"), new NodeId(1));
        server(Map.of(), "--groups=2 --replicas=1").assertFailed(4, "holds one log; start without --groups");
    }

    @Test
    void storesOnDiskSurviveARestartWithoutTheOption() throws Exception {
        try (KvHosts hosts = hostsOf(1, "--zones=n1=east")) {
            hosts.embed(1, "--store=disk");
            hosts.awaitReady();
            assertEquals("east", hosts.host(1).layout().hosts().get(0).zone());
            String[] writes = {"INCR " + hosts.tagOf(1), "INCR " + hosts.tagOf(2), "DBSIZE"};
            assertEquals(":1 | :1 | :2", hosts.ask(1, writes));
            hosts.stop(1);
            server(Map.of(), "--store=memory --groups=2 --replicas=1")
                    .assertFailed(4, "holds this node's state on disk");
            server(Map.of(), "--no-format").assertFailed(4, "holds groups; start with --groups");
            hosts.embed(1, "--no-format");
            hosts.awaitReady();
            assertEquals(":2 | :2 | :2", hosts.ask(1, writes));
            assertTrue(hosts.host(1).group(2).orElseThrow().stateMachine() instanceof DiskKvStateMachine);
        }
    }

    @Test
    void storeBytesAndUserSessionsAreLimitedOverAllGroups() throws Exception {
        Path users = Files.writeString(home.resolve("users"), SecuredServer.USERS);
        try (KvHosts hosts = hostsOf(1, "--store-bytes-max=1000", "--users=" + users, "--user-sessions=1")) {
            hosts.embedAll();
            String one = hosts.tagOf(1);
            String two = hosts.tagOf(2);
            try (RespSocket client = hosts.connect(1)) {
                assertTrue(client.ask("CLUSTER SLOTS").startsWith("-NOAUTH"));
                assertEquals("+OK", client.ask("AUTH reader " + SecuredServer.PASSWORD));
                assertTrue(client.ask("CLUSTER SLOTS").startsWith("*2 "));
                assertTrue(client.ask("INCR " + one).startsWith("-NOPERM"));
                assertEquals(
                        "+OK | +QUEUED | +QUEUED | +QUEUED | *3 +OK $-1 -WRONGPASS no such user, or wrong password",
                        client.ask("MULTI", "AUTH admin " + SecuredServer.PASSWORD, "GET " + one, "AUTH a b", "EXEC"));
                assertEquals(
                        "+OK | :1",
                        client.ask("AUTH writer " + SecuredServer.PASSWORD, "ONCE " + one + " 1 INCR " + one));
                assertTrue(client.ask("ONCE " + two + " 1 INCR " + two).startsWith("-OVERLOADED too many clients of"));
                assertEquals("+OK", client.ask("SET " + one + " " + "v".repeat(1_000)));
                assertTrue(client.ask("SET " + two + " v").startsWith("-OOM"));
                assertEquals(":1", client.ask("DEL " + one));
                assertEquals("+OK", client.ask("SET " + two + " v"));
            }
            assertEquals(1, hosts.server(1).backend().sessionCount());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientPortRefusesWritesToAFullStoreUntilKeysAreDeleted(boolean hasGroups) throws Exception {
        try (KvHosts hosts = hasGroups ? hostsOf(1) : new KvHosts(home, 1)) {
            hosts.embed(1, "--client-port=" + hosts.sparePort(1), "--store-bytes-max=1000");
            // The server counts a new replica from its first Redis request, or from its next search for replicas.
            KvCluster.await(
                    "both keys",
                    () -> hosts.ask(1, "EXISTS a").equals(":0")
                            && hosts.ask(1, "EXISTS b").equals(":0"));
            byte[] key = {'a'};
            byte[] increment = KvCommand.add(new byte[] {'b'}, 1).encode();
            try (PaxosClient client = PaxosClient.builder()
                    .address("127.0.0.1", hosts.sparePort(1))
                    .connect()) {
                ReplicatedLog ofA = hasGroups ? client.forKey("a") : client;
                ReplicatedLog ofB = hasGroups ? client.forKey("b") : client;
                ofA.submitAndWait(
                        KvCommand.of(Operation.SET, key, new byte[1_000]).encode(), KvHosts.TIMEOUT);
                assertTrue(hosts.server(1).backend().storeBytes() > 1_000);

                Outcome refused = ofB.executeAndWait(increment, KvHosts.TIMEOUT);
                assertInstanceOf(Outcome.Refused.class, refused);
                assertTrue(refused.toString().contains("OOM command not allowed"), refused::toString);
                if (hasGroups) {
                    var transaction = client.transaction()
                            .add(key, KvCommand.of(Operation.DEL, key).encode())
                            .add(new byte[] {'b'}, increment);
                    String outcome = transaction.commit(KvHosts.TIMEOUT).get().toString();
                    assertTrue(outcome.contains("OOM command not allowed"), outcome);
                }

                ofA.submitAndWait(KvCommand.of(Operation.DEL, key).encode(), KvHosts.TIMEOUT);
                assertEquals(0, hosts.server(1).backend().storeBytes());
                assertEquals(":1\r\n", OptionParser.text(ofB.submitAndWait(increment, KvHosts.TIMEOUT)));
            }
        }
    }

    @Test
    void clientPortLogCommandsAndAdminPortServeTheGroups() throws Exception {
        try (KvHosts hosts = hostsOf(1, "--log-reads")) {
            hosts.embed(1, "--client-port=" + hosts.sparePort(1), "--admin-port=" + hosts.sparePort(2));
            hosts.awaitReady();
            String key = hosts.tagOf(2);
            byte[] increment =
                    KvCommand.add(key.getBytes(StandardCharsets.UTF_8), 7).encode();
            try (PaxosClient client = PaxosClient.builder()
                    .address("127.0.0.1", hosts.sparePort(1))
                    .connect()) {
                assertEquals(":7\r\n", OptionParser.text(client.forKey(key).submitAndWait(increment, KvHosts.TIMEOUT)));
            }
            assertEquals("$1 7", hosts.ask(1, "GET " + key));
            String servers = "--servers=127.0.0.1:" + hosts.sparePort(1);
            assertTrue(CommandRun.of("log", "tail", servers, "--group=2")
                    .assertSucceeded()
                    .contains("ADD"));
            assertEquals("", CommandRun.of("log", "tail", servers, "--group=1").assertSucceeded());
            CommandRun.of("log", "tail", servers).assertFailed(1, "choose one with --group");
            CommandRun.of("log", "tail", servers, "--group=3").assertFailed(1, "group 3");
            assertTrue(HttpAnswer.get(hosts.sparePort(2), "/metrics").is(200, "paxos_groups_hosted"));
            assertTrue(HttpAnswer.get(hosts.sparePort(2), "/status").is(200, "groups_hosted"));
        }
    }

    @Test
    void groupWithoutAReachableVoterIsDownWhileOthersServe() throws Exception {
        try (KvHosts hosts = hostsOf(2)) {
            hosts.embed(1, "--advertise-redis=first.test:7");
            assertTrue(hosts.ask(1, "GET k").startsWith("-LOADING"));
            assertTrue(hosts.ask(1, "ONCE k 1 INCR k").startsWith("-UNKNOWN"));
            assertTrue(hosts.ask(1, "CLUSTER INFO").contains("cluster_state:fail"));
            hosts.embed(2);
            hosts.awaitReady();
            int own = hosts.host(2).groups().get(0).number();
            String absent = hosts.tagOf(3 - own);
            assertEquals("-MOVED " + HashSlots.of(absent) + " first.test:7", hosts.ask(2, "GET " + absent));
            hosts.stop(1);
            KvCluster.await("the loss of n1", () -> !hosts.host(2).isReachable(new NodeId(1)));
            assertTrue(hosts.ask(2, "INCR " + absent).startsWith("-CLUSTERDOWN not applied: group " + (3 - own)));
            assertEquals(":1", hosts.ask(2, "INCR " + hosts.tagOf(own)));
            assertTrue(hosts.ask(2, "CLUSTER INFO").contains("cluster_state:ok"));
            assertTrue(hosts.ask(2, "CLUSTER INFO").contains("cluster_slots_fail:8192"));
            assertTrue(hosts.ask(2, "CLUSTER SLOTS").startsWith("*2 "));
            String lostSlots = own == 1 ? "8192-16383" : "0-8191";
            assertTrue(hosts.ask(2, "CLUSTER NODES")
                    .contains("first.test:7@0 master,fail - 0 0 1 disconnected " + lostSlots + "\n"));
            assertTrue(hosts.ask(2, "READONLY", "DBSIZE").startsWith("+OK | -CLUSTERDOWN"));
        }
    }

    @Test
    void hostsWithTheSameRedisAddressReportItInsteadOfRedirectingInACircle() throws Exception {
        try (KvHosts hosts = hostsOf(2, "--advertise-redis=127.0.0.1:7")) {
            hosts.embedAll();
            String absent = hosts.tagOf(hosts.host(2).groups().get(0).number());
            assertTrue(hosts.ask(1, "GET " + absent).startsWith("-CLUSTERDOWN"));
            assertTrue(hosts.ask(1, "INFO").contains("n2 also advertises 127.0.0.1:7 to Redis clients"));
        }
    }

    @Test
    void hostsWithDifferentUsersReportEachOther() throws Exception {
        Path users = Files.writeString(home.resolve("users"), SecuredServer.USERS);
        try (KvHosts hosts = hostsOf(2)) {
            hosts.embed(1, "--users=" + users, "--admin-port=" + hosts.sparePort(1));
            hosts.embed(2);
            for (int host = 1; host <= 2; host++) {
                var reporter = hosts.host(host);
                String reason = "placement: the users of [n" + (3 - host) + "] differ from those of n" + host
                        + ": give every host the same --users file";
                KvCluster.await(reason, () -> reporter.health().reasons().contains(reason));
            }
            assertFalse(HttpAnswer.get(hosts.sparePort(1), "/").is(200, ".users"));
            hosts.stop(2);
            hosts.embed(2, "--users=" + users);
            hosts.awaitReady();
            KvCluster.await(
                    "equal users", () -> !hosts.host(1).health().toString().contains("the users of"));
        }
    }

    @Test
    void onlyAClusterWithGroupsMayListAHundredHosts() {
        String hundred = IntStream.rangeClosed(1, 100)
                .mapToObj(host -> "n" + host + "=127.0.0.1:" + host)
                .collect(Collectors.joining(",", "server --id=n1 --port=101 --cluster=", ""));
        Map<String, String> data = Map.of("PAXOS_KV_DATA", home.toString());
        CommandRun.of(data, hundred.split(" ", -1)).assertFailed(2, "100 members are outside the allowed range 1..7");
        CommandRun.of(data, (hundred + " --groups=2 --zones=n101=a").split(" ", -1))
                .assertFailed(2, "'n101' is not");
    }

    @Test
    void restoringClusterListsItsStoppedGroupsAndRefusesTheirKeys() throws Exception {
        try (KvHosts hosts = hostsOf(1, "--restoring")) {
            hosts.embed(1);
            KvCluster.await("the plan", () -> hosts.ask(1, "CLUSTER SLOTS").startsWith("*2 "));
            String stopped = "-CLUSTERDOWN not applied: group 1 is stopped; run group restore";
            assertEquals(stopped + " | " + stopped, hosts.ask(1, "INCR " + hosts.tagOf(1), "DBSIZE"));
        }
    }

    @Test
    void storesOfAHostShareOneBoundForTheirWriteBuffers() throws Exception {
        RocksLibrary.load(home);
        List<RocksStore> stores = new ArrayList<>();
        try (RocksMemory memory = RocksMemory.sharedBy(64, 8 << 20, 1_024)) {
            for (int i = 0; i < 3; i++) {
                RocksStore store = new RocksStore(memory);
                Path directory = Files.createDirectory(home.resolve("store" + i));
                store.createIfEmpty(directory, new byte[1], new byte[1]);
                store.open(directory);
                stores.add(store);
                for (int row = 0; row < 80; row++) {
                    store.put(KvCommand.bytesOf(row), new byte[200 << 10]);
                    store.commit();
                }
                store.flush();
                store.put(new byte[1], new byte[1 << 20]);
                store.commit();
                assertTrue(memory.sharedBytes() >= (i + 1L) << 20, "each store is charged");
                assertTrue(memory.sharedBytes() <= (i + 1L) * (8 << 20), () -> memory.sharedBytes() + " bytes");
            }
        } finally {
            for (RocksStore store : stores) {
                store.close();
            }
        }
    }

    @Test
    @Tag("thorough")
    void leavingVoterRedirectsEarlySoThatMovesFailNoWrite() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 4, "--groups=1", "--election-timeout=1s")) {
            hosts.embedAll();
            hosts.move(1, 1, 2, 3);
            AtomicBoolean stop = new AtomicBoolean();
            ExecutorService threads = Executors.newCachedThreadPool();
            List<Future<Integer>> counts = IntStream.rangeClosed(1, 4)
                    .mapToObj(host -> threads.submit(() -> incrementThrough(hosts, host, stop)))
                    .toList();
            try {
                for (int first = 1; first <= 8; first++) { // each move removes the leader
                    hosts.move(1, first % 4 + 1, (first + 1) % 4 + 1, (first + 2) % 4 + 1);
                }
            } finally {
                stop.set(true);
                threads.shutdown();
            }
            int total = 0;
            for (Future<Integer> count : counts) {
                total += count.get();
            }
            assertEquals(":" + total, hosts.ask(1, "INCRBY n 0"));

            hosts.stop(4); // the next move cannot finish
            hosts.host(1).moveGroup(1, KvHosts.nodes(1, 2, 4), KvHosts.TIMEOUT).join();
            KvCluster.await("the redirect", () -> hosts.ask(3, "GET n").endsWith(" 127.0.0.1:" + hosts.port(1)));
            assertTrue(hosts.host(3).layout().group(1).orElseThrow().voters().contains(new NodeId(3)));
        }
    }

    @Test
    @Tag("thorough")
    @SuppressWarnings("deprecation") // the replacement takes only a key store
    void clusterClientLogsInOverTls() throws Exception {
        try (SecuredServer server = new SecuredServer(home, "--groups=2", "--replicas=1")) {
            var login = DefaultJedisClientConfig.builder()
                    .user("writer")
                    .password(SecuredServer.PASSWORD)
                    .timeoutMillis(30_000)
                    .ssl(true)
                    .sslSocketFactory(server.trust().getSocketFactory());
            try (var client = new redis.clients.jedis.JedisCluster(
                    Set.of(new HostAndPort(SecuredServer.HOST, server.port)), login.build())) {
                assertEquals(List.of(1L, 1L), List.of(client.incr("a"), client.incr("b")));
            }
            try (RespSocket plain = new RespSocket(server.port)) {
                assertEquals("-ERR this port requires TLS", plain.ask("CLUSTER SLOTS"));
            }
        }
    }

    /** Returns the number of applied increments. All others must be redirected. */
    private static int incrementThrough(KvHosts hosts, int host, AtomicBoolean stop) throws Exception {
        int applied = 0;
        try (RespSocket client = hosts.connect(host)) {
            while (!stop.get()) {
                String reply = client.ask("INCR n");
                if (reply.startsWith(":")) {
                    applied++;
                } else {
                    assertTrue(reply.startsWith("-MOVED "), reply);
                    Thread.sleep(5); // saves the processor for the hosts
                }
            }
        }
        return applied;
    }

    @Test
    @Tag("thorough")
    void hostsJoinAndRejoinAndOnceFollowsItsGroup() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 3, "--groups=2", "--store=disk")) {
            hosts.embedAll();
            String key = hosts.tagOf(1);
            assertEquals(":1", hosts.ask(3, "ONCE " + key + " 1 INCR " + key));
            hosts.embed(4, "--join", "--advertise=" + hosts.memberAddress(4));
            hosts.host(1)
                    .addHost(new NodeId(4), hosts.memberAddress(4), "", KvHosts.TIMEOUT)
                    .join();
            hosts.awaitReady();
            hosts.move(1, 4, 1, 2);
            String moved = "-MOVED " + HashSlots.of(key) + " 127.0.0.1:" + hosts.port(4);
            assertEquals(moved, hosts.ask(3, "ONCE " + key + " 1 INCR " + key));
            assertEquals(":1", hosts.ask(4, "ONCE " + key + " 1 INCR " + key));
            hosts.move(1, 4, 1, 3);
            assertEquals(":2", hosts.ask(3, "ONCE " + key + " 2 INCR " + key));

            hosts.stop(3);
            Files.move(hosts.directory(3), home.resolve("lost"));
            hosts.embed(3, "--join");
            KvCluster.await("the lost vote", () -> hosts.ask(3, "GET " + key).equals(moved));
            hosts.host(1).replaceHost(new NodeId(3), KvHosts.TIMEOUT).join();
            KvCluster.await("the new vote", () -> hosts.ask(3, "GET " + key).equals("$1 2"));

            hosts.stop(4);
            hosts.embed(4, "--advertise=" + hosts.memberAddress(4));
            KvCluster.await("the restart", () -> hosts.ask(4, "GET " + key).equals("$1 2"));
        }
    }

    @Test
    void writeIsRefusedWhileAnotherVoterIsFull() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 3, "--groups=1")) {
            hosts.embed(1);
            hosts.embed(2);
            hosts.embed(3, "--store-bytes-max=1000");
            hosts.awaitReady();
            assertEquals("+OK", hosts.ask(1, "SET large " + "v".repeat(1_000)));
            KvCluster.await("n1 refuses", () -> hosts.ask(1, "SET small v").startsWith("-OOM"));
            assertEquals(
                    "-OOM command not allowed: n3 holds this key's group, and has reached its --store-bytes-max,"
                            + " delete keys or raise it",
                    hosts.ask(1, "SET small v"));
            assertEquals(":1", hosts.ask(1, "DEL large"));
            KvCluster.await("n1 accepts", () -> hosts.ask(1, "SET small v").equals("+OK"));
        }
    }
}
