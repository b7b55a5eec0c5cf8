// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.HANG;
import static io.paxos.transport.netty.client.SocketHosts.LOOPBACK;
import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.answer;
import static io.paxos.transport.netty.client.SocketHosts.bytesOf;
import static io.paxos.transport.netty.client.SocketHosts.increment;
import static io.paxos.transport.netty.client.SocketHosts.nodes;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.BackupListener;
import io.paxos.CommandToken;
import io.paxos.LogReader;
import io.paxos.OtherLogException;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.internal.tls.SampleCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients while groups move, and hosts come and go. */
@Tag("slow")
@Timeout(180)
class MovingGroupsTest {
    private static final byte[] ONE = bytesOf(1);

    @TempDir
    Path root;

    @Test
    void clientKeepsItsSessionAndWatchAfterNotHosted() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 2, 1, 1).start()) {
            PaxosClient client = hosts.connect(1);
            AtomicLong watched = new AtomicLong();
            client.log(1).watch(ONE, result -> watched.set(numberOf(result.value())));
            try (CountingClient counting = new CountingClient(client, 1)) {
                for (int target : List.of(1, 2, 1)) {
                    hosts.cluster.move(1, target);
                    counting.awaitProgress();
                }
            }
            long last = increment(client.log(1));
            until("the watch has followed", () -> watched.get() == last);
            assertEquals(1, hosts.sessions.get(1).size());
        }
    }

    @Test
    void restoreEndsTheSessionAndNeverResendsACommandInFlight() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 2, 1).start();
                Proxy proxy = new Proxy(hosts.endpoint(1).localAddress().getPort())) {
            // The routes name the proxy too, so the client has no other way to the host.
            hosts.host(1).advertise(GroupGateways.CLIENT_SERVICE, LOOPBACK + ":" + proxy.port());
            until(
                    "the address is stored",
                    () -> hosts.host(1).layout().toString().contains(":" + proxy.port()));
            try (PaxosClient client = PaxosClient.builder()
                    .address(LOOPBACK, proxy.port())
                    .timeout(TIMEOUT)
                    .connect()) {
                assertEquals(answer(1, 1), increment(client.log(1)));
                assertEquals(answer(2, 1), increment(client.log(2)));
                LogReader reader = client.log(1).reader();
                reader.logId().join();

                proxy.hold(true);
                CompletableFuture<Outcome> inFlight = client.log(1).execute(ONE);
                hosts.host(1).restoreGroup(1, hosts.replicaDirectory(1, 1), new BackupListener() {}, TIMEOUT);
                proxy.hold(false);

                Outcome.Unknown unknown = assertInstanceOf(Outcome.Unknown.class, inFlight.join());
                assertEquals(
                        "group 1 was restored before the result arrived; the command may have taken effect",
                        unknown.detail());
                assertEquals(answer(1, 2), increment(client.log(1)));
                assertEquals(answer(2, 2), increment(client.log(2)));
                assertEquals(
                        List.of(2, 1),
                        List.of(
                                hosts.sessions.get(1).size(),
                                hosts.sessions.get(2).size()));
                assertInstanceOf(
                        OtherLogException.class,
                        assertThrows(CompletionException.class, reader.end()::join)
                                .getCause());

                LogReader fresh = client.log(1).reader();
                assertEquals(
                        DetailedStatus.of(hosts.host(1)
                                        .group(1)
                                        .orElseThrow()
                                        .node()
                                        .status())
                                .founding(),
                        fresh.logId().join());
                assertInstanceOf(
                        OtherLogException.class,
                        assertThrows(CompletionException.class, reader.end()::join)
                                .getCause(),
                        "the old reader stays with its log");
            }
        }
    }

    @Test
    void askFindsTheOutcomeOfAGroupsCommand() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 1, 1).start()) {
            PaxosClient group = hosts.connect(1).forKey("ann");
            increment(group);
            Outcome late = group.executeAndWait(bytesOf(HANG), Duration.ofMillis(200));
            hosts.release.complete(null);
            CommandToken token =
                    assertInstanceOf(Outcome.Unknown.class, late).token().orElseThrow();
            assertEquals(answer(1, 0), numberOf(group.ask(token, TIMEOUT).join().resultOrThrow()));
        }
    }

    @Test
    @Tag("thorough")
    void keysFollowAClusterThatIsFoundedAgainWithOtherGroups() throws Exception {
        int port = Ports.free();
        try (PaxosClient client =
                PaxosClient.builder().address(LOOPBACK, port).timeout(TIMEOUT).connect()) {
            PaxosClient key = client.forKey("foo"); // hash slot 12,182
            String early = String.valueOf(key.executeAndWait(ONE, Duration.ofMillis(100)));
            assertTrue(early.startsWith("Refused[reason=NO_LEADER, detail=no node could be reached in time: "), early);

            for (int groups : List.of(2, 4, 0)) {
                try (SocketHosts hosts = new SocketHosts(root.resolve("of" + groups), 1, groups, 1)
                        .clientPort(port)
                        .start()) {
                    until("the client has connected", () -> hosts.endpoint(1).connections() == 1);
                    String unknown = String.valueOf(client.log(9).executeAndWait(ONE, TIMEOUT));
                    assertTrue(unknown.contains("group 9 does not exist"), unknown);
                    if (groups > 0) {
                        assertEquals(answer(hosts.host(1).groupOf("foo"), 1), increment(key));
                    } else {
                        assertEquals(
                                new Outcome.Refused(
                                        Outcome.Reason.INVALID, "no group of this cluster owns keys; call group"),
                                key.executeAndWait(ONE, TIMEOUT));
                    }
                }
            }
        }
    }

    @Test
    @Tag("thorough")
    void wildcardAddressIsAdvertisedWithTheHostOfTheTransport() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 1, 1).start()) {
            int port = Ports.free();
            GroupGateways.of(hosts.host(1).clients()).advertiseClientAddress("0.0.0.0:" + port);
            until(
                    "the layout has the address",
                    () -> hosts.host(1)
                            .layout()
                            .hosts()
                            .get(0)
                            .addresses()
                            .equals(Map.of(GroupGateways.CLIENT_SERVICE, LOOPBACK + ":" + port)));
        }
    }

    @Test
    @Tag("thorough")
    void loginsTlsAndTheSessionLimitCoverAllGroups() throws Exception {
        SampleCa ca = SampleCa.root("clients", 30);
        ca.issue(30, LOOPBACK).write(root.resolve("host.crt"), root.resolve("host.key"));
        Path trusted = Files.writeString(root.resolve("ca.crt"), ca.pem());
        Map<String, ClientRight> rights =
                Map.of("ann", ClientRight.WRITE, "bob", ClientRight.WRITE, "eve", ClientRight.READ);
        try (SocketHosts hosts = new SocketHosts(root, 1, 3, 1)
                .start(endpoint -> endpoint.tls(root.resolve("host.crt"), root.resolve("host.key"))
                        .guard(login -> Optional.ofNullable(rights.get(login.user())))
                        .userSessionsMax(2))) {
            Function<String, PaxosClient> as =
                    user -> hosts.connect(1, builder -> builder.tls(trusted).login(user, "secret"));
            PaxosClient ann = as.apply("ann");
            assertEquals(answer(1, 1), increment(ann.log(1)));
            assertEquals(answer(2, 1), increment(ann.log(2)));
            String third = String.valueOf(ann.log(3).executeAndWait(ONE, Duration.ofSeconds(1)));
            assertTrue(third.contains("REFUSED_TOO_MANY_SESSIONS"), third);
            assertEquals(answer(3, 1), increment(as.apply("bob").log(3)));

            PaxosClient eve = as.apply("eve").log(1);
            assertEquals(
                    answer(1, 1),
                    numberOf(eve.queryAndWait(ReadLevel.LINEARIZABLE, ONE, TIMEOUT)
                            .value()));
            assertEquals(
                    new Outcome.Refused(Outcome.Reason.INVALID, "user 'eve' has the right read, a command needs write"),
                    eve.executeAndWait(ONE, TIMEOUT));
            assertThrows(
                    LoginRefusedException.class,
                    () -> as.apply("joe").forKey("key").awaitReady(TIMEOUT));
        }
    }

    @Test
    @Tag("thorough")
    void groupWithoutAQuorumDoesNotBlockTheOthers() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 5, 2, 3).start()) {
            hosts.cluster.move(1, 1, 2, 3);
            hosts.cluster.move(2, 1, 4, 5);
            PaxosClient client = hosts.connect(1);
            increment(client.log(2));
            hosts.stop(4);
            hosts.stop(5);
            List<CompletableFuture<byte[]>> waiting = client.log(2).submitAll(Collections.nCopies(4_096, ONE));
            try (CountingClient counting = new CountingClient(client, 1)) {
                for (int i = 0; i < 100; i++) {
                    counting.awaitProgress();
                }
            }
            assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));
            hosts.startHost(4);
            assertEquals(answer(2, 4_097), numberOf(waiting.get(4_095).join()));
        }
    }

    @Test
    @Tag("thorough")
    void countingClientsSurviveGrowthHostLossAndTheDrainOfAllFirstHosts() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 3, 6, 3).start()) {
            PaxosClient idle = hosts.connect(3);
            idle.awaitReady(TIMEOUT);
            try (CountingClient first = new CountingClient(hosts.connect(1), 1, 2, 3);
                    CountingClient second = new CountingClient(hosts.connect(2), 4, 5)) {
                for (int host = 4; host <= 6; host++) {
                    hosts.add(host, 1);
                }
                hosts.stop(2);
                first.awaitProgress();
                second.awaitProgress();
                hosts.startHost(2);
                hosts.cluster.awaitSettled();
                for (NodeId host : nodes(1, 2, 3)) {
                    hosts.host(4).drainHost(host, TIMEOUT).join();
                    hosts.cluster.awaitSettled();
                    until(
                            host + " has left",
                            () -> hosts.host(4).layout().host(host).isEmpty());
                    hosts.stop(host.number());
                }
                hosts.stop(5);
                first.awaitProgress();
                second.awaitProgress();
            }
            assertEquals(answer(6, 1), increment(idle.log(6)));
            hosts.sessions.values().forEach(sessions -> assertEquals(1, sessions.size()));
        }
    }
}
