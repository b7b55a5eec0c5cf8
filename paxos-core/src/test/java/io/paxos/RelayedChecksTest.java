// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.testing.TestHostCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The checks of relayed commands. Host 1 has the only replica of each group, and host 2 has none. */
@Tag("slow")
@Timeout(120)
class RelayedChecksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Semaphore hanging = new Semaphore(0);
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final AtomicInteger releaseQuestions = new AtomicInteger();

    /** Release 1 has a lenient codec: it takes the command "double" of release 2 for an increment. */
    private final class Counter implements StateMachine {
        private final int release;
        private long count;

        Counter(int release) {
            this.release = release;
        }

        private boolean isDoubling(byte[] command) {
            return release > 1 && new String(command, UTF_8).equals("double");
        }

        @Override
        public byte[] apply(Entry entry) {
            count += isDoubling(entry.command()) ? count : 1;
            return String.valueOf(count).getBytes(UTF_8);
        }

        @Override
        public byte[] query(byte[] query) {
            return String.valueOf(count).getBytes(UTF_8);
        }

        @Override
        public void validate(byte[] command) {
            if (new String(command, UTF_8).equals("hang")) {
                hanging.release();
                resumed.join();
            }
        }

        @Override
        public int release() {
            return release;
        }

        @Override
        public int requiredRelease(byte[] command) {
            releaseQuestions.incrementAndGet();
            if (release > 1 && new String(command, UTF_8).equals("garbage")) {
                throw new IllegalArgumentException("undecodable");
            }
            return isDoubling(command) ? 2 : 0;
        }
    }

    private TestHostCluster<Counter> start(int groups) {
        TestHostCluster<Counter> cluster = TestHostCluster.<Counter>builder(group -> new Counter(1))
                .hosts(2)
                .groups(groups)
                .configure(host -> host.replicas(1))
                .start();
        for (int group = 1; group <= groups; group++) {
            cluster.move(group, 1);
        }
        return cluster;
    }

    private static PaxosHost<Counter> restart(TestHostCluster<Counter> cluster, int host, IntFunction<Counter> next) {
        PaxosHost<Counter> restarted = cluster.restart(cluster.host(host), next);
        restarted.awaitReady(TIMEOUT);
        return restarted;
    }

    private static String submit(ReplicatedLog log, String command) {
        return new String(log.submitAndWait(command.getBytes(UTF_8), TIMEOUT), UTF_8);
    }

    private static double metric(PaxosHost<?> host, String name) {
        return host.metrics().all().stream()
                .filter(metric -> metric.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }

    @Test
    void anOldReplicaRefusesANewKindOfCommandThatItsCodecWouldAccept() {
        try (var cluster = start(1)) {
            assertEquals("1", submit(cluster.host(2).log(1), "add"));
            assertEquals(0, releaseQuestions.get(), "only an upgrade needs the required release");
            ReplicatedLog log = restart(cluster, 2, group -> new Counter(2)).log(1);

            assertEquals("2", submit(log, "add"));
            assertEquals(
                    "the command needs release 2 of the state machine; first upgrade [n1]",
                    assertThrows(InvalidCommandException.class, () -> submit(log, "double"))
                            .getMessage());
            assertThrows(InvalidCommandException.class, () -> submit(log, "garbage"));
            assertEquals("3", submit(log, "add"));

            restart(cluster, 1, group -> new Counter(2));
            assertEquals("4", submit(log, "add"));
            assertEquals("8", submit(log, "double"));
        }
    }

    @Test
    void aHostThatCannotCreateTheStateMachineRelaysNoCommand() {
        try (var cluster = start(1)) {
            PaxosHost<Counter> host = restart(cluster, 2, group -> {
                throw new IllegalStateException("no such tenant");
            });

            String message = assertThrows(InvalidCommandException.class, () -> submit(host.log(1), "add"))
                    .getMessage();

            assertTrue(message.endsWith("group 1 cannot be created: java.lang.IllegalStateException"), message);
            assertEquals("1", submit(cluster.host(1).log(1), "add"));
        }
    }

    @Test
    void aHangingValidationDelaysNoOtherGroup() throws InterruptedException {
        try (var cluster = start(2)) {
            try {
                CompletableFuture<byte[]> stuck = cluster.host(2).log(1).submit("hang".getBytes(UTF_8), TIMEOUT);
                CompletableFuture<byte[]> next = cluster.host(2).log(1).submit("add".getBytes(UTF_8), TIMEOUT);
                hanging.acquire();

                for (int host : List.of(1, 2)) {
                    CompletableFuture<byte[]> other = cluster.host(host).log(2).submit(new byte[0], TIMEOUT);
                    cluster.await("the other group answers", other::isDone);
                    assertEquals(String.valueOf(host), new String(other.join(), UTF_8));
                }
                byte[] read = cluster.host(2)
                        .log(1)
                        .queryAndWait(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT)
                        .value();
                assertEquals("0", new String(read, UTF_8));
                assertFalse(stuck.isDone() || next.isDone());
                assertEquals(2, metric(cluster.host(2), "paxos.relay.commands"));
                assertEquals(0, metric(cluster.host(2), "paxos.relay.reads"));

                resumed.complete(null);
                assertEquals("1", new String(stuck.join(), UTF_8));
                assertEquals("2", new String(next.join(), UTF_8));
            } finally {
                resumed.complete(null);
            }
        }
    }

    @Test
    void otherCommandsPassAValidationThatNeverReturnsAndTheHealthNamesIt() throws InterruptedException {
        try (var cluster = start(1)) {
            try {
                CompletableFuture<byte[]> stuck = cluster.host(2).log(1).submit("hang".getBytes(UTF_8), TIMEOUT);
                hanging.acquire();
                assertEquals("1", submit(cluster.host(1).log(1), "add"));

                String message =
                        assertThrows(CompletionException.class, stuck::join).getMessage();
                assertTrue(message.contains("validation of this command does not return"), message);
                assertEquals("2", submit(cluster.host(2).log(1), "add"));
                assertEquals(0, hanging.availablePermits(), "the copies of the command block no further thread");

                cluster.await(
                        "the health names it",
                        () -> cluster.host(1).health().reasons().stream()
                                .anyMatch(reason -> reason.startsWith(
                                        "group 1: validate(), keys() or requiredRelease() has hung")));
                resumed.complete(null);
                cluster.await(
                        "the reason ends",
                        () -> cluster.host(1).health().reasons().isEmpty());
                assertEquals("3", submit(cluster.host(2).log(1), "add"), "the late validation has no effect");
            } finally {
                resumed.complete(null);
            }
        }
    }
}
