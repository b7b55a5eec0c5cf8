// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.LogReaders.TIMEOUT;
import static io.paxos.LogReaders.failureOf;
import static io.paxos.LogReaders.metric;
import static io.paxos.LogReaders.numbers;
import static io.paxos.LogReaders.read;
import static io.paxos.LogReaders.readable;
import static io.paxos.LogReaders.write;
import static io.paxos.LogReaders.writeWithSnapshots;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogReaders.Forgetful;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class LogRetentionTest {

    private static TestCluster<Forgetful> start(int voters, Consumer<NodeBuilder> settings) {
        return TestCluster.builder(Forgetful::new)
                .voters(voters)
                .configure(settings)
                .start();
    }

    @Test
    void theRetainedSizeSurvivesSnapshotsAndARestart() {
        try (var cluster = start(1, builder -> builder.logRetainedBytes(29_000))) {
            writeWithSnapshots(cluster, 1, 60);
            assertEquals(numbers(31, 60), readable(cluster.leader()));

            cluster.kill(cluster.node(1));
            cluster.start(1);
            assertEquals(numbers(31, 60), readable(cluster.leader()));
            writeWithSnapshots(cluster, 61, 70);
            assertEquals(numbers(41, 70), readable(cluster.leader()));
        }
    }

    @Test
    void theAgeRetainsTheLogUpToTheBound() {
        try (var cluster =
                start(1, builder -> builder.logRetainedAge(Duration.ofDays(1)).logRetainedBytesMax(51_000))) {
            writeWithSnapshots(cluster, 1, 40);
            assertEquals(numbers(1, 40), readable(cluster.leader()));
            writeWithSnapshots(cluster, 41, 60);
            assertEquals(numbers(21, 60), readable(cluster.leader()));
        }
    }

    @Test
    void aHoldSurvivesRestartsAndEndsAtTheBound() {
        try (var cluster = start(1, builder -> builder.logRetainedBytesMax(51_000))) {
            writeWithSnapshots(cluster, 1, 20);
            LogReader reader = cluster.leader().reader();
            Position held = reader.first().join();
            reader.hold("billing", held).join(); // below the newest snapshot, which had stored no index

            cluster.restart(cluster.leader());
            writeWithSnapshots(cluster, 21, 50);
            PaxosNode node = cluster.leader();
            assertEquals(numbers(11, 50), readable(node));
            assertEquals(node.status().applied() + 1 - held.slot(), (long) metric(node, "paxos.log.hold.lag"));
            assertEquals(44_500, metric(node, "paxos.log.hold.bytes"), 2_000);

            writeWithSnapshots(cluster, 51, 70);
            // The reader may have advanced to 21 before the restart, so the hold ends only when the bound passes that.
            assertEquals(numbers(31, 70), readable(node));
            writeWithSnapshots(cluster, 71, 80);
            assertEquals(numbers(71, 80), readable(node));
            assertEquals(1, metric(node, "paxos.log.holds.dropped"));
        }
    }

    /** Small commands take far more space in the journal than their own bytes, above all between pauses. */
    @Test
    void aHoldCountsTheHeadersAndMarksOfTheJournal() throws IOException {
        try (var cluster = start(1, builder -> {})) {
            PaxosNode node = cluster.leader();
            node.reader().hold("audit", Position.FIRST).join();
            for (int i = 0; i < 100; i++) {
                node.submitAndWait(new byte[8], TIMEOUT);
            }
            node.snapshot().join();
            cluster.await("the sample", () -> metric(node, "paxos.log.hold.bytes") > 0);

            assertEquals(1, metric(node, "paxos.log.hold.bytes") / recordBytesIn(cluster.directory(1)), 0.25);
        }
    }

    /** A segment has a header of 4,096 bytes, then its records, and then zeros. */
    private static long recordBytesIn(Path directory) throws IOException {
        long sum = 0;
        try (var segments = Files.newDirectoryStream(directory, "segment-*.log")) {
            for (Path segment : segments) {
                byte[] bytes = Files.readAllBytes(segment);
                int end = bytes.length;
                while (end > 4_096 && bytes[end - 1] == 0) {
                    end--;
                }
                sum += end - 4_096;
            }
        }
        return sum;
    }

    @Test
    void theLowestHoldCountsUntilItAdvancesOrIsReleased() {
        try (var cluster = start(1, builder -> {})) {
            PaxosNode node = cluster.leader();
            node.reader().hold("a", Position.FIRST).join();
            node.reader().hold("b", Position.FIRST).join();
            writeWithSnapshots(cluster, 1, 30);
            node.reader()
                    .hold("a", read(node, Position.FIRST).get(20).position())
                    .join();
            writeWithSnapshots(cluster, 31, 40);
            assertEquals(numbers(1, 40), readable(node));

            node.reader().release("b").join();
            cluster.restart(node);
            writeWithSnapshots(cluster, 41, 50);
            assertEquals(numbers(21, 50), readable(cluster.leader()));
        }
    }

    @Test
    void aDamagedIndexShortensTheReadableLog() throws IOException {
        try (var cluster = start(1, builder -> builder.logRetainedBytes(1 << 20))) {
            writeWithSnapshots(cluster, 1, 20);
            write(cluster.leader(), 21, 22);
            cluster.stop(cluster.leader());
            Files.write(cluster.directory(1).resolve("log-index"), new byte[40]);
            Files.write(cluster.directory(1).resolve("log-holds"), new byte[0]);

            cluster.start(1);
            assertEquals(numbers(21, 22), readable(cluster.leader()));
            failureOf(LogTrimmedException.class, cluster.leader().reader().read(Position.FIRST, TIMEOUT));
        }
    }

    @Test
    void aDamagedLastSlotInsideTheSnapshotIsRepairedAndTheHeldLogStays() throws IOException {
        try (var cluster = start(3, builder -> builder.logRetainedBytes(1 << 20))) {
            PaxosNode damaged = cluster.followers().get(0);
            int number = damaged.status().node().number();
            damaged.reader().hold("audit", Position.FIRST).join();
            writeWithSnapshots(cluster, 1, 20);
            cluster.stop(damaged);
            damageNumber(cluster.directory(number), 20);

            PaxosNode restarted = cluster.start(number);
            assertEquals(Position.FIRST, restarted.reader().first().join());
            cluster.await(
                    "the repair",
                    () -> DetailedStatus.of(restarted.status()).unknownSlots().isEmpty());
            writeWithSnapshots(cluster, 21, 30);
            assertEquals(numbers(1, 30), readable(cluster.restart(restarted)));
        }
    }

    private static void damageNumber(Path directory, int number) throws IOException {
        int copies = 0;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path segment :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                String intact = Files.readString(segment, StandardCharsets.ISO_8859_1);
                String damaged = intact.replace(number + " ".repeat(900), number + "!".repeat(900));
                copies += damaged.equals(intact) ? 0 : 1;
                Files.writeString(segment, damaged, StandardCharsets.ISO_8859_1);
            }
        }
        assertTrue(copies > 0);
    }

    @Test
    void aLaggingMemberTakesTheLogFromAFollowerIfTheLeaderHasTrimmedIt() {
        try (var cluster = start(3, builder -> {})) {
            PaxosNode lagging = cluster.followers().get(0);
            int number = lagging.status().node().number();
            cluster.followers()
                    .forEach(node -> node.reader().hold("audit", Position.FIRST).join());
            cluster.stop(lagging);
            writeWithSnapshots(cluster, 1, 30);
            assertEquals(numbers(21, 30), readable(cluster.leader()));

            assertEquals(numbers(1, 30), readable(cluster.start(number)));
        }
    }

    @Test
    void theHistoryOfAPlainLogSurvivesTheReplacementOfAllMembers() {
        try (var cluster = TestCluster.builder(() -> StateMachine.NONE)
                .configure(builder -> builder.logRetainedBytes(40_000))
                .start()) {
            writeWithSnapshots(cluster, 1, 60);
            List<PaxosNode> founders =
                    cluster.nodes().stream().map(cluster::restart).toList();

            for (PaxosNode founder : founders) {
                cluster.add();
                cluster.remove(founder);
            }

            assertEquals(3, cluster.nodes().size());
            for (PaxosNode node : cluster.nodes()) {
                assertEquals(numbers(21, 60), readable(node));
            }
            writeWithSnapshots(cluster, 61, 120);
            assertEquals(numbers(81, 120), readable(cluster.leader()));
            assertEquals(6, cluster.directory(4).toFile().list((parent, name) -> name.endsWith(".snap")).length);
        }
    }

    @Test
    void onlyAConfiguredRetentionWithAStateMachineIsLocal() {
        try (var retaining = start(1, builder -> builder.logRetainedAge(Duration.ofDays(1)));
                var standard = start(1, builder -> {});
                var plain = TestCluster.builder(() -> StateMachine.NONE)
                        .voters(1)
                        .configure(builder -> builder.logRetainedBytes(1))
                        .start()) {
            assertEquals(
                    List.of(true, false, false),
                    Stream.of(retaining, standard, plain)
                            .map(cluster ->
                                    DetailedStatus.of(cluster.leader().status()).isRetentionLocal())
                            .toList());
        }
    }

    @Test
    void aPlainLogNeedsARetention() {
        var refused = assertThrows(IllegalArgumentException.class, () -> TestCluster.of(1, () -> StateMachine.NONE));

        assertEquals("StateMachine.NONE needs logRetainedBytes or logRetainedAge", refused.getMessage());
    }
}
