// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.InvalidCommandException;
import io.paxos.Outcome;
import io.paxos.StateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The typed views of a client take the releases from their codecs. The client's builder declares none. */
@Tag("slow")
@Timeout(120)
class SharedReleasesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Codecs<String, Long, String, Long> OLD = Codecs.of(Codec.STRING, Codec.LONG);
    private static final Codecs<String, Long, String, Long> NEW = Codecs.of(Codec.STRING, Codec.LONG)
            .withReleases(command -> command.equals("ten") ? 2 : 1)
            .withQueries(Codec.STRING, Codec.LONG);

    /** Each command adds 1. Release 2 adds 10 for "ten". */
    private static StateMachine counter(int release) {
        return ValueMachine.of(release == 1 ? OLD : NEW, 0L, Codec.LONG, (count, command) -> {
                    long next = count + (release > 1 && command.equals("ten") ? 10 : 1);
                    return new Transition<>(next, next);
                })
                .withTransactions(count -> false)
                .withRelease(release);
    }

    private static PaxosClient clientOf(NettyClientEndpoint endpoint) {
        return PaxosClient.builder()
                .timeout(TIMEOUT)
                .address("127.0.0.1", endpoint.localAddress().getPort())
                .connect();
    }

    private static void assertLacksRelease(CompletableFuture<?> result) {
        Throwable cause = assertThrows(CompletionException.class, result::join).getCause();
        assertEquals(2, assertInstanceOf(InvalidCommandException.class, cause).missingRelease());
    }

    @Test
    void noMethodOfATypedLogSendsANewCommandToAnOldNode() throws Exception {
        try (var cluster = TestCluster.of(1, () -> counter(1));
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .start();
                PaxosClient client = clientOf(endpoint)) {
            var log = NEW.on(client);

            assertLacksRelease(log.submit("ten"));
            assertLacksRelease(log.submit("ten", TIMEOUT));
            assertLacksRelease(log.submitAll(List.of("ten"), TIMEOUT).get(0));
            assertThrows(InvalidCommandException.class, () -> log.submitAndWait("ten", TIMEOUT));
            for (var typed : List.of(
                    log.execute("ten").join(),
                    log.execute("ten", TIMEOUT).join(),
                    log.executeAndWait("ten", TIMEOUT))) {
                assertEquals(
                        2,
                        assertInstanceOf(Outcome.Refused.class, typed.outcome()).missingRelease());
            }
            var results = log.submitAll(List.of("one", "ten", "one"));

            assertEquals(1, results.get(0).join());
            assertLacksRelease(results.get(1));
            assertEquals(2, results.get(2).join());
        }
    }

    @Test
    void theFirstNewCommandRaisesTheReleaseAndKeepsItsPlace() throws Exception {
        try (var cluster = TestCluster.of(1, () -> counter(2));
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .start();
                PaxosClient client = clientOf(endpoint)) {
            var results = NEW.on(client).submitAll(List.of("one", "ten", "one"));

            assertEquals(
                    List.of(1L, 11L, 12L),
                    results.stream().map(CompletableFuture::join).toList());
            assertEquals(2, client.agreedRelease().join());
        }
    }

    @Test
    void eachPartOfATypedTransactionNeedsItsOwnRelease() throws Exception {
        try (var cluster = TestHostCluster.builder(group -> counter(group == 1 ? 2 : 1))
                        .hosts(1)
                        .groups(2)
                        .start();
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateways(cluster.host(1).clients())
                        .start();
                PaxosClient client = clientOf(endpoint)) {
            var groups = NEW.on(client, command -> command);

            var early =
                    groups.transaction().add(1, "one").add(2, "ten").commit().join();
            var allowed =
                    groups.transaction().add(1, "ten").add(2, "one").commit().join();

            assertEquals(
                    2,
                    assertInstanceOf(TransactionOutcome.Refused.class, early.outcome())
                            .missingRelease());
            assertInstanceOf(TransactionOutcome.Committed.class, allowed.outcome());
            assertLacksRelease(NEW.on(client.log(2)).submit("ten"));
            assertEquals(11, NEW.on(client.log(1)).submit("one").join());
            assertEquals(2, NEW.on(client.log(2)).submit("one").join());
        }
    }
}
