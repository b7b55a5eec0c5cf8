// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.Internals;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory that was recognized as a copy stays closed. */
class CopyMarkerTest {

    private static final ClusterId CLUSTER = new ClusterId("c");
    private static final NodeId NODE = new NodeId(1);

    @TempDir
    private Path directory;

    @BeforeEach
    void format() {
        Internals.format(directory, CLUSTER, NODE);
    }

    private Journal open() throws IOException {
        return SegmentedJournal.open(new FileStorage(directory), CLUSTER, NODE, JournalOptions.DEFAULT);
    }

    @Test
    void aMarkedDirectoryIsRefusedWithoutUsingABootNumber() throws IOException {
        try (Journal journal = open()) {
            journal.markAsCopy();
        }
        JournalException refused = assertThrows(JournalException.class, this::open);
        assertEquals(JournalException.Kind.PROMISE_LOST, refused.kind());
        assertEquals(
                refused.getMessage(), InspectedJournal.of(directory).refusal().message());

        Files.delete(directory.resolve("stopped-as-copy"));
        try (Journal journal = open()) {
            assertEquals(2, journal.recovered().boot());
        }
    }

    @Test
    void aProcessDoesNotMarkADirectoryThatAnotherHasTakenOver() throws IOException {
        Journal first = open();
        first.close();
        open().close();
        first.markAsCopy();
        try (Journal journal = open()) {
            assertEquals(3, journal.recovered().boot());
        }
    }
}
