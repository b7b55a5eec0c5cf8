// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.SumStore;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.store.DiskApplication;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.failure.ProgressFile;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a store, in virtual time, whose copies another member orders and reads. */
class StoreServingTest {
    private static final MemberId MEMBER = new MemberId(new NodeId(2), new Incarnation(22));
    private static final long KEPT_MILLIS = 20_000;
    private static final int PADDING_BYTES = 12_000;

    private final SumStore store = new SumStore() {
        @Override
        public synchronized void checkpoint(Path emptyDirectory) throws IOException {
            super.checkpoint(emptyDirectory);
            Files.write(emptyDirectory.resolve("zeros"), new byte[PADDING_BYTES]);
        }
    };
    private final MemoryStorage files = new MemoryStorage();
    private long usableBytes = 1L << 40;
    private boolean isJournalStalled;
    private long nonce;
    private SoleVoter node;
    private FileTree stores;

    /** Only the size of a copy bounds the log after it. That is at least 50 commands. */
    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        DiskApplication application = (DiskApplication) store.asApplicationIn(directory);
        stores = (FileTree) application.tree();
        DirectoryTree limitedStores = overriding(DirectoryTree.class, stores, "usableBytes", () -> usableBytes);
        var options = new SnapshotOptions(0, 8, 0, 1_000, 4, 0, KEPT_MILLIS, 1_000);
        node = new SoleVoter(
                overriding(DiskApplication.class, application, "tree", () -> limitedStores),
                overriding(Storage.class, files, "usableBytes", () -> usableBytes),
                options);
        node.start();
        submit(25);
    }

    private static <T> T overriding(Class<T> type, T target, String name, Supplier<?> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        method.getName().equals(name) ? result.get() : method.invoke(target, arguments)));
    }

    private void assertOffers(SnapshotId... copies) throws IOException {
        Stream<String> checkpoints = Stream.of(copies).map(copy -> "checkpoint-" + copy.slot());
        assertEquals(Stream.concat(checkpoints, Stream.of("current")).toList(), stores.directories());
    }

    private void run(long millis) throws IOException {
        for (long end = node.nowMillis + millis; node.nowMillis < end; node.nowMillis += 10) {
            node.iterate();
            if (!isJournalStalled) {
                node.force();
            }
            node.applyAll();
            for (SnapshotTask task : HeldWork.takeAll(node.held.snapshotTasks)) {
                node.workers.snapshots().run(task, node.held.applyTasks::add);
            }
            HeldWork.takeAll(node.held.snapshotReads).forEach(node.workers.snapshots()::serve);
        }
    }

    private void submit(int commands) throws IOException {
        for (int i = 0; i < commands; i++) {
            node.submit(5_000);
            run(50);
        }
        run(500);
    }

    private SnapshotId answerTo(Message message) throws IOException {
        node.sent.clear();
        node.iterate(driver -> driver.receive(new MessageFrame(new FoundingId(7, 8), 0, MEMBER, 1, message)));
        run(500);
        return node.sent.stream()
                .filter(SnapshotPiece.class::isInstance)
                .map(piece -> ((SnapshotPiece) piece).id())
                .findFirst()
                .orElseThrow();
    }

    private SnapshotId order(long slot) throws IOException {
        return answerTo(new SnapshotOrder(++nonce, slot));
    }

    private SnapshotId requestPiece(SnapshotId id) throws IOException {
        return answerTo(new SnapshotRequest(++nonce, id, 0, 1));
    }

    private void readLog(long slot) {
        node.iterate(driver -> driver.snapshotProvider().onCatchUpRead(slot));
    }

    private void backUp() throws IOException {
        node.iterate(driver -> driver.snapshots().takeNow());
        run(500);
    }

    private DriverStatus status() {
        return node.core.driver().status();
    }

    private int checkpoints() {
        return Collections.frequency(store.calls, "checkpoint");
    }

    @Test
    void logStaysAfterACopyUntilItExceedsTheSizeOfTheCopy() throws IOException {
        SnapshotId copy = order(1);
        submit(30);
        assertEquals(copy.slot(), status().floor());
        submit((int) copy.bytes() / (60 + LogIndex.SLOT_OVERHEAD_BYTES));
        assertTrue(status().floor() > copy.slot());
    }

    @Test
    void copyAndItsLogExpireAfterTheLastPiece() throws IOException {
        run(KEPT_MILLIS / 2);
        SnapshotId copy = order(1);
        run(KEPT_MILLIS - 2_000);
        assertEquals(copy, requestPiece(copy));
        run(KEPT_MILLIS - 5_000);
        submit(25);
        assertOffers(copy);
        assertEquals(copy.slot(), status().floor());

        run(5_000);
        submit(12);
        assertOffers();
        assertTrue(status().floor() > copy.slot());
    }

    @Test
    void backupLeavesTheCopyThatAMemberFetches() throws IOException {
        SnapshotId copy = order(1);
        submit(12);
        requestPiece(copy);
        backUp();
        assertEquals(copy, requestPiece(copy));
        submit(25);
        assertEquals(copy.slot(), status().floor());
    }

    @Test
    void memberThatPausesBetweenItsReadsKeepsTheLogAfterItsCopy() throws IOException {
        SnapshotId copy = order(1);
        submit(12);
        run(KEPT_MILLIS / 2);
        readLog(copy.slot() + 1);
        run(KEPT_MILLIS / 2);
        submit(25);
        assertEquals(copy.slot(), status().floor());
    }

    @Test
    void readAfterTheLastFlushDoesNotKeepTheLogAfterACopy() throws IOException {
        SnapshotId copy = order(1);
        submit(2);
        run(KEPT_MILLIS / 2);
        readLog(status().applied());
        run(KEPT_MILLIS / 2);
        submit(25);
        assertTrue(status().floor() > copy.slot());
    }

    @Test
    void orderReusesACopyOnlyIfItReachesTheOrderedSlot() throws IOException {
        SnapshotId copy = order(1);
        submit(2);
        assertEquals(copy, order(copy.slot()));
        assertEquals(1, checkpoints());
        assertEquals(copy.slot() + 2, order(copy.slot() + 1).slot());
    }

    @Test
    void orderDoesNotReuseACopyBelowTheFloor() throws IOException {
        SnapshotId copy = order(1);
        submit(30 + (int) copy.bytes() / (60 + LogIndex.SLOT_OVERHEAD_BYTES));
        assertOffers(copy);
        assertEquals(status().applied(), order(1).slot());
    }

    @Test
    void orderForASlotThatIsNotAppliedIsRefused() throws IOException {
        assertEquals(SnapshotId.NONE, order(status().applied() + 1));
        assertEquals(0, checkpoints());
    }

    @Test
    void memberInMemoryIsNotOfferedAnArchive() throws IOException {
        assertFalse(order(1).isNone());
        assertEquals(SnapshotId.NONE, requestPiece(SnapshotId.NONE));
    }

    /** A checkpoint that copies would fill the disk, and the next commit would stop the node. */
    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void checkpointDoesNotBeginWithoutSpaceForACopy(long freeBytes) throws IOException {
        usableBytes = freeBytes;
        assertEquals(SnapshotId.NONE, order(1));
        backUp();
        assertEquals(0, checkpoints());
    }

    @Test
    void abandonedTransferIsDeletedWhenTheStoreHasOvertakenIt() throws IOException {
        SnapshotId partial = new SnapshotId(status().applied() + 1, 9_000, 1);
        node.held.queueSnapshotTask(new SnapshotTask.Receive(partial));
        node.held.queueSnapshotTask(new SnapshotTask.StopReceiving(false));
        run(KEPT_MILLIS);
        assertEquals(partial, node.workers.snapshots().files.store().partial());
        submit(12);
        run(KEPT_MILLIS);
        assertEquals(List.of(), filesOfState());
    }

    /** A start with a base above the mark would trim the whole log. */
    @Test
    void baseWaitsUntilTheJournalHasRecordedItsSlotAsChosen() throws IOException {
        long applied = status().applied();
        node.submit(5_000);
        for (int i = 0; i < 10 && status().applied() == applied; i++) {
            isJournalStalled = i > 0;
            run(10);
        }
        assertEquals(applied + 1, status().applied());
        backUp();
        assertTrue(status().snapshots().flushedSlot() <= applied);
        isJournalStalled = false;
        run(500);
        assertEquals(applied + 1, status().snapshots().flushedSlot());
    }

    @Test
    void orderWritesNoSnapshotFileAndReportsNone() throws IOException {
        SnapshotId copy = order(1);

        assertOffers(copy);
        assertEquals(List.of(), filesOfState());
        assertEquals(0, status().snapshots().slot());
    }

    @Test
    void backupGetsAFileAlthoughACheckpointOfItsSlotIsOnOffer() throws IOException {
        SnapshotId copy = order(1);

        backUp();

        assertEquals(List.of(SnapshotSource.fileOf(copy.slot())), filesOfState());
        assertEquals(copy.slot(), status().snapshots().slot());
        assertEquals(copy, requestPiece(copy));
    }

    @Test
    void orderUsesTheFileOfABackupUntilThatExpires() throws IOException {
        backUp();
        assertEquals(status().snapshots().slot(), order(1).slot());
        assertEquals(1, checkpoints());

        run(KEPT_MILLIS + 1_000);

        assertEquals(List.of(), filesOfState());
        assertEquals(0, status().snapshots().slot());
    }

    @Test
    void newCheckpointReplacesOneThatNoMemberFetches() throws IOException {
        SnapshotId first = order(1);
        submit(2);
        SnapshotId second = order(first.slot() + 1);
        assertOffers(first, second);

        run(6_000);
        submit(2);

        assertOffers(order(second.slot() + 1));
    }

    @Test
    void checkpointThatHasChangedIsMadeAgain() throws IOException {
        SnapshotId copy = order(1);
        String directory = "checkpoint-" + copy.slot();
        try (StorageFile file =
                stores.openToWrite(directory + "/" + stores.list(directory).get(0))) {
            StorageIo.writeFully(file, ByteBuffer.allocate(Long.BYTES).putLong(0, -2), 0);
        }

        assertEquals(copy.slot(), order(1).slot());

        assertEquals(2, checkpoints());
    }

    @Test
    void damagedCopyIsPackedAgainAlthoughAnOlderOneIsIntact() throws IOException {
        backUp();
        SnapshotId older = order(1);
        submit(2);
        backUp();
        SnapshotId damaged = order(older.slot() + 1);
        try (StorageFile file = files.open(SnapshotSource.fileOf(damaged.slot()))) {
            StorageIo.writeFully(file, ByteBuffer.allocate(Long.BYTES).putLong(0, 0x5a5a_5a5aL), 4_200);
        }
        backUp();
        assertEquals(damaged.slot(), status().snapshots().slot());
        assertEquals(3, checkpoints());
    }

    private List<String> filesOfState() throws IOException {
        return files.list().stream()
                .filter(name -> !name.equals(ProgressFile.NAME))
                .toList();
    }
}
