// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.SecuredServer.PASSWORD;
import static io.paxos.examples.kv.SecuredServer.userLine;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.store.KeySlots;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.Preconditions;
import io.paxos.examples.kv.store.StorePair;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What stops a command over several hash slots, and what its locks do to other commands. */
@Tag("slow")
@Timeout(120)
class CrossSlotRefusalsTest {

    @TempDir
    Path home;

    @Test
    void bothStoresCheckOnlyConditionsThatStayTrue() throws Exception {
        try (StorePair stores = new StorePair(home)) {
            stores.apply("SET lasting v");
            stores.apply("SET brief v PX 50");
            stores.apply(KvCommand.of(Operation.WATCH, "lasting".getBytes(UTF_8), "brief".getBytes(UTF_8)));
            KvCommand taken = ParsedCommands.parse("MSETNX absent v lasting v");
            for (KvStateMachine machine : List.of(stores.memory, stores.disk)) {
                assertEquals("accepted", check(machine, ParsedCommands.parse("MSETNX absent v")));
                assertEquals(Preconditions.KEY_EXISTS, check(machine, taken));
                assertEquals("accepted", check(machine, KvCommand.of(Operation.TRANSACTION, taken.encode())));
                assertEquals("accepted", check(machine, unchanged("lasting")));
                assertEquals(Preconditions.KEY_EXPIRES, check(machine, unchanged("brief")));
                assertEquals(Preconditions.KEY_CHANGED, check(machine, unchanged("unwatched")));
                assertEquals(Optional.of("a condition is corrupt"), machine.check(List.of(new byte[] {1, 14, 0, 1})));
            }
            assertEquals(":0", stores.apply("EXISTS absent"));
        }
    }

    private static KvCommand unchanged(String key) {
        return KvCommand.of(Operation.UNCHANGED, key.getBytes(UTF_8), KvCommand.bytesOf(1));
    }

    private static String check(KvStateMachine machine, KvCommand command) {
        return machine.check(List.of(command.encode())).orElse("accepted");
    }

    @Test
    void rightsAndTheStoreBoundHoldForEveryKey() throws Exception {
        Path users = Files.writeString(home.resolve("users"), userLine("root admin") + userLine("ann write:1,3"));
        try (KvHosts hosts = new KvHosts(
                home,
                1,
                "--groups=3",
                "--replicas=1",
                "--cross-slot",
                "--store=disk",
                "--store-bytes-max=1048576",
                "--users=" + users)) {
            hosts.embedAll();
            String own = hosts.tagOf(1) + " " + hosts.tagOf(3);
            String foreign = hosts.tagOf(2);
            try (RespSocket ann = hosts.connect(1)) {
                assertEquals("+OK", ann.ask("AUTH ann " + PASSWORD));
                assertEquals(
                        "+OK",
                        hosts.ask(1, "AUTH root " + PASSWORD, "SET " + foreign + " v")
                                .split(" ", -1)[2]);
                for (String name : List.of("MGET ", "DEL ", "WATCH ")) {
                    assertStartsWith("-NOPERM", ann.ask(name + own + " " + foreign));
                }
                String value = "v".repeat(400_000);
                ann.sendWords(List.of(
                        List.of("MSET", hosts.tagOf(1), value, hosts.tagOf(3), value),
                        List.of("SET", hosts.tagOf(3) + "more", value)));
                assertEquals("+OK +OK :3", ann.reply() + " " + ann.reply() + " " + ann.ask("DBSIZE"));
                assertStartsWith("-OOM", ann.ask("MSET " + own.replace(" ", " v ") + " v"));
                assertEquals(":2", ann.ask("DEL " + own));
            }
        }
    }

