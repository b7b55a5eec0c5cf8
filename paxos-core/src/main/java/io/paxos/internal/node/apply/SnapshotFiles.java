// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.PieceMemory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.node.failure.SkipNote;
import io.paxos.internal.snapshot.IncomingSnapshot;
import io.paxos.internal.snapshot.OfferedCheckpoints;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.SnapshotWriter;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The file operations behind {@code SnapshotPorts}. The caller chooses the thread and reports the results. Any thread
 * may read. The other methods allow one thread at a time.
 */
public final class SnapshotFiles {

    /**
     * A part of a snapshot for another member.
     *
     * @param id the snapshot, or {@link SnapshotId#NONE} if this member does not have it
     */
    public record Piece(SnapshotId id, Value bytes) {

        /** The answer for a snapshot that this member does not have. */
        public static final Piece NONE = new Piece(SnapshotId.NONE, Value.of(new byte[0]));
    }

    private final SnapshotStore store;
    private volatile SnapshotInterval early = SnapshotInterval.NONE;
    private volatile LongPredicate isKeptForRestores = slot -> false;
    private @Nullable IncomingSnapshot incoming;
    private SnapshotId held = SnapshotId.NONE;
    /** Null if the state is in memory. */
    private @Nullable OfferedCheckpoints checkpoints;

    private ObjLongConsumer<SnapshotId> restoreObserver = (id, bytes) -> {};

    public SnapshotFiles(SnapshotStore store) {
        this.store = store;
    }

    public SnapshotStore store() {
        return store;
    }

    /** Reports the number of bytes that a restore has read so far. Call it before any restore. */
    public void observeRestores(ObjLongConsumer<SnapshotId> observer) {
        restoreObserver = observer;
    }

    /** Serves the checkpoints of a store too. Call it before any transfer. */
    public void serve(OfferedCheckpoints offered) {
        checkpoints = offered;
    }

    /** Returns the newest snapshot, or {@link SnapshotId#NONE}. */
    public SnapshotId newest() {
        List<SnapshotId> kept = store.kept();
        return kept.isEmpty() ? SnapshotId.NONE : kept.get(kept.size() - 1);
    }

    /**
     * Writes a captured state and makes it durable. After a failure, deletes the partial file and leaves the other
     * snapshots unchanged. Releases the capture in every case.
     *
     * @param throttle limits the speed of writing
     */
    public SnapshotId write(Founding founding, SnapshotContent capture, WriteThrottle throttle) throws IOException {
        try {
            return writeFile(founding, capture, throttle);
        } finally {
            capture.state().release();
        }
    }

    private SnapshotId writeFile(Founding founding, SnapshotContent capture, WriteThrottle throttle)
            throws IOException {
        SnapshotMeta meta =
                metaOf(founding, capture.history(), capture.slot(), capture.agreedTimeMillis(), capture.chain());
        try (SnapshotWriter writer = store.create(meta, capture.sessions(), throttle)) {
            capture.state().writeTo(writer.state());
            return writer.finish();
        }
    }

    public static SnapshotMeta metaOf(
            Founding founding, @Nullable MembershipHistory history, long slot, long agreedTimeMillis, long chain) {
        Membership inForce = history == null ? founding.membership() : history.forSlot(slot + 1);
        return new SnapshotMeta(founding.id(), inForce, slot, agreedTimeMillis, chain)
                .withPending(history == null || inForce.equals(history.current()) ? null : history.current());
    }

    /**
     * Reads a piece. Returns {@link Piece#NONE} if the snapshot does not exist.
     *
     * @param memory has exactly the size of the piece; null to read into the heap
     */
    public Piece read(SnapshotReadRequest read, @Nullable PieceMemory memory) throws IOException {
        List<SnapshotId> kept = store.kept();
        SnapshotId wanted = read.wanted().isNone() ? select(read.offset()) : read.wanted();
        long offset = Math.min(read.offset(), wanted.bytes());
        ByteBuffer target = memory == null ? ByteBuffer.allocate(read.lengthIn(wanted)) : memory.bytes();
        if (checkpoints == null || !checkpoints.tryRead(wanted, offset, target)) {
            if (!kept.contains(wanted)) {
                return Piece.NONE;
            }
            if (target.hasRemaining()) {
                store.readBytes(wanted, offset, target);
            }
        }
        return new Piece(wanted, memory == null ? Value.of(target.array()) : Value.borrow(memory));
    }

    /**
     * Keeps the last regular snapshot while only early ones follow it, and serves it to other members. They then fetch
     * the log after it, which their readers may need.
     */
    public void keepStartOf(SnapshotInterval interval) {
        early = interval;
        store.pin(slot -> slot == interval.startSlot() || isKeptForRestores.test(slot));
    }

    /** Also keeps the snapshots whose slots pass the test. Call it after {@link #keepStartOf}. */
    public void keepForRestores(LongPredicate slots) {
        isKeptForRestores = slots;
    }

