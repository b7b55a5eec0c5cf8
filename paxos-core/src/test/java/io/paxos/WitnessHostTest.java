// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.KeyedCounters.bytes;
import static io.paxos.KeyedCounters.keyIn;
import static io.paxos.KeyedCounters.numberOf;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
@Timeout(120)
class WitnessHostTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> KEYS = IntStream.range(0, 4)
            .mapToObj(quarter -> keyIn(4_096 * quarter, 4_096 * quarter + 4_096))
            .toList();

    private long rounds;

    /** Hosts 1 and 2 are full. Hosts 3 and 5 are witnesses, whose logs may have 1 MiB. */
    private static TestHostCluster<KeyedCounters> start() {
        return TestHostCluster.builder(group -> new KeyedCounters())
                .witness(3)
                .witness(5)
                .configure(host -> host.eachReplica(
                        replica -> replica.snapshotEverySlots(10).logRetainedBytesMax(1 << 20)))
                .start();
    }

    private void count(PaxosHost<?> host, int times) {
        host.awaitReady(TIMEOUT);
        for (int i = 0; i < times; i++) {
            rounds++;
            KEYS.forEach(key -> assertEquals(rounds, numberOf(host.forKey(key).submitAndWait(bytes(key), TIMEOUT))));
        }
    }

    private static void awaitReason(TestHostCluster<?> hosts, PaxosHost<?> host, String text) {
        hosts.await(text, () -> host.health().reasons().stream().anyMatch(reason -> reason.contains(text)));
    }

    /** Returns the warnings of the replicas of groups 3 and 4 on n3. Other tests may run at the same time. */
    private static List<String> warningsOfStartsDuring(Executable action) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.paxos.internal.node.runtime.report.StartupReporter");
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        try {
            assertDoesNotThrow(action);
        } finally {
            logger.detachAppender(events);
        }
        return events.list.stream()
                .filter(event -> event.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .filter(text -> text.matches("n3/g[34]: .*"))
                .toList();
    }

    @Test
    void bCatchesUpFromTheWitnessAfterASplitAndTheLossOfA(@TempDir Path backups) throws Exception {
        try (var hosts = start()) {
            PaxosHost<KeyedCounters> witness = hosts.host(3);
            count(witness, 15);
            assertEquals(List.of(), warningsOfStartsDuring(() -> {
                assertEquals(List.of(3, 4), witness.splitUntil(4, TIMEOUT));
                hosts.await("all replicas run", () -> witness.health().reasons().isEmpty());
            }));
            assertTrue(witness.layout().isWitness(witness.node()));
            assertEquals(List.of(), witness.groups());
            assertEquals(List.of(), witness.backup(backups.resolve("none")).coveredGroups());
            count(hosts.host(1), 1);
            hosts.awaitEqualState();

            hosts.kill(hosts.host(2));
            count(hosts.host(1), 40);
            hosts.kill(hosts.host(1));
            count(hosts.start(2), 1);
        }
    }

    @Test
    void theLossOfAFullHostEndsThePauseOfASplitAndTheSeriesContinuesAfterwards() throws Exception {
        var isForking = new CompletableFuture<Void>();
        var mayFork = new CompletableFuture<Void>();
        try (var hosts = TestHostCluster.builder(group -> new KeyedCounters())
                .groups(1)
                .witness(3)
                .start()) {
            PaxosHost<KeyedCounters> slow = hosts.restart(hosts.host(2), group -> new KeyedCounters() {
                @Override
                public Snapshot snapshot() {
                    Snapshot captured = super.snapshot();
                    return out -> {
                        isForking.complete(null);
                        mayFork.join();
                        captured.writeTo(out);
                    };
                }
            });
            try {
                count(slow, 1);
                hosts.await("all hosts", () -> hosts.host(1).health().reasons().isEmpty());
                RunningServers.of(hosts.host(1)).beginSplits(2, TIMEOUT).join();
                hosts.await("the cut", isForking::isDone);
                hosts.isolate(slow);

                count(hosts.host(1), 1);
                assertEquals(
                        "on n3, [n2] cannot be reached, and a witness has no copy of the state",
                        hosts.host(1).layout().splitFailure(1).orElseThrow());
            } finally {
                mayFork.complete(null);
            }
            hosts.heal();
            hosts.await(
                    "the series",
                    () -> hosts.host(1).layout().splitsInProgress().isEmpty());
            assertEquals(2, hosts.host(1).layout().groups().size());
            count(hosts.host(1), 1);
        }
    }

    @Test
    void aDeadFullHostAndAWitnessAreReplaced() throws Exception {
        try (var hosts = start()) {
            count(hosts.host(1), 25);
            PaxosHost<KeyedCounters> lost = hosts.host(2);
            hosts.kill(lost);
            hosts.start(4);
            hosts.host(1)
                    .replaceHost(lost.node(), new NodeId(4), "", "", TIMEOUT)
                    .join();
            hosts.awaitSettled();

            hosts.add();
            hosts.remove(hosts.host(3));
            hosts.kill(hosts.host(1));

            count(hosts.host(4), 1);
            assertEquals(List.of(), hosts.host(5).groups());
        }
    }

    @Test
    void aFullWitnessPausesTheWritesOfAGroupAndTheHostsReportIt() {
        try (var hosts = start()) {
            count(hosts.host(1), 1);
            hosts.kill(hosts.host(2));
            byte[] large = bytes("{a}" + "x".repeat(32 << 10));
            ReplicatedLog log = hosts.host(1).forKey("a");
            hosts.await("the limit", () -> {
                var _ = log.execute(large, Duration.ofSeconds(1)).join();
                return hosts.host(1).health().toString().contains("the witness n3 is full");
            });
            PaxosNode replica = hosts.leader(hosts.host(1).groupOf("a")).node();
            Outcome refused = replica.execute(large, Duration.ofMillis(200)).join();
            assertTrue(refused.toString().contains("a witness is full"), refused::toString);
            awaitReason(hosts, hosts.host(3), "the witness n3 is full");

            hosts.start(2);
            hosts.await("no reason", () -> hosts.host(1).health().reasons().isEmpty());
            count(hosts.host(1), 1);
        }
    }

    @Test
    void aHostWithAStateNeverBecomesAWitness() {
        try (var hosts = start()) {
            PaxosHost<KeyedCounters> full = hosts.host(2);
            count(full, 1);
            Throwable refused = assertThrows(
                    CompletionException.class, hosts.host(1).addWitnessHost(full.node(), "", "", TIMEOUT)::join);
            assertTrue(refused.getMessage().contains("n2 has replicas with a state"), refused::toString);

            hosts.stop(full);
            refused = assertThrows(NodeStartException.class, () -> hosts.start(2, host -> host.witness(true)));
            assertTrue(refused.getMessage().contains("cannot start as a witness"), refused::toString);

            count(hosts.start(2), 1);
        }
    }

    @Test
    void aWitnessThatIsPlannedAsAFullHostReportsItAndRestoresNothing(@TempDir Path files) throws Exception {
        try (var hosts = start()) {
            count(hosts.host(2), 1);
            Path source = files.resolve("backup");
            assertEquals(List.of(1, 2), hosts.host(2).backup(source).coveredGroups());
            hosts.stop(hosts.host(2));
            Files.move(hosts.directory(2), files.resolve("lost"));
            PaxosHost<KeyedCounters> witness =
                    hosts.start(2, host -> host.join(true).witness(true));

            awaitReason(hosts, witness, "n2 runs as a witness, but is planned as a full host");
            Throwable refused = assertThrows(
                    IllegalArgumentException.class,
                    () -> witness.restoreGroup(1, source, new BackupListener() {}, TIMEOUT, true));
            assertEquals("n2 runs as a witness, and stores no state; use another host", refused.getMessage());
        }
    }
}
