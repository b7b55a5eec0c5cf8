// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.Samples.accepted;
import static io.paxos.internal.journal.Samples.ballot;
import static io.paxos.internal.journal.Samples.knownChosen;
import static io.paxos.internal.journal.Samples.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.ChannelFile;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.Closeable;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests short transfers and closed channels on a real file system (hazard S15). A short transfer continues until it is
 * complete. A closed channel counts as a failed write.
 */
final class ChannelFaultsTest {

    private static final Ballot ONE = ballot(1, Samples.A);
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    @TempDir
    private Path directory;

    /**
     * A real directory that limits each transfer to {@code bytesMax}. A test can close the files that are open for
     * writing.
     */
    private static final class Channels extends ForwardingStorage {
        private final int bytesMax;
        private final List<StorageFile> written = new ArrayList<>();

        Channels(Path directory, int bytesMax) {
            super(new FileStorage(directory));
            this.bytesMax = bytesMax;
        }

        void closeAllThatAreWritten() throws IOException {
            for (StorageFile file : written) {
                file.close();
            }
        }

        private StorageFile note(StorageFile file) {
            written.add(file);
            return new Trickle(file, bytesMax);
        }

        @Override
        public StorageFile create(String name) throws IOException {
            return note(super.create(name));
        }

        @Override
        public StorageFile open(String name) throws IOException {
            return new Trickle(super.open(name), bytesMax);
        }

        @Override
        public StorageFile openToWrite(String name) throws IOException {
            return note(super.openToWrite(name));
        }

        @Override
        public StorageFile openInBlocks(String name) throws IOException {
            return note(super.openInBlocks(name));
        }
    }

    /** Transfers at most {@code bytesMax} bytes per call, or one block if the file needs whole blocks. */
    private static final class Trickle extends ForwardingStorage.ForwardingFile {
        private final int bytesMax;

        Trickle(StorageFile file, int bytesMax) {
            super(file);
            this.bytesMax = bytesMax;
        }

        private interface Transfer {
            int run() throws IOException;
        }

        private static int limited(ByteBuffer buffer, int bytesMax, Transfer transfer) throws IOException {
            int limit = buffer.limit();
            buffer.limit((int) Math.min(limit, buffer.position() + (long) bytesMax));
            try {
                return transfer.run();
            } finally {
                buffer.limit(limit);
            }
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int block = blockBytes();
            int most = block == 1 ? bytesMax : Math.max(block, bytesMax & -block);
            return limited(source, most, () -> super.write(source, position));
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return limited(target, bytesMax, () -> super.read(target, position));
        }
    }

    private static Journal founded(Storage storage) throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        Journal journal = open(storage);
        journal.append(Samples.founding());
        return journal;
    }

    private static Journal open(Storage storage) throws IOException {
        return SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), new JournalOptions(8 << 10));
    }

    private static List<DurableRecord> votesFrom(long first, int count, int bytes) {
        List<DurableRecord> records = new ArrayList<>();
        for (long slot = first; slot < first + count; slot++) {
            records.add(accepted(slot, ONE, value(slot, bytes)));
        }
        records.add(knownChosen(first + count - 1));
        return records;
    }

    /** Fills several segments and restarts once, so that each kind of file is written. */
    private static void fill(Path directory, int bytesMax) throws IOException {
        Storage storage = new Channels(directory, bytesMax);
        try (Journal journal = founded(storage)) {
            journal.append(votesFrom(1, 3, 1_000));
            journal.append(votesFrom(4, 8, 1_500));
            journal.markIdle();
        }
        try (Journal journal = open(storage)) {
            journal.append(votesFrom(12, 1, 10));
            assertEquals(12, journal.readChosen(new SlotRange(1, 12), 1_000_000).size());
            assertEquals(List.of(), journal.damage());
        }
    }

    @Test
    void oneByteAtATimeLeavesTheSameFilesAsWholeTransfers() throws IOException {
        Path shortly = directory.resolve("short");
        Path whole = directory.resolve("whole");
        fill(shortly, 1);
        fill(whole, NO_LIMIT);
        List<String> names = new FileStorage(whole).list();
        assertTrue(names.size() > 3, names::toString);
        assertEquals(names, new FileStorage(shortly).list());
        for (String name : names) {
            assertArrayEquals(Files.readAllBytes(whole.resolve(name)), Files.readAllBytes(shortly.resolve(name)), name);
        }
    }

    @Test
    void aWriteThatTakesNothingIsAFailedWrite() throws IOException {
        StorageFile full = new FileStorage(Files.createDirectory(directory.resolve("d"))).create("f");
        try (StorageFile takesNothing = new Trickle(full, 0)) {
            ByteBuffer bytes = ByteBuffer.allocate(10);
            IOException failed = assertThrows(IOException.class, () -> StorageIo.writeFully(takesNothing, bytes, 0));
            assertEquals("a write of 10 bytes at offset 0 wrote nothing", failed.getMessage());
        }
    }

    @Test
    void aClosedChannelIsAFailedWriteThatLatchesTheJournalShut() throws IOException {
        Channels storage = new Channels(directory.resolve("n1"), NO_LIMIT);
        try (Journal journal = founded(storage)) {
            journal.append(votesFrom(1, 2, 50));
            storage.closeAllThatAreWritten();
            assertLatchedShutBy(journal, ClosedChannelException.class, votesFrom(3, 1, 50));
        }
        assertHoldsWhatWasAcknowledged();
    }

    @Test
    void interruptedThreadUsesTheJournalAndStaysInterrupted() throws IOException {
        Thread.currentThread().interrupt();
        try {
            fill(directory.resolve("n1"), NO_LIMIT);
        } finally {
            assertTrue(Thread.interrupted());
        }
    }

    @Test
    void runtimeWithoutDirectWritesUsesThePageCache() throws Exception {
        try (URLClassLoader loader = new SecondDeployment("com.sun.nio.")) {
            Class<?> type = loader.loadClass(FileStorage.class.getName());
            Object storage = type.getConstructor(Path.class).newInstance(directory);
            try (Closeable file =
                    (Closeable) type.getMethod("createInBlocks", String.class).invoke(storage, "f")) {
                assertEquals(ChannelFile.class.getName(), file.getClass().getName());
            }
        }
    }

    private static void assertLatchedShutBy(Journal journal, Class<?> cause, List<DurableRecord> batch) {
        JournalException failed = assertThrows(JournalException.class, () -> journal.append(batch));
        assertEquals(JournalException.Kind.FAILED, failed.kind());
        assertInstanceOf(cause, failed.getCause());
        JournalException again = assertThrows(JournalException.class, () -> journal.append(batch));
        assertTrue(again.getMessage().contains("unusable after an earlier failure"), again.getMessage());
        assertThrows(JournalException.class, journal::markIdle);
        assertThrows(JournalException.class, () -> journal.readChosen(new SlotRange(1, 2), 1_000));
    }

    private void assertHoldsWhatWasAcknowledged() throws IOException {
        try (Journal again = open(new FileStorage(directory.resolve("n1")))) {
            assertEquals(List.of(), again.damage());
            assertEquals(2, again.recovered().knownChosen());
            assertEquals(2, again.readChosen(new SlotRange(1, 9), 1_000).size());
        }
    }
}
