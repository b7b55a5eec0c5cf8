// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.SlotTimes.Mark;
import io.paxos.internal.journal.SlotTimesFile;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maps times to slots, with marks that the test writes into the directory of a stopped node. */
final class PastTimesTest {
    @TempDir
    static Path home;

    private static Path directory;

    @BeforeAll
    static void writeTenCommands() {
        try (var cluster = TestCluster.builder(() -> Entry::command)
                .voters(1)
                .directory(home)
                .start()) {
            for (int i = 0; i < 10; i++) {
                cluster.leader().submitAndWait(new byte[1], Duration.ofSeconds(30));
            }
            directory = cluster.directory(1);
        }
    }

    private static PastSource sourceWith(Mark... marks) throws IOException {
        Files.deleteIfExists(directory.resolve("log-times"));
        var files = new FileStorage(directory);
        FoundingId founding = SurvivingLog.ownerOf(files).founding().id();
        var times = new SlotTimesFile(files);
        for (Mark mark : marks) {
            times.add(founding, mark, 0);
        }
        return new PastDirectory(files, false, () -> 0);
    }

    private static long slotBefore(long epochMillis, PastSource... sources) throws IOException {
        return new PastSources(List.of(sources)).lastSlotBefore(Instant.ofEpochMilli(epochMillis));
    }

    @Test
    void aTimeBetweenTwoMarksMapsToTheEarlierOne() throws IOException {
        PastSource source = sourceWith(new Mark(2, 1_000), new Mark(5, 1_500), new Mark(8, 900_000));

        assertThrows(IOException.class, () -> slotBefore(1_000, source));
        assertEquals(2, slotBefore(1_500, source));
        assertEquals(5, slotBefore(1_501, source));
        assertEquals(5, slotBefore(899_999, source));
        assertEquals(Optional.of(Instant.ofEpochMilli(1_500)), new PastSources(List.of(source)).timeOf(3));
    }

    /** An earlier state would let a repair of rows undo only a part of the bug. */
    @Test
    void aTimeWhoseSlotIsMissingInTheLogIsRefused() throws IOException {
        PastSource cutOff = sourceWith(new Mark(2, 1_000), new Mark(500, 2_000), new Mark(600, 3_000));

        String refusal =
                assertThrows(IOException.class, () -> slotBefore(2_500, cutOff)).getMessage();

        assertTrue(refusal.contains("but slot 500 was chosen before"), refusal);
        assertEquals(2, slotBefore(1_500, cutOff));
        String reach = new PastSources(List.of(cutOff)).describeReach();
        assertTrue(reach.contains("They lack the chosen slots up to 600"), reach);
    }

    @Test
    void aTimeAfterTheEndOfCutOrMissingMarksIsRefused() throws IOException {
        var _ = sourceWith(new Mark(2, 1_000), new Mark(4, 2_000), new Mark(8, 3_000));
        Path file = directory.resolve("log-times");
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));
        var cutOff = new PastDirectory(new FileStorage(directory), false, () -> 0);
        PastSource withoutMarks = sourceWith();

        String refusal = assertThrows(IOException.class, () -> slotBefore(3_500, cutOff, withoutMarks))
                .getMessage();

        assertTrue(refusal.contains("lack the times of their slots"), refusal);
        assertEquals(2, slotBefore(1_500, cutOff, withoutMarks));
    }

    @Test
    void theFirstPassCountsIfAClockWasSetBack() throws IOException {
        PastSource source = sourceWith(new Mark(2, 1_000), new Mark(4, 3_000), new Mark(6, 1_500), new Mark(8, 3_500));

        assertEquals(2, slotBefore(2_000, source));
    }

    @Test
    void anotherNodeCoversTheTimeInWhichOneWasDown() throws IOException {
        PastSource wasDown = sourceWith(new Mark(2, 1_000), new Mark(3, 9_000));
        PastSource wasUp = sourceWith(new Mark(2, 1_100), new Mark(6, 4_000), new Mark(8, 6_000));

        assertEquals(2, slotBefore(5_000, wasDown));
        assertEquals(6, slotBefore(5_000, wasDown, wasUp));
    }
}
