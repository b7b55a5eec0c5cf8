// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.RecordLog;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.runtime.FaultyParts;
import io.paxos.internal.node.runtime.NodeRuntime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The flight recording of a node with a slow disk and a slow state machine. */
class FlightEventsTest {

    @Test
    void aRecordingContainsSlowWritesElectionsSnapshotsAndStalls(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("node.jfr");
        FaultyParts parts = new FaultyParts(1, new RecordLog(), 1);
        parts.onAppend = () -> takeMillis(15);
        NodeRuntime node = parts.assemble();
        long snapshotSlot;
        try (Recording recording = new Recording()) {
            recording.start();
            node.start();
            assertTrue(node.awaitReady(30_000));
            parts.onApply = () -> {
                takeMillis(1_000);
                node.instruments().stalls().check();
            };
            CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
            assertNull(node.commands().submit(new SubmittedCommand(new byte[1_000], 30_000, 0, outcome::complete)));
            outcome.join();
            snapshotSlot = node.snapshot().join();
            recording.dump(file);
        } finally {
            node.close();
        }

        List<RecordedEvent> events = RecordingFile.readAllEvents(file);
        assertRecorded(
                events,
                "paxos.Force",
                event -> event.getLong("bytes") > 1_000 && event.getDuration().toMillis() >= 10);
        assertRecorded(
                events, "paxos.Election", event -> event.getString("leader").equals("n1"));
        assertRecorded(events, "paxos.Snapshot", event -> event.getLong("slot") == snapshotSlot);
        assertRecorded(
                events,
                "paxos.ApplyStall",
                event -> event.getDuration("stalled").toMillis() >= 1_000);
    }

    private static void takeMillis(long millis) {
        long startNanos = System.nanoTime();
        eventually("the delay passes", () -> System.nanoTime() - startNanos > millis * 1_000_000);
    }

    private static void assertRecorded(List<RecordedEvent> events, String name, Predicate<RecordedEvent> condition) {
        assertTrue(
                events.stream()
                        .filter(event -> event.getEventType().getName().equals(name)
                                && event.getString("node").equals("n1"))
                        .anyMatch(condition),
                () -> name + " is missing in " + events);
    }
}
