// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.keyIn;
import static io.paxos.transport.netty.client.SocketHosts.keyed;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.BackupListener;
import io.paxos.CommandToken;
import io.paxos.LogReader;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.Watch;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Remote clients use real hosts while their groups split. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SplitClientTest {
    private static final String KEPT = keyIn(0, 4_096);
    private static final String MOVED = keyIn(12_288, 4_096);

    private final CompletableFuture<Void> forks = new CompletableFuture<>();

    @TempDir
    Path root;

    private static long count(PaxosClient client, String key) {
        return numberOf(client.query(ReadLevel.LINEARIZABLE, keyed(key)).join().value());
    }

    private static RemoteReadException failureOf(CompletableFuture<?> read) {
        return assertInstanceOf(
                RemoteReadException.class,
                assertThrows(CompletionException.class, read::join).getCause());
    }

    /** Orders a split of group 1, and returns once it has paused {@link #MOVED}. It waits for {@link #forks}. */
    private Future<Integer> pause(SocketHosts hosts, int replicas) {
        hosts.snapshotGates.addAll(Collections.nCopies(replicas, forks));
        var _ = hosts.release.thenRun(() -> forks.complete(null));
        FutureTask<Integer> split = new FutureTask<>(() -> hosts.host(1).splitGroup(1, TIMEOUT));
        new Thread(split, "split").start();
        hosts.cluster.await("all replicas fork", hosts.snapshotGates::isEmpty);
        return split;
    }

    @Test
    void pipelinedCommandsTakeEffectOnceAndInOrderAcrossACancelledSplitAndThreeOthers() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 4, 1, 3).start()) {
            PaxosClient client = hosts.connect(2, builder -> builder.keys(SocketHosts::keysOf));
            KeyedLoad load = new KeyedLoad(key -> client.submit(keyed(key)));
            load.awaitProgress(hosts);

            Future<Integer> cancelled = pause(hosts, 3);
            assertEquals(List.of(1), client.groupNumbers().join());
            assertEquals(1, numberOf(client.submitAndWait(keyed(KEPT), TIMEOUT)));
            assertTrue(hosts.host(1).cancelSplit(1, TIMEOUT).join());
            assertThrows(ExecutionException.class, cancelled::get);
            forks.complete(null);
            load.awaitProgress(hosts);

            for (int groups = 2; groups <= 4; groups++) {
                assertEquals(List.of(groups), hosts.host(1).splitUntil(groups, TIMEOUT));
                load.awaitProgress(hosts);
            }

            load.stop().forEach((key, count) -> assertEquals(count, count(client, key), key));
            assertEquals(List.of(1, 2, 3, 4), client.groupNumbers().join()); // also confirms the routes
            assertEquals(hosts.host(1).groupOf(MOVED), client.groupOf(MOVED).join());
            Outcome keyless = client.execute(SocketHosts.bytesOf(1)).join();
            assertEquals(
                    "the call has no keys with a common hash slot, but this cluster has groups; call forKey or group",
                    assertInstanceOf(Outcome.Refused.class, keyless).detail());
        }
    }

    @Test
    void callsOfAKeyFollowItAndThoseOfItsOldGroupAreRefused() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 1, 1).start()) {
            PaxosClient client = hosts.connect(1);
            PaxosClient moved = client.forKey(MOVED);
            AtomicLong watched = new AtomicLong();
            Watch following = moved.watch(keyed(MOVED), result -> watched.set(numberOf(result.value())));
            Watch staying = client.log(1).watch(keyed(MOVED), result -> {});
            LogReader ofParent = moved.reader();
            FoundingId parentLog = ofParent.logId().join();
            moved.submitAndWait(keyed(MOVED), TIMEOUT);
            hosts.cluster.await("the watch has begun", () -> watched.get() == 1);

            Future<Integer> split = pause(hosts, 1);
            var read = moved.query(ReadLevel.LINEARIZABLE, keyed(MOVED));
            var misdirected = client.log(1).execute(keyed(MOVED));
            PaxosClient closing = hosts.connect(1);
            var last = closing.forKey(MOVED).submit(keyed(MOVED));
            CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> closing.close(TIMEOUT));
            RemoteReadException paused;
            do { // A slow host may send no answer before the deadline.
                paused = failureOf(moved.query(ReadLevel.LOCAL, keyed(MOVED), Duration.ofSeconds(1)));
            } while (paused.reason() == ReadRefusal.NO_LEADER || paused.reason() == ReadRefusal.TIMED_OUT);
            assertEquals(ReadRefusal.KEY_PAUSED, paused.reason());
            assertTrue(paused.isTransient());
            forks.complete(null);
            assertEquals(2, split.get());

            assertTrue(numberOf(read.join().value()) >= 1);
            assertEquals(2, numberOf(last.join()));
            closed.join();
            hosts.cluster.await("the watch follows", () -> watched.get() == 2 && following.isConnected());
            assertEquals(
                    Outcome.Reason.INVALID,
                    assertInstanceOf(Outcome.Refused.class, misdirected.join()).reason());
            for (CompletableFuture<?> call : List.of(
                    staying.ended(),
                    client.log(1).query(ReadLevel.LINEARIZABLE, keyed(MOVED)),
                    client.forKey(KEPT).query(ReadLevel.LINEARIZABLE, keyed(MOVED), Duration.ofDays(1)))) {
                assertEquals(ReadRefusal.KEY_MOVED, failureOf(call).reason());
                assertFalse(failureOf(call).isTransient());
            }
            assertEquals(parentLog, ofParent.logId().join());
            assertEquals(
                    client.log(2).reader().logId().join(),
                    moved.reader().logId().join());
        }
    }

    @Test
    void misdirectedCommandsDoNotUseUpSessions() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 1, 1).start()) {
            hosts.host(1).splitGroup(1, TIMEOUT);
            hosts.host(1).log(1).submitAndWait(SocketHosts.bytesOf(1), TIMEOUT); // waits for the end of the split
            // The refusal of a resent command may cost a session.
            PaxosClient client =
                    hosts.connect(1, builder -> builder.answerTimeout(TIMEOUT).silenceTimeout(TIMEOUT));

            for (int i = 1; i <= 10; i++) {
                for (PaxosClient wrong : List.of(client.log(1), client.forKey(KEPT))) {
                    assertEquals(
                            new Outcome.Refused(
                                    Outcome.Reason.INVALID,
                                    "a key is outside the group's hash slots 0-8191;"
                                            + " send it to the group that owns the key"),
                            wrong.executeAndWait(keyed(MOVED), TIMEOUT));
                }
                assertEquals(i, numberOf(client.log(1).submitAndWait(keyed(KEPT), TIMEOUT)));
            }

            // One is the host's, and one was fenced.
            assertEquals(
                    3,
                    GroupGateways.of(hosts.host(1).clients())
                            .group(1)
                            .orElseThrow()
                            .sessionCensus()
                            .size());
        }
    }

    @Test
    void callsThatWaitWhileHostsReplaceTheOnlyLogGoToTheirGroups() throws Exception {
        int port = Ports.free();
        try (FakeCluster old = new FakeCluster(1);
                SocketHosts hosts =
                        new SocketHosts(root, 1, 2, 1).clientPort(port).start()) {
            old.name = GroupGateways.of(hosts.host(1).clients())
                    .placement()
                    .cluster()
                    .toString();
            old.founding = new FoundingId(1, 1);
            hosts.host(1).log(1).submitAndWait(SocketHosts.bytesOf(1), TIMEOUT);
            hosts.host(1).restoreGroup(1, hosts.replicaDirectory(1, 1), new BackupListener() {}, TIMEOUT);
            hosts.stop(1);
            NettyClientEndpoint endpoint = NettyClientEndpoint.on(SocketHosts.LOOPBACK, port)
                    .gateway(old.node(1))
                    .start();
            try (PaxosClient client = PaxosClient.builder()
                    .address(SocketHosts.LOOPBACK, port)
                    .timeout(TIMEOUT)
                    .keys(SocketHosts::keysOf)
                    .connect()) {
                try (endpoint) {
                    client.submitAndWait(keyed(MOVED), TIMEOUT);
                }
                hosts.cluster.await(
                        "the client has lost the log", () -> client.leader().isEmpty());
                var first = client.submit(keyed(MOVED));
                var keyless = client.execute(SocketHosts.bytesOf(1));
                var second = client.forKey(MOVED).submit(keyed(MOVED));
                var read = client.query(ReadLevel.LINEARIZABLE, keyed(KEPT));
                AtomicLong watched = new AtomicLong();
                var _ = client.watch(keyed(MOVED), result -> watched.set(numberOf(result.value())));

                hosts.startHost(1);

                assertEquals(1, numberOf(first.join()));
                assertEquals(2, numberOf(second.join()));
                assertEquals(0, numberOf(read.join().value()));
                hosts.cluster.await("the watch follows", () -> watched.get() == 2);
                assertEquals(
                        Outcome.Reason.INVALID,
                        assertInstanceOf(Outcome.Refused.class, keyless.join()).reason());
            }
        }
    }

    @Test
    void askFindsTheGroupThatHasGotTheCommandBeforeTheSplit() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 1, 1).start()) {
            PaxosClient client = hosts.connect(1, builder -> builder.keys(SocketHosts::keysOf));
            client.submitAndWait(keyed(MOVED), TIMEOUT);
            var _ = client.log(1).submit(SocketHosts.bytesOf(SocketHosts.HANG));
            Outcome late;
            do { // A slow client may not send the command before the deadline.
                late = client.executeAndWait(keyed(MOVED), Duration.ofMillis(500));
            } while (late instanceof Outcome.Refused refused && refused.reason() == Outcome.Reason.NO_LEADER);
            CommandToken token =
                    assertInstanceOf(Outcome.Unknown.class, late).token().orElseThrow();
            hosts.release.complete(null);
            hosts.cluster.await("the command precedes the split", () -> count(client, MOVED) == 2);

            assertEquals(2, hosts.host(1).splitGroup(1, TIMEOUT));

            assertEquals(3, numberOf(client.submitAndWait(keyed(MOVED), TIMEOUT)));
            for (PaxosClient asked : List.of(client, client.forKey(MOVED))) {
                assertEquals(2, numberOf(asked.ask(token, TIMEOUT).join().resultOrThrow()));
            }
        }
    }

    @Test
    void queriesHaveTheirOwnKeysWhichMustShareAHashSlot() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 2, 1).start()) {
            List<byte[]> both = List.of(KEPT.getBytes(UTF_8), MOVED.getBytes(UTF_8));
            PaxosClient client = hosts.connect(1, builder -> builder.keys(SocketHosts::keysOf, query -> both));

            assertEquals(1, numberOf(client.submitAndWait(keyed(MOVED), TIMEOUT)));

            RemoteReadException refused = failureOf(client.query(ReadLevel.LOCAL, keyed(MOVED)));
            assertTrue(refused.getMessage().contains("no keys with a common hash slot"), refused.getMessage());
            assertFalse(refused.isTransient());
        }
    }

    @Test
    void aChildHasTheRightsOfItsRootWhateverItsNumber() throws Exception {
        GroupGuard tenants = (login, group) ->
                Optional.of(ClientRight.WRITE).filter(right -> login.user().equals("ann") ? group == 2 : group != 2);
        try (SocketHosts hosts = new SocketHosts(root, 1, 2, 1)
                .start(endpoint -> endpoint.guard(login -> Optional.of(ClientRight.ADMIN), tenants))) {
            PaxosClient ann = hosts.connect(1, builder -> builder.login("ann", "secret"));
            PaxosClient bob = hosts.connect(1, builder -> builder.login("bob", "secret"));
            String key = keyIn(15_000, 1_000);
            ann.forKey(key).submitAndWait(keyed(key), TIMEOUT);

            assertEquals(4, hosts.host(1).splitGroup(hosts.host(1).splitGroup(2, TIMEOUT), TIMEOUT));

            assertEquals(2, numberOf(ann.forKey(key).submitAndWait(keyed(key), TIMEOUT)));
            assertEquals(
                    "NOPERM user 'bob' has no right in group 2, a read needs read",
                    failureOf(bob.log(4).query(ReadLevel.LOCAL, keyed(key))).getMessage());
            assertEquals(Map.of(1, 1, 2, 2, 3, 2, 4, 2), bob.groupRoots().join());
        }
    }
}
