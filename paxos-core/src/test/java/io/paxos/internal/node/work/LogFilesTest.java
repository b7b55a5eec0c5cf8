// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.build.GoldenFile;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.event.EventManifest;
import io.paxos.internal.node.event.EventManifest.EventFile;
import io.paxos.internal.node.work.LogFileFormat.StoredIndex;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LogFilesTest {

    static final FoundingId FOUNDING = new FoundingId(0x0102, 0x0304);

    private static final LogIndex INDEX = LogIndex.of(
            10,
            List.of(new LogIndex.Note(12, 3, 2, 500, 0)),
            List.of(new LogIndex.Sample(10, 0, 400), new LogIndex.Sample(20, 4_096, 900)));
    private static final StoredIndex WITHOUT_EVENTS = new StoredIndex(INDEX, EventManifest.EMPTY);
    private static final SortedMap<HoldName, Long> HOLDS =
            new TreeMap<>(Map.of(new HoldName("audit"), 11L, new HoldName("b-2"), 17L));

    private final MemoryStorage storage = new MemoryStorage();
    private final LogFiles files = new LogFiles(storage, LogRetention.DEFAULT);

    @Test
    void theIntervalIsWrittenAndRead() throws IOException {
        ByteBuffer file = ByteBuffer.wrap(GoldenFile.read("readers", "log-interval-v1.hex"));
        var interval = new SnapshotInterval(10, 20, 27, 4_096);

        assertEquals(file, LogFileFormat.encodeInterval(interval));
        assertEquals(interval, LogFileFormat.decodeInterval(file));
    }

    @Test
    void versionOneIsWrittenAndRead() throws IOException {
        ByteBuffer index = ByteBuffer.wrap(GoldenFile.read("readers", "log-index-v1.hex"));
        ByteBuffer holds = ByteBuffer.wrap(GoldenFile.read("readers", "log-holds-v1.hex"));

        assertEquals(index, LogFileFormat.encodeIndex(FOUNDING, WITHOUT_EVENTS));
        assertEquals(holds, LogFileFormat.encodeHolds(HOLDS));
        assertEquals(index, LogFileFormat.encodeIndex(FOUNDING, LogFileFormat.decodeIndex(index, FOUNDING)));
        assertEquals(HOLDS, LogFileFormat.decodeHolds(holds));
    }

    @Test
    void versionTwoAddsTheFilesOfTheEvents() throws IOException {
        ByteBuffer file = ByteBuffer.wrap(GoldenFile.read("readers", "log-index-v2.hex"));
        var events = new EventManifest(9, List.of(new EventFile(11, 14, 300), new EventFile(17, 20, 48)));

        assertEquals(file, LogFileFormat.encodeIndex(FOUNDING, new StoredIndex(INDEX, events)));
        assertEquals(events, LogFileFormat.decodeIndex(file, FOUNDING).events());
    }

    @Test
    void versionThreeAddsCommitTimesToTheNotes() throws IOException {
        ByteBuffer file = ByteBuffer.wrap(GoldenFile.read("readers", "log-index-v3.hex"));
        var index = LogIndex.of(
                10,
                List.of(new LogIndex.Note(12, 3, 2, 500, 0x060a24181e4007L)),
                List.of(new LogIndex.Sample(10, 0, 400)));

        assertEquals(file, LogFileFormat.encodeIndex(FOUNDING, new StoredIndex(index, EventManifest.EMPTY)));
        assertEquals(file, LogFileFormat.encodeIndex(FOUNDING, LogFileFormat.decodeIndex(file, FOUNDING)));
    }

    @Test
    void everyChangedByteAndAnotherClusterAreRefused() {
        byte[] index = LogFileFormat.encodeIndex(FOUNDING, WITHOUT_EVENTS).array();
        for (int at = 0; at < index.length; at++) {
            ByteBuffer damaged = ByteBuffer.wrap(index.clone()).put(at, (byte) (index[at] ^ 1));
            assertThrows(IOException.class, () -> LogFileFormat.decodeIndex(damaged, FOUNDING));
        }
        assertThrows(IOException.class, () -> LogFileFormat.decodeIndex(ByteBuffer.wrap(index), new FoundingId(1, 2)));
    }

    @Test
    void nothingIsWrittenWithoutRetentionOrHolds() throws IOException {
        assertFalse(files.beforeSnapshot(FOUNDING, INDEX));
        assertEquals(List.of(), storage.list());
    }

    @Test
    void aReadErrorFailsTheStartInsteadOfDroppingTheHolds() throws IOException {
        files.storeHolds(HOLDS);
        MemberId self = new MemberId(new NodeId(1), new Incarnation(1));
        var applier = Appliers.of(entry -> new byte[0], SessionId.ofNode(self), 1);
        var restarted = new LogFiles(storage, LogRetention.DEFAULT);
        storage.failRead(1);

        assertThrows(IOException.class, () -> restarted.load(DurableState.fresh(self), applier, (name, failure) -> {}));
        restarted.load(DurableState.fresh(self), applier, (name, failure) -> {});
        assertEquals(HOLDS, restarted.holds());
    }

    @Test
    void aPowerLossAtAnyCallLeavesNoHoldWithoutTheIndex() throws IOException {
        boolean isStored = false;
        for (int call = 1; !isStored; call++) {
            MemoryStorage failing = new MemoryStorage();
            LogFiles attempt = new LogFiles(failing, LogRetention.DEFAULT);
            attempt.beforeSnapshot(FOUNDING, INDEX);
            failing.failCall(call);
            try {
                attempt.storeHolds(HOLDS);
                isStored = true;
            } catch (IOException expected) {
                // The power fails here.
            }
            for (boolean keepsEntries : new boolean[] {false, true}) {
                MemoryStorage found = failing.afterPowerLoss(keepsEntries, sector -> false);
                if (isStored || found.list().contains(LogFiles.HOLDS_FILE)) {
                    assertEquals(HOLDS, LogFileFormat.decodeHolds(ByteBuffer.wrap(found.bytes(LogFiles.HOLDS_FILE))));
                    assertEquals(
                            LogFileFormat.encodeIndex(FOUNDING, WITHOUT_EVENTS),
                            ByteBuffer.wrap(found.bytes(LogFiles.INDEX_FILE)));
                }
            }
        }
    }
}
