// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EventLogTest {

    private final MemoryStorage storage = new MemoryStorage();
    private final EventLog log = new EventLog(storage);

    private static byte[] eventOf(long slot, int bytes) {
        byte[] event = new byte[bytes];
        new SplittableRandom(slot).nextBytes(event);
        return event;
    }

    private void append(long firstSlot, long lastSlot, int bytes) {
        for (long slot = firstSlot; slot <= lastSlot; slot++) {
            log.append(new EventRecord(new Position(slot, 0), List.of(eventOf(slot, bytes))));
            log.endBatch();
        }
    }

    private static List<Entry> entries(long firstSlot, long lastSlot) {
        return LongStream.rangeClosed(firstSlot, lastSlot)
                .mapToObj(slot -> new Entry(new Position(slot, 0), 0, SessionId.NONE, new byte[0], List.of()))
                .toList();
    }

    private static void assertEvents(EventLog from, long firstSlot, long lastSlot, int bytes) throws IOException {
        List<Entry> read = from.addTo(entries(firstSlot, lastSlot));
        assertEquals(lastSlot - firstSlot + 1, read.size());
        for (Entry entry : read) {
            assertEquals(1, entry.events().size());
            assertArrayEquals(
                    eventOf(entry.position().slot(), bytes), entry.events().get(0));
        }
    }

    private static EventLog reopen(MemoryStorage found, EventManifest manifest, long slot) throws IOException {
        EventLog reopened = new EventLog(found);
        reopened.open(manifest, 0, slot, (name, failure) -> {
            throw new AssertionError(name, failure);
        });
        return reopened;
    }

    @Test
    void aRecordHasItsDocumentedBytes() throws IOException {
        byte[] golden = GoldenFile.read("readers", "events-v1.hex");
        EventRecord record = new EventRecord(new Position(12, 3), List.of(new byte[] {1, 2}, new byte[0]));
        ByteBuffer encoded = ByteBuffer.allocate(record.encodedLength());
        record.encode(encoded);

        assertArrayEquals(golden, encoded.array());
        assertEquals(2, EventRecord.decode(ByteBuffer.wrap(golden)).events().size());
    }

    @Test
    void aPageSpansFilesAndTheUnwrittenTail() throws IOException {
        append(1, 500, 300);
        log.seal();
        append(501, 1_000, 300);

        assertEvents(log, 1, 1_000, 300);
        assertEvents(log, 499, 502, 300);
        storage.forgetCalls();
        long readBefore = storage.bytesRead();
        assertEvents(log, 1_000, 1_000, 300);
        assertTrue(storage.bytesRead() - readBefore <= 40_000, "a reader at the end does not scan the whole file");
    }

    @Test
    void largeEventsEndAPageEarly() throws IOException {
        append(1, 5, 400_000);

        assertEquals(3, log.addTo(entries(1, 5)).size());
    }

    @Test
    void forcedEventsSurviveAPowerLossAndLaterOnesAreDeleted() throws IOException {
        append(1, 100, 300);
        log.seal();
        append(101, 200, 300);
        EventManifest manifest = log.force(100);

        assertEvents(reopen(storage.afterPowerLoss(false, sector -> false), manifest, 100), 1, 100, 300);
        MemoryStorage killed = storage.afterKill();
        assertEquals(
                List.of(),
                reopen(killed, manifest, 100).addTo(entries(101, 101)).get(0).events());
        assertEquals(List.of("events-1"), killed.list());
    }

    @Test
    void aShortFileIsReportedAndGivenUp() throws IOException {
        append(1, 10, 8);
        log.seal();
        EventManifest manifest = log.force(10);
        storage.replace("events-1", new byte[8]);
        List<String> lost = new ArrayList<>();
        EventLog reopened = new EventLog(storage);
        reopened.open(manifest, 0, 10, (name, failure) -> lost.add(name + ": " + failure.getMessage()));

        assertEquals(List.of("events-1: it is cut short"), lost);
        assertEquals(10, reopened.start());
    }

    @Test
    void aStartInsideAFileGivesUpThatFile() throws IOException {
        append(1, 10, 8);
        log.seal();
        EventLog reopened = reopen(storage, log.force(10), 5);

        assertEquals(5, reopened.start());
        assertNull(reopened.addTo(entries(5, 5)));
    }

    @Test
    void aTrimKeepsTheFileThatItsFloorSplits() throws IOException {
        append(1, 10, 8);
        log.seal();
        append(11, 20, 8);
        log.seal();
        log.trim(19);

        assertNull(log.addTo(entries(10, 11)));
        assertEvents(log, 11, 20, 8);
        assertEquals(List.of("events-11"), storage.list());
        assertEquals(10, log.force(20).start());
    }

    @Test
    void eventsWaitInMemoryWhileWritesFailAndThenStopTheNode() throws IOException {
        storage.failCreatesOf("events-");
        append(1, 100, 1_000);

        assertEvents(log, 1, 100, 1_000);
        assertThrows(UncheckedIOException.class, () -> append(101, 120, 1 << 20));
    }

    @Test
    void aFailedForceIsNeverRepeated() {
        for (int call = 1; ; call++) {
            MemoryStorage failing = new MemoryStorage();
            EventLog attempt = new EventLog(failing);
            attempt.append(new EventRecord(Position.FIRST, List.of(new byte[1])));
            attempt.seal();
            failing.forgetCalls();
            failing.failCall(call);
            assertThrows(IOException.class, () -> attempt.force(1));
            if (failing.calls().stream().anyMatch(each -> each.startsWith("force"))) {
                assertThrows(IOException.class, () -> attempt.force(1));
                assertThrows(UncheckedIOException.class, attempt::endBatch);
                return;
            }
        }
    }
}
