// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.JointRead;
import io.paxos.LogPage;
import io.paxos.Outcome;
import io.paxos.PaxosHost;
import io.paxos.ReadAtTimeException;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.SkewedClock;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commit times of remote clients. Each group has one replica, and the clock of the second one's host is slow. */
@Tag("slow")
@Timeout(120)
class ClientCommitTimeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 4_096));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_288, 4_096));

    private final List<Instant> times = new CopyOnWriteArrayList<>();

    private final class TimedAccounts extends Accounts {
        @Override
        public byte[] apply(Entry entry) {
            times.add(entry.commitTime());
            return super.apply(entry);
        }
    }

    private static NettyClientEndpoint serve(PaxosHost<?> host) throws IOException {
        return NettyClientEndpoint.on("127.0.0.1", 0)
                .gateways(host.clients())
                .logReads(true)
                .start();
    }

    @Test
    void aClientForgetsTheTimeOfAReplacedCluster(@TempDir Path root) throws IOException {
        SkewedClock clock = new SkewedClock();
        clock.setSkew(Duration.ofDays(365));
        int port = Ports.free();
        try (PaxosClient client = PaxosClient.builder()
                .timeout(TIMEOUT)
                .address("127.0.0.1", port)
                .connect()) {
            for (String name : List.of("future", "present")) {
                var builder = TestCluster.builder(TimedAccounts::new)
                        .configure(node -> clock.installIn(node.commitTime(true)));
                try (var cluster = RestoredCluster.start(builder, name, root.resolve(name));
                        var endpoint = NettyClientEndpoint.on("127.0.0.1", port)
                                .gateway(cluster.leader().clients())
                                .start()) {
                    assertEquals(port, endpoint.localAddress().getPort());
                    cluster.await(
                            "the client writes",
                            () -> client.execute(Accounts.add(ANN, 1)).join() instanceof Outcome.Done);
                    Instant last = times.get(times.size() - 1);
                    assertEquals(0, Duration.between(last, client.presentTime()).toHours());
                }
                clock.setSkew(Duration.ZERO);
            }
        }
    }

    @Test
    void aClientCarriesTheTimeBetweenHostsAndReadsAtIt() throws IOException {
        SkewedClock slow = new SkewedClock();
        slow.setSkew(Duration.ofMillis(-400));
        try (var hosts = TestHostCluster.<Accounts>builder(group -> new TimedAccounts())
                .hosts(2)
                .groups(2)
                .configure(builder -> builder.replicas(1).commitTime(true))
                .build()) {
            hosts.start(1);
            hosts.start(2, slow::installIn);
            hosts.awaitSettled();
            try (var first = serve(hosts.host(1));
                    var second = serve(hosts.host(2));
                    PaxosClient client = PaxosClient.builder()
                            .timeout(TIMEOUT)
                            .keys(new Accounts()::keys)
                            .address("127.0.0.1", first.localAddress().getPort())
                            .address("127.0.0.1", second.localAddress().getPort())
                            .connect()) {
                Stream.of(ANN, BOB, ANN, BOB, ANN, BOB)
                        .forEach(account ->
                                client.submit(Accounts.add(account, 1)).join());

                assertEquals(List.copyOf(new TreeSet<>(times)), times);
                assertFalse(client.presentTime().isBefore(times.get(5)));
                JointRead.Answers answers =
                        client.queryAll(Accounts.sum(), TIMEOUT).join();
                assertEquals(
                        List.of(3L, 3L),
                        answers.values().stream().map(Accounts::balanceIn).toList());
                assertTrue(answers.time().isAfter(times.get(5)));
                LogPage page =
                        client.log(1).reader().read(Position.FIRST, TIMEOUT).join();
                assertEquals(times.get(0), page.entries().get(0).commitTime());
                var late = client.query(ReadLevel.at(times.get(0)), Accounts.get(ANN));
                Throwable refusal =
                        assertThrows(CompletionException.class, late::join).getCause();
                assertEquals(ReadRefusal.TIME_PASSED, ((ReadAtTimeException) refusal).reason());
                assertThrows(
                        ReadAtTimeException.class,
                        () -> client.queryAndWait(
                                ReadLevel.at(times.get(0)), Accounts.get(ANN), Duration.ofSeconds(10)));

                ReadLevel tomorrow = ReadLevel.at(answers.time().plus(Duration.ofDays(1)));
                var early = client.log(1).query(tomorrow, Accounts.get(ANN), Duration.ofMillis(200));
                Throwable timeout =
                        assertThrows(CompletionException.class, early::join).getCause();
                assertEquals(ReadRefusal.TIMED_OUT, ((RemoteReadException) timeout).reason());
            }
        }
    }
}
