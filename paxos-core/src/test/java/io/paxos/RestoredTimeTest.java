// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.RestoreMark;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Agreed time and commit time after a restore. A shifted clock moves the old cluster to another date. */
@Tag("slow")
@Timeout(120)
class RestoredTimeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration WEEK = Duration.ofDays(7);
    private static final NodeId NODE = new NodeId(1);

    @TempDir
    Path home;

    private final List<String> warnings = new ArrayList<>();
    private final BackupListener listener = new BackupListener() {
        @Override
        public void warning(String text) {
            warnings.add(text);
        }
    };

    private boolean hasStore;

    private StateMachine newMachine() {
        return hasStore
                ? new SumStore()
                : ValueMachine.of(
                        new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG),
                        0L,
                        Codec.LONG,
                        (total, amount, entry) -> new Transition<>(total + amount, total));
    }

    private PaxosNode start(String cluster, Consumer<NodeBuilder> settings) {
        NodeBuilder builder = PaxosNode.builder()
                .cluster(cluster)
                .node(NODE)
                .voters(NODE)
                .directory(home.resolve(cluster))
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(NODE))
                .heartbeat(Duration.ofMillis(10))
                .electionTimeout(Duration.ofMillis(50), Duration.ofMillis(100))
                .stateMachine(newMachine());
        settings.accept(builder);
        PaxosNode node = builder.start();
        node.awaitReady(TIMEOUT);
        return node;
    }

    /** Leaves the directory {@code old} and the file {@code backup}. */
    private void runOldCluster(Duration skew, boolean hasCommitTime) throws Exception {
        SkewedClock clock = new SkewedClock();
        clock.setSkew(skew);
        try (PaxosNode node = start("old", builder -> clock.installIn(builder.commitTime(hasCommitTime)))) {
            write(node);
            node.backup(home.resolve("backup"));
            write(node);
        }
    }

    private static Entry write(ReplicatedLog log) {
        Position end = log.reader().end().join();
        log.submitAndWait(new byte[Long.BYTES], TIMEOUT);
        return log.reader().read(end, TIMEOUT).join().entries().get(0);
    }

    private Entry firstWriteAfterRestore(String source, String cluster, RestoreOption... options) throws IOException {
        Backup.restore(home.resolve(source), home.resolve(cluster), new ClusterId(cluster), NODE, listener, options);
        try (PaxosNode node = start(cluster, builder -> {})) {
            return write(node);
        }
    }

    private static void assertHours(Duration expected, Entry entry) {
        assertEquals(
                expected.toHours(),
                Duration.ofMillis(entry.agreedTimeMillis() + 1_000).toHours());
    }

    private static void assertLead(Duration expected, Entry entry) {
        assertEquals(
                0,
                Duration.between(Instant.now().plus(expected), entry.commitTime())
                        .toMinutes());
    }

    private void setFileDates(String directory, Instant date) throws IOException {
        try (var files = Files.list(home.resolve(directory))) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.from(date));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theAgeOfABackupCountsOnceUnlessTheOperatorDeclines(boolean withStore) throws Exception {
        hasStore = withStore;
        runOldCluster(WEEK.negated(), false);

        assertHours(WEEK, firstWriteAfterRestore("backup", "second"));
        if (!withStore) { // a store has replaced the restored snapshot
            Backup.copy(home.resolve("second"), home.resolve("later"));
            assertHours(WEEK, firstWriteAfterRestore("later", "third"));
        }
        assertHours(Duration.ZERO, firstWriteAfterRestore("backup", "kept", RestoreOption.KEEP_AGREED_TIME));
        assertEquals(List.of(), warnings);
    }

    @Test
    void aDirectoryIsAsOldAsTheLaterOfItsCommitTimeAndItsFiles() throws Exception {
        runOldCluster(WEEK.negated(), true);

        setFileDates("old", Instant.now().minus(Duration.ofDays(2)));
        assertHours(Duration.ofDays(2), firstWriteAfterRestore("old", "second"));
        setFileDates("old", Instant.EPOCH.plusSeconds(1));
        assertHours(WEEK, firstWriteAfterRestore("old", "third"));
    }

    @Test
    void theDatesOfFilesAloneEndNoLease() throws Exception {
        runOldCluster(Duration.ZERO, false);
        setFileDates("old", Instant.EPOCH.plusSeconds(1));

        assertHours(Duration.ZERO, firstWriteAfterRestore("old", "second"));
    }

    @Test
    void aBackupFromTheFutureIsReported() throws Exception {
        runOldCluster(WEEK, false);

        assertHours(Duration.ZERO, firstWriteAfterRestore("backup", "second"));
        assertTrue(warnings.get(0).contains("lies in the future"), warnings::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitTimeInTheFutureIsReportedAndCanBeReset(boolean withStore) throws Exception {
        hasStore = withStore;
        runOldCluster(WEEK, true);

        assertLead(WEEK, firstWriteAfterRestore("backup", "inherited"));
        assertTrue(warnings.get(0).contains("restore again with --reset-commit-time"), warnings::toString);
        for (String source : List.of("backup", "old")) {
            assertLead(
                    Duration.ZERO, firstWriteAfterRestore(source, "from-" + source, RestoreOption.RESET_COMMIT_TIME));
        }
        try (PaxosNode node = start("from-old", builder -> builder.clockErrorMax(Duration.ofMillis(1)))) {
            assertLead(Duration.ZERO, write(node));
        }

        warnings.clear();
        assertLead(Duration.ZERO, firstWriteAfterRestore("from-backup", "third"));
        assertFalse(warnings.toString().contains("future"), warnings::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {-7, 7})
    void aRestoredGroupJoinsThePresentOfItsCluster(int days) throws Exception {
        runOldCluster(Duration.ofDays(days), true);
        try (var hosts = TestHostCluster.builder(group -> newMachine())
                .hosts(1)
                .groups(1)
                .configure(builder -> builder.commitTime(true))
                .start()) {
            PaxosHost<?> host = hosts.host(1);
            host.restoreGroup(1, home.resolve("backup"), listener, TIMEOUT, true);

            Entry entry = write(host.log(1));
            assertLead(Duration.ZERO, entry);
            assertHours(days < 0 ? WEEK : Duration.ZERO, entry);
            assertEquals(days > 0, warnings.toString().contains("it was reset"), warnings::toString);
            host.backup(home.resolve("groups"));
            assertEquals(List.of(1), Backup.verifyGroups(home.resolve("groups")).coveredGroups());
        }
    }

    /** The old log has times in the future. A joining node replays them, and would pass them on to the leader. */
    @Test
    void aNodeThatJoinsLearnsOnlyTheResetTime() throws Exception {
        runOldCluster(WEEK, true);
        Backup.restore(
                home.resolve("old"),
                home.resolve("new"),
                new ClusterId("new"),
                NODE,
                listener,
                RestoreOption.RESET_COMMIT_TIME);
        InProcessNetwork network = new InProcessNetwork();
        NodeId second = new NodeId(2);
        try (PaxosNode first = start("new", builder -> builder.transport(network.transport(NODE)));
                PaxosNode joined = PaxosNode.builder()
                        .cluster("new")
                        .node(second)
                        .voters(NODE)
                        .join(true)
                        .directory(home.resolve("joined"))
                        .transport(network.transport(second))
                        .stateMachine(newMachine())
                        .start()) {
            first.changeMembership(
                            MembershipChange.from(first.status().membership()).addLearner(second), TIMEOUT)
                    .join();
            joined.awaitReady(TIMEOUT);

            assertLead(Duration.ZERO, write(joined));
        }
    }

    @Test
    void aResetKeepsItsFormatAndIsNoBatch() {
        Value stored = Value.of(HexFormat.of().parseHex("ffff" + "00".repeat(18) + "0006c00a3912c000"));

        assertEquals(
                new RestoreMark(RestoreMark.Kind.RESET_COMMIT_TIME, 1_900_000_000_000_000L),
                RestoreMark.decode(stored));
        assertEquals(stored, new RestoreMark(RestoreMark.Kind.RESET_COMMIT_TIME, 1_900_000_000_000_000L).encode());
        assertThrows(CorruptValueException.class, () -> Batch.decode(stored));
    }

    @Test
    void anExtensionOfTheSessionsKeepsItsFormatAndIsNoBatch() {
        Value stored = Value.of(HexFormat.of().parseHex("fffe" + "00".repeat(18) + "0000000005265c00"));
        var oneDay = new RestoreMark(RestoreMark.Kind.EXTEND_SESSIONS, 86_400_000);

        assertEquals(oneDay, RestoreMark.decode(stored));
        assertEquals(stored, oneDay.encode());
        assertThrows(CorruptValueException.class, () -> Batch.decode(stored));
    }
}
