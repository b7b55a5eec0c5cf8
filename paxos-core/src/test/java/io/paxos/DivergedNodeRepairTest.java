// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the section "A diverged node" of {@code docs/one-log/operations.md}, to which each message leads. */
@Tag("slow")
class DivergedNodeRepairTest {
    private static final String REPAIR = "correct the code, raise its release(), and restart all nodes";
    private static final Codecs<String, String, String, String> TEXTS =
            Codecs.of(Codec.STRING, Codec.STRING).withQueries(Codec.STRING, Codec.STRING);

    @TempDir
    Path away;

    /** Each command appends the mark, which stands for a clock or a hash order. */
    private static StateMachine marking(String mark, boolean showsResult, int release) {
        return ValueMachine.of(
                        TEXTS,
                        "",
                        Codec.STRING,
                        (state, command) -> new Transition<>(state + mark, showsResult ? state + mark : "ok"))
                .withQueries((state, query) -> state)
                .withRelease(release, command -> 1);
    }

    /** Applies a command, and keeps its effect in a snapshot on each node that a comparison has not stopped yet. */
    private static TestCluster<StateMachine> diverge(IntFunction<StateMachine> faulty) {
        TestCluster<StateMachine> cluster =
                TestCluster.<StateMachine>builder(() -> faulty.apply(3)).build();
        for (int number = 1; number <= 3; number++) {
            cluster.start(number, faulty.apply(number), builder -> {});
        }
        cluster.nodes().forEach(node -> node.awaitReady(TIMEOUT));
        long slot = ((Outcome.Done) cluster.node(1).execute(new byte[1]).join())
                .position()
                .slot();
        for (PaxosNode node : cluster.nodes()) {
            eventually(
                    "the command",
                    () -> node.status().applied() >= slot || !node.health().isLive());
            node.snapshot().exceptionally(stopped -> 0L).join();
        }
        return cluster;
    }

    private void moveAway(Path directory, String glob) throws IOException {
        Path target = Files.createTempDirectory(away, "old");
        try (var files = Files.newDirectoryStream(directory, glob)) {
            for (Path file : files) {
                Files.move(file, target.resolve(file.getFileName()));
            }
        }
    }

    private static void restartAll(TestCluster<StateMachine> cluster, Supplier<StateMachine> corrected) {
        for (int number = 3; number >= 1; number--) {
            PaxosNode node = cluster.restart(cluster.node(number), corrected);
            eventually("a leader", () -> node.leader().isPresent());
        }
    }

    /** Gives the node the state of n1. */
    private void replaceState(TestCluster<StateMachine> cluster, int number, StateMachine corrected)
            throws IOException {
        cluster.node(1).awaitReady(TIMEOUT);
        String snapshot = SnapshotSource.fileOf(cluster.node(1).snapshot().join());
        cluster.stop(cluster.node(number));
        cluster.node(1).submitAndWait(new byte[1], TIMEOUT);
        Path directory = cluster.directory(number);
        moveAway(directory, "{snapshot-*,stopped-as-diverged}");
        if (Files.exists(directory.resolve("store"))) {
            moveAway(directory.resolve("store"), "current");
        }
        Files.copy(cluster.directory(1).resolve(snapshot), directory.resolve(snapshot));
        cluster.start(number, corrected, builder -> {}).awaitReady(TIMEOUT);
    }

    /** Confirms the release. The commands reach a regular comparison, at which a diverged node would stop. */
    private static void assertRepaired(TestCluster<StateMachine> cluster) {
        cluster.node(1).confirmRelease(2, TIMEOUT).join();
        for (int i = 0; i < 260; i++) {
            cluster.node(1).submitAndWait(new byte[1], TIMEOUT);
        }
        cluster.nodes().forEach(node -> node.catchUp().join());
        cluster.awaitEqualState(machine -> RecordingMachine.text(machine.query(new byte[1])));
        assertEquals(3, cluster.nodes().size());
        for (PaxosNode node : cluster.nodes()) {
            eventually(
                    "no reasons",
                    () -> node.health().isReady() && node.health().reasons().isEmpty());
        }
    }

    private static boolean reports(PaxosNode node) {
        return node.health().reasons().toString().contains(REPAIR);
    }

    private static List<Path> comparedStates(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("compared-state-\\d+"))
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void threeStatesWithEqualResultsAreReportedComparedAndRepaired() throws IOException {
        try (var cluster = diverge(number -> marking("on n" + number, false, 1))) {
            cluster.restart(cluster.node(3));
            for (int number = 1; number <= 3; number++) {
                PaxosNode node = cluster.node(number);
                Path directory = cluster.directory(number);
                eventually("the report", () -> reports(node) && node.health().isReady());
                eventually("the file", () -> !comparedStates(directory).isEmpty());
                assertEquals(
                        "on n" + number,
                        Files.readString(comparedStates(directory).get(0)));
                assertFalse(DetailedStatus.of(node.status()).divergence().isPresent());
            }

            restartAll(cluster, () -> marking("x", false, 2));
            eventually("the snapshots keep the difference", () -> reports(cluster.node(1)));
            replaceState(cluster, 2, marking("x", false, 2));
            replaceState(cluster, 3, marking("x", false, 2));

            assertRepaired(cluster);
            assertTrue(TEXTS.on(cluster.node(3))
                    .query(ReadLevel.LINEARIZABLE, "")
                    .join()
                    .value()
                    .startsWith("on n1x"));
        }
    }

    @Test
    void threeDifferentResultsAreRepaired() throws IOException {
        try (var cluster = diverge(number -> marking("on n" + number, true, 1))) {
            cluster.restart(cluster.node(3));
            eventually("the report", () -> reports(cluster.node(1)));

            restartAll(cluster, () -> marking("x", true, 2));
            replaceState(cluster, 2, marking("x", true, 2));
            replaceState(cluster, 3, marking("x", true, 2));

            assertRepaired(cluster);
        }
    }

    @Test
    void aCorrectedNodeIsNotOutvotedByTheFaultyMajority() throws IOException {
        try (var cluster = diverge(number -> marking(number == 3 ? "ba" : "ab", true, 1))) {
            eventually("the stop", () -> !cluster.node(3).health().isLive());
            assertTrue(reports(cluster.node(3)), cluster.node(3).health()::toString);

            restartAll(cluster, () -> marking("x", true, 2));
            replaceState(cluster, 3, marking("x", true, 2));

            assertRepaired(cluster);
        }
    }

    private static StateMachine store(int extraBytes, int release) {
        return new SumStore() {
            @Override
            public int release() {
                return release;
            }

            @Override
            public byte[] apply(Entry entry) {
                return super.apply(new Entry(entry.position(), 0, entry.session(), new byte[1 + extraBytes]));
            }
        };
    }

    @Test
    void threeDifferentStoresAreRepaired() throws IOException {
        try (var cluster = diverge(number -> store(number, 1))) {
            for (PaxosNode node : List.of(cluster.node(2), cluster.node(3))) {
                eventually("the report", () -> reports(node) && !node.health().isReady());
            }

            restartAll(cluster, () -> store(0, 2));
            replaceState(cluster, 2, store(0, 2));
            eventually("the majority stops n3", () -> !cluster.node(3).health().isLive());
            replaceState(cluster, 3, store(0, 2));

            assertRepaired(cluster);
        }
    }
}
