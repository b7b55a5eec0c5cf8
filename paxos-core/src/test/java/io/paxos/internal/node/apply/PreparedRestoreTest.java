// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotPieces;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.SnapshotWriter;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a restore that runs during the transfer of its snapshot. */
@Timeout(60)
class PreparedRestoreTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final Founding FOUNDING = new Founding(
            new FoundingId(7, 8), new Membership(1, List.of(SELF), List.of(), new QuorumSystem.Majority(), 8));
    private static final int STATE_BYTES = 300_000;
    private static final int FIRST_PART_BYTES = 60_000;
    private static final int HALF_OF_THE_FILE = 150_000;

    private final byte[] sourceState = new byte[STATE_BYTES];
    private final Machine machine = new Machine();
    private final LogApplier logApplier = Appliers.of(machine, SessionId.ofNode(SELF), 1);
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private final SnapshotFiles files;
    private SnapshotId id;
    private byte[] file;

    private static final class Machine implements Application {
        private final CountDownLatch hasReadFirstPart = new CountDownLatch(1);
        private byte[] state = new byte[0];
        private int readBytes = STATE_BYTES;
        private boolean prepares = true;

        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public CapturedState capture() {
            return out -> out.write(state);
        }

        @Override
        public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
            if (!prepares) {
                return Optional.empty();
            }
            byte[] next = new byte[readBytes];
            in.readFully(next, 0, FIRST_PART_BYTES);
            hasReadFirstPart.countDown();
            in.readFully(next, FIRST_PART_BYTES, readBytes - FIRST_PART_BYTES);
            return Optional.of(() -> state = next);
        }
    }

    PreparedRestoreTest() throws IOException {
        new SplittableRandom(1).nextBytes(sourceState);
        Machine source = new Machine();
        source.state = sourceState;
        LogApplier writing = Appliers.of(source, SessionId.ofNode(SELF), 1);
        writing.apply(slotsUpTo(10));
        SnapshotFiles sourceFiles = new SnapshotFiles(SnapshotStore.open(new MemoryStorage()));
        id = sourceFiles.write(FOUNDING, writing.snapshots().capture(), WriteThrottle.NONE);
        file = SnapshotPieces.read(sourceFiles.store(), id, 0, (int) id.bytes());
        files = new SnapshotFiles(SnapshotStore.open(new MemoryStorage()));
    }

    private static List<Proposal> slotsUpTo(long last) {
        return LongStream.rangeClosed(1, last)
                .mapToObj(slot ->
                        new Proposal(slot, new Ballot(1, SELF), Batch.noOp(0).encode()))
                .toList();
    }

    private PreparedRestore begin() throws IOException {
        files.receive(id);
        PreparedRestore restore = files.prepareRestore(machine, failures::add);
        restore.afterRelease(released::countDown);
        return restore;
    }

    private void store(long from, int to) throws IOException {
        assertTrue(files.store(id, from, Value.of(Arrays.copyOfRange(file, (int) from, to))));
    }

    private PreparedRestore receiveAll() throws IOException {
        PreparedRestore restore = begin();
        store(0, file.length);
        assertTrue(files.finish(id, WriteThrottle.NONE));
        return restore;
    }

    private static void await(CountDownLatch latch) throws InterruptedException {
        assertTrue(latch.await(30, TimeUnit.SECONDS));
    }

    private void assertInstalls(PreparedRestore restore) throws IOException {
        InstallResult result = restore.install(logApplier);
        assertNotNull(result, failures::toString);
        assertFalse(result.skipped());
        assertArrayEquals(sourceState, machine.state);
        assertEquals(10, logApplier.applied());
    }

    private void assertChangesNothing(PreparedRestore restore) throws IOException {
        assertNull(restore.install(logApplier));
        assertEquals(0, machine.state.length);
        logApplier.apply(slotsUpTo(1));
    }

    @Test
    void stateIsBuiltDuringTheTransferButReplacedOnlyByTheInstallation() throws Exception {
        PreparedRestore restore = begin();
        Thread thread = new Thread(restore);
        thread.start();
        store(0, HALF_OF_THE_FILE);
        await(machine.hasReadFirstPart);
        assertFalse(restore.hasAllBytes());
        store(HALF_OF_THE_FILE, file.length);
        thread.join();
        assertEquals(0, machine.state.length);
        assertEquals(1, released.getCount(), "the second state still counts");
        assertTrue(files.finish(id, WriteThrottle.NONE));
        assertInstalls(restore);
        assertEquals(0, released.getCount());
    }

    @Test
    void resumedTransferProvidesItsStoredChunksWithoutANewPiece() throws Exception {
        files.receive(id);
        store(0, HALF_OF_THE_FILE);
        long offset = files.receive(id);
        PreparedRestore restore = files.prepareRestore(machine, failures::add);
        new Thread(restore).start();
        await(machine.hasReadFirstPart);
        store(offset, file.length);
        assertTrue(files.finish(id, WriteThrottle.NONE));
        assertInstalls(restore);
    }

    @Test
    void cancellationEndsAWaitingReadAndIsNoFailure() throws Exception {
        PreparedRestore restore = begin();
        new Thread(restore).start();
        store(0, HALF_OF_THE_FILE);
        await(machine.hasReadFirstPart);
        restore.cancel();
        await(released);
        assertChangesNothing(restore);
        assertEquals(List.of(), failures);
    }

    @Test
    void cancellationBeforeTheStartReleasesTheLimit() throws IOException {
        PreparedRestore restore = begin();
        restore.cancel();
        assertEquals(0, released.getCount());
        assertChangesNothing(restore);
    }

    @Test
    void cancellationDropsACompleteState() throws IOException {
        PreparedRestore restore = receiveAll();
        restore.run();
        restore.cancel();
        assertChangesNothing(restore);
    }

    @Test
    void damagedLastChunkNeverCompletesTheState() throws IOException {
        PreparedRestore restore = begin();
        file[file.length - 1] ^= 1;
        assertThrows(SnapshotException.class, () -> store(0, file.length));
        assertFalse(restore.hasAllBytes());
    }

    @Test
    void stateThatLeavesBytesUnreadIsNotInstalled() throws IOException {
        machine.readBytes = STATE_BYTES - 5;
        assertChangesNothing(receiveAll());
        assertEquals(
                List.of("the state machine's prepareRestore left 5 bytes unread"),
                failures.stream().map(Throwable::getMessage).toList());
    }

    /** Such a snapshot can hold log entries after its state, which only the ordinary restore applies. */
    @Test
    void firstSnapshotOfARestoredClusterIsNotPrepared() throws IOException {
        SnapshotMeta meta =
                new SnapshotMeta(FOUNDING.id(), FOUNDING.membership(), 10, 0, 0, null, null, 4, 0, FoundingId.NONE);
        SnapshotStore source = SnapshotStore.open(new MemoryStorage());
        try (SnapshotWriter writer = source.create(meta, logApplier.snapshots().encodeTables())) {
            writer.state().write(sourceState);
            id = writer.finish();
        }
        file = SnapshotPieces.read(source, id, 0, (int) id.bytes());
        assertChangesNothing(receiveAll());
        assertEquals(List.of(), failures);
    }

    @Test
    void machineWithoutSupportIsNoFailure() throws IOException {
        machine.prepares = false;
        assertChangesNothing(receiveAll());
        assertEquals(List.of(), failures);
    }

    @Test
    void stateThatTheLogHasOvertakenIsSkipped() throws IOException {
        PreparedRestore restore = receiveAll();
        logApplier.apply(slotsUpTo(12));
        assertTrue(restore.install(logApplier).skipped());
        assertEquals(0, machine.state.length);
        assertEquals(12, logApplier.applied());
    }
}