    @Test
    void fullHostRefusesTheWritesThatAnotherHostWouldRelay() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 2, "--groups=2", "--replicas=1", "--cross-slot")) {
            hosts.embed(1);
            hosts.embed(2, "--store-bytes-max=1048576");
            hosts.awaitReady();
            int remote = groupOnSecondHost(hosts);
            String key = hosts.tagOf(remote);
            try (RespSocket client = hosts.connect(2)) {
                for (int i = 0; i < 3; i++) {
                    client.sendWords(List.of(List.of("SET", key + i, "v".repeat(400_000))));
                    assertEquals("+OK", client.reply());
                }
            }
            KvCluster.await("the refusal", () -> hosts.ask(1, "INCR " + key).startsWith("-OOM"));
            assertStartsWith("-OOM", hosts.ask(1, "MSET " + hosts.tagOf(3 - remote) + " v " + key + " v"));
            assertEquals(":1", hosts.ask(1, "INCR " + hosts.tagOf(3 - remote)));
        }
    }

    private static int groupOnSecondHost(KvHosts hosts) {
        return hosts.host(2).layout().group(1).orElseThrow().voters().equals(KvHosts.nodes(2)) ? 1 : 2;
    }

    /** The group on n2 hangs, so it does not decide. The lock is on n1, which lacks the option. */
    @Test
    void unknownOutcomeEndsItsConnectionAndItsLockStopsOnlyItsKeys() throws Exception {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (KvHosts hosts = new KvHosts(home, 2, "--groups=2", "--replicas=1", "--election-timeout=500ms,3s")) {
            hosts.embed(2, "--cross-slot", "--timeout-millis=1000");
            hosts.embed(1);
            hosts.awaitReady();
            assertEquals(2, groupOnSecondHost(hosts));
            String key = hosts.tagOf(1);
            String other = hosts.tagOf(2);
            String free = OptionParser.text(KeySlots.anyKeyIn(new HashSlotRange(HashSlots.of(key) ^ 1, 1)));
            KvCluster.await(
                    "a transaction",
                    () -> hosts.ask(2, "MSET " + key + " 0 " + other + " 0").equals("+OK"));
            try (RespSocket client = hosts.connect(2);
                    RespSocket plain = hosts.connect(1)) {
                CompletableFuture<Boolean> hangs = new CompletableFuture<>();
                var _ = hosts.host(2)
                        .group(2)
                        .orElseThrow()
                        .node()
                        .read(ReadLevel.LOCAL, () -> hangs.complete(true) && release.join());
                hangs.join();

                client.send("MSET " + key + " 5 " + other + " 5\r\nSET " + key + " 6");
                assertStartsWith("-UNKNOWN", client.reply());
                assertStartsWith("-CLOSING not applied", client.reply());
                assertTrue(client.awaitEnd());

                assertEquals("+OK", plain.ask("SET " + free + " v PXAT " + (System.currentTimeMillis() + 1_200)));
                KvCluster.await("the expiry", () -> plain.ask("EXISTS " + free).equals(":0"));
                assertStartsWith("-TRYAGAIN not applied: a transaction has locked", plain.ask("INCR " + key));
                String once = "ONCE " + key + "me 1 INCR " + key;
                assertStartsWith("-DECLINED sequence 1", plain.ask(once));
                plain.send("GET " + key);
                assertEquals(":1", hosts.ask(1, "INCR " + free));

                release.complete(true);
                assertEquals("$1 5", plain.reply());
                assertStartsWith("-DECLINED sequence 1", plain.ask(once));
                assertEquals(":6", plain.ask(once.replace(" 1 ", " 2 ")));
            } finally {
                release.complete(true);
            }
        }
    }

    @Test
    void aLockSendsWritesThroughTheRelayUnlessTheHostIsCutOff() throws Exception {
        Semaphore release = new Semaphore(0);
        try (KvHosts hosts = new KvHosts(home, 5, "--groups=2", "--replicas=3", "--cross-slot")) {
            hosts.embedAll();
            hosts.move(1, 1, 2, 3);
            hosts.move(2, 1, 4, 5);
            String key = hosts.tagOf(1);
            String free = OptionParser.text(KeySlots.anyKeyIn(new HashSlotRange(HashSlots.of(key) ^ 1, 1)));
            String transaction = "MSET " + key + " 5 " + hosts.tagOf(2) + " 5";
            KvCluster.await("a transaction", () -> hosts.ask(1, transaction).equals("+OK"));
            try (RespSocket locking = hosts.connect(1);
                    RespSocket waiting = hosts.connect(1)) {
                lockFirstGroup(hosts, locking, transaction, release);
                waiting.send("INCR " + key);
                for (int count = 1; count <= 3; count++) {
                    assertEquals(":" + count, hosts.ask(1, "INCR " + free));
                }
                release.release(3);
                assertEquals("+OK :6", locking.reply() + " " + waiting.reply());

                lockFirstGroup(hosts, locking, transaction, release);
                hosts.stop(2);
                hosts.stop(3);
                KvCluster.await(
                        "a refused read", () -> hosts.ask(1, "GET " + free).startsWith("-CLUSTERDOWN"));
                assertStartsWith("-CLUSTERDOWN", hosts.ask(1, "INCR " + free));
            } finally {
                release.release(3);
            }
        }
    }

    /** All three requests enter the log of group 1 before its replica shows the lock. */
    @Test
    void aNewLockDoesNotDelayTheWritesOfOtherHashSlotsThatAreInFlight() throws Exception {
        List<Semaphore> releases = List.of(new Semaphore(0), new Semaphore(0));
        try (KvHosts hosts = new KvHosts(home, 1, "--groups=2", "--replicas=1", "--cross-slot")) {
            hosts.embedAll();
            String key = hosts.tagOf(1);
            String free = OptionParser.text(KeySlots.anyKeyIn(new HashSlotRange(HashSlots.of(key) ^ 1, 1)));
            String transaction = "MSET " + key + " 5 " + hosts.tagOf(2) + " 5";
            KvCluster.await("a transaction", () -> hosts.ask(1, transaction).equals("+OK"));
            assertEquals(":1", hosts.ask(1, "INCR " + free));
            try (RespSocket locking = hosts.connect(1);
                    RespSocket waiting = hosts.connect(1);
                    RespSocket other = hosts.connect(1)) {
                hang(hosts.host(1).group(1).orElseThrow().node(), releases.get(0));
                hang(hosts.host(1).group(2).orElseThrow().node(), releases.get(1));
                sendToFirstGroup(hosts, locking, transaction);
                sendToFirstGroup(hosts, waiting, "INCR " + key);
                sendToFirstGroup(hosts, other, "INCR " + free);

                releases.get(0).release();

                assertEquals(":2", other.reply());
                releases.get(1).release();
                assertStartsWith("+OK :", locking.reply() + " " + waiting.reply());
            } finally {
                releases.forEach(Semaphore::release);
            }
        }
    }

    private static void hang(PaxosNode node, Semaphore release) {
        var _ = node.read(ReadLevel.LOCAL, () -> {
            release.acquireUninterruptibly();
            return true;
        });
        KvCluster.await("the hang", release::hasQueuedThreads);
    }

    private static void sendToFirstGroup(KvHosts hosts, RespSocket client, String request) throws IOException {
        PaxosNode node = hosts.host(1).group(1).orElseThrow().node();
        long chosen = DetailedStatus.of(node.status()).knownChosen();
        client.send(request);
        KvCluster.await("the slot", () -> DetailedStatus.of(node.status()).knownChosen() > chosen);
    }

    /** Sends a transaction, whose deciding group 2 hangs until each replica gets a permit. */
    private static void lockFirstGroup(KvHosts hosts, RespSocket client, String transaction, Semaphore release)
            throws IOException {
        var first = hosts.host(1).group(1).orElseThrow();
        KvCluster.await("the end of earlier locks", () -> !first.hasLocks());
        for (int host : List.of(1, 4, 5)) {
            var second = hosts.host(host).group(2).orElseThrow();
            var _ = second.node().read(ReadLevel.LOCAL, () -> {
                release.acquireUninterruptibly();
                return true;
            });
        }
        KvCluster.await("the hang", () -> release.getQueueLength() == 3);
        client.send(transaction);
        KvCluster.await("the lock", first::hasLocks);
    }

    private static void assertStartsWith(String prefix, String reply) {
        assertTrue(reply.startsWith(prefix), reply);
    }
}