    /**
     * Returns the oldest snapshot that covers the slot. For slot 0, returns the newest one that is not an early one.
     * Returns the newest if there is no such snapshot. Skips those that are kept only for restores, because a member
     * would have to apply much more log.
     */
    private SnapshotId select(long slot) {
        SnapshotInterval interval = early;
        boolean isNewestEarly = interval.contains(newest().slot());
        long neededSlot = store.floor();
        return store.kept().stream()
                .filter(id -> id.slot() >= neededSlot
                        || id.slot() == interval.startSlot()
                        || !isKeptForRestores.test(id.slot()))
                .filter(id -> slot > 0 ? id.slot() >= slot : isNewestEarly && id.slot() == interval.startSlot())
                .findFirst()
                .orElseGet(this::newest);
    }

    /** Protects the snapshot from deletion, if it exists, and releases the previously protected one. */
    public void hold(SnapshotId id) {
        if (checkpoints != null) {
            checkpoints.hold(id);
        }
        SnapshotId previouslyHeld = held;
        held = store.hold(id) ? id : SnapshotId.NONE;
        if (!previouslyHeld.isNone()) {
            store.release(previouslyHeld);
        }
    }

    /**
     * Restores the state machine if the snapshot is newer than the applied state. Runs on the apply thread.
     *
     * @param founding the id of this node's cluster, or null to skip that check because a member has just sent the
     *     snapshot
     * @throws IOException if the snapshot is unreadable, belongs to another cluster, or is not read to its end. The
     *     state may be incomplete, so the node must apply nothing afterwards
     */
    public InstallResult restore(SnapshotId id, @Nullable FoundingId founding, LogApplier logApplier)
            throws IOException {
        try (SnapshotReader reader = open(id, founding)) {
            SnapshotMeta meta = reader.meta();
            if (meta.isArchive()) {
                throw new IOException("snapshot " + id + " holds a store, but the state machine is in memory;"
                        + " use a DiskStateMachine");
            }
            if (meta.isRestored() && id.slot() > logApplier.applied()) {
                findSkipsInOldLog(id, logApplier);
                return new OldClusterReplay(logApplier, reader).restore();
            }
            InstallResult report = logApplier
                    .snapshots()
                    .restore(id, meta.agreedTimeMillis(), meta.chain(), reader.sessions(), reader.state());
            long left = report.skipped() ? 0 : reader.readToEnd();
            requireFullyRead(id, left);
            return report;
        }
    }

    /** Collects the skips in the old log of a restored cluster. Its replay needs each at the command. */
    public void findSkipsInOldLog(SnapshotId id, LogApplier logApplier) throws IOException {
        try (SnapshotReader reader = open(id, null)) {
            var unusedBytes = reader.readToEnd();
            reader.readLog(old -> {
                Skip skip = SkipCodec.decidedIn(old);
                if (skip != null) {
                    logApplier.skips().add(skip);
                }
                for (SkipNote note : SkipNote.in(old.value())) {
                    if (note.kind() == SkipNote.Kind.SKIPPED) {
                        logApplier.skips().add(note.skip());
                    }
                }
            });
        }
    }

    /** Opens a snapshot, and checks its cluster as {@link #restore} does. The caller closes the reader. */
    public SnapshotReader open(SnapshotId id, @Nullable FoundingId founding) throws IOException {
        SnapshotReader reader = store.read(id, bytes -> restoreObserver.accept(id, bytes));
        FoundingId found = reader.meta().founding();
        if (founding != null && !founding.equals(found)) {
            reader.close();
            throw new IOException("snapshot " + id + " is of founding " + found + ", this directory is of " + founding);
        }
        return reader;
    }

    public static void requireFullyRead(SnapshotId id, long left) throws IOException {
        checkIo(left <= 0, "the state machine's restore left " + left + " bytes of snapshot " + id + " unread");
    }

    /** Starts or resumes receiving a snapshot, and ends any other transfer. Returns the number of stored bytes. */
    public long receive(SnapshotId id) throws IOException {
        stopReceiving();
        IncomingSnapshot transfer = store.receive(id);
        incoming = transfer;
        return transfer.offset();
    }

    /**
     * Creates a restore that follows the snapshot of the last {@link #receive}. The caller runs or cancels it.
     *
     * @param onFailure see {@link PreparedRestore}
     */
    public PreparedRestore prepareRestore(Application application, Consumer<Throwable> onFailure) throws IOException {
        IncomingSnapshot transfer = Objects.requireNonNull(incoming, "no snapshot is being received");
        SnapshotId id = transfer.id();
        return new PreparedRestore(
                transfer.follow(), application, bytes -> restoreObserver.accept(id, bytes), onFailure);
    }

    /** Stores a piece. Returns false if the transfer of that snapshot has ended. */
    public boolean store(SnapshotId id, long offset, Value piece) throws IOException {
        IncomingSnapshot transfer = incoming;
        if (transfer == null || !transfer.id().equals(id)) {
            return false;
        }
        transfer.write(offset, piece.buffer());
        return true;
    }

    /** Verifies the received snapshot and makes it durable. Returns false if its transfer has ended. */
    public boolean finish(SnapshotId id, WriteThrottle throttle) throws IOException {
        IncomingSnapshot transfer = incoming;
        if (transfer == null || !transfer.id().equals(id)) {
            return false;
        }
        transfer.finish(throttle);
        incoming = null;
        return true;
    }

    /** Closes the incoming snapshot. Its file stays, so that the transfer can resume. */
    public void stopReceiving() {
        IncomingSnapshot transfer = incoming;
        if (transfer != null) {
            transfer.close();
            incoming = null;
        }
    }
}
