// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Journal} in a directory of segment files. Internal: applications must not depend on this class. See
 * {@code docs/reference/log-format.md} for the format, {@link Recovery} for startup, and {@link SegmentAppender} for
 * writes.
 * <pre>
 * formatted ── FoundingAdopted ──▶ adopted ── FoundingActivated ──▶ activated: accepts all records
 * any state ── a write or force fails, or the directory is lost ──▶ failed ── close ──▶ closed
 * </pre>
 *
 * <p>A thread may append while its interrupt status is set. An interrupt that arrives during a write closes the
 * channel, and counts as a failed write.
 *
 * <p>The cluster's bootstrap has two steps. A node first <em>adopts</em> (stores) the {@link Founding}, and
 * <em>activates</em> it once all voters have adopted it. To <em>force</em> is to fsync.
 */
public final class SegmentedJournal implements Journal {

    private final JournalDirectory directory;
    private final UnknownSlots unknownSlots;
    private final SegmentAllocator allocator;
    private final JournalReadView readView;
    private final SegmentTrimmer trimmer;
    private final SegmentAppender appender;
    private final DurableState recovered;
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;

    SegmentedJournal(JournalDirectory directory, JournalOptions options, long coveredSlot, @Nullable WriteBuffers pool)
            throws IOException {
        this.directory = directory;
        Recovery.Result found = Recovery.run(directory, coveredSlot);
        RecoveredLog log = found.log();
        Identity identity = directory.identity();
        LogSummary summary = log.stateBuilder().summary();
        unknownSlots = log.stateBuilder().unknownSlots();
        boolean wasClosedCleanly = pool != null && CleanClose.tryBeginBoot(directory, found);
        if (wasClosedCleanly) {
            log.markForcedUpTo(log.lastRecord());
            log.indexProven();
        } else {
            directory.writeIdentity(identity.withBoot(identity.boot() + 1, summary.watermarkAt(log.provenRecord())));
        }
        allocator = new SegmentAllocator(directory, options);
        ChosenValueReader reader =
                new ChosenValueReader(directory.storage(), identity.self().incarnation(), log.index());
        readView = new JournalReadView(reader, unknownSlots, found.damage());
        DeferredSegments deferred = found.deferred();
        if (deferred != null) {
            readView.defer(deferred);
        }
        trimmer = new SegmentTrimmer(directory, allocator, readView, found);
        appender = new SegmentAppender(directory, options, allocator, trimmer, readView, found, pool);
        boolean opened = false;
        try {
            if (wasClosedCleanly) {
                appender.continueLastSegment(log.endOffset());
            } else if (pool != null && FirstSegment.isUnused(identity, found)) {
                appender.useFirstSegment();
            } else if (identity.activated()) {
                appender.beginAtStartup(log);
            }
            trimmer.deleteSuperseded(found.superseded());
            MembershipHistory missingHistory = log.stateBuilder().missingHistory(directory, reader);
            if (missingHistory != null) {
                directory.writeIdentity(directory.identity().withHistory(missingHistory));
            }
            long knownChosen = log.stateBuilder().knownChosen();
            readView.raiseTo(summary);
            recovered = log.stateBuilder()
                    .toState(
                            directory.identity(),
                            JournalReadView.lastAgreedTime(
                                    directory.storage(), reader, knownChosen, log.stateBuilder()));
            opened = true;
        } finally {
            if (!opened) {
                try (allocator) {
                    appender.closeWriter();
                }
            }
        }
    }

    /** Returns whether the directory holds a journal. Takes no lock. */
    public static boolean isFormatted(Storage storage) throws IOException {
        return JournalDirectory.isFormatted(storage);
    }

    /**
     * Creates an empty journal for a member that has never promised or voted.
     *
     * @param incarnation the random id of this directory; must never have been used before
     * @throws JournalException if the directory is locked, or holds a journal or its remains
     */
    public static void format(Storage storage, ClusterId cluster, NodeId node, Incarnation incarnation)
            throws IOException {
        JournalDirectory.format(storage, Identity.fresh(cluster, selfOf(node, incarnation)));
    }

    /** Like {@link #format}, for a node that joins a running cluster. Only a membership change gives it a vote. */
    public static void formatVoteless(Storage storage, ClusterId cluster, NodeId node, Incarnation incarnation)
            throws IOException {
        JournalDirectory.format(
                storage, Identity.fresh(cluster, selfOf(node, incarnation)).withoutVote());
    }

    private static MemberId selfOf(NodeId node, Incarnation incarnation) {
        MemberId self = new MemberId(node, incarnation);
        checkArgument(!self.isNone(), "format: a node id and an incarnation are required");
        return self;
    }

    /**
     * Records that the node has no vote until a membership change grants one. Does nothing if that is already recorded,
     * or if a change has since granted the vote.
     *
     * @throws JournalException if it cannot be opened, or the node has adopted a founding as a voter
     */
    public static void renounceVote(Storage storage, ClusterId cluster, NodeId node) throws IOException {
        JournalDirectory.renounceVote(storage, cluster, node);
    }

    /** Stores and activates a founding in a closed journal. Repeating the call is harmless. */
    public static void found(Storage storage, ClusterId cluster, NodeId node, Founding founding) throws IOException {
        found(storage, cluster, node, founding, 0);
    }

    /** Like {@link #found(Storage, ClusterId, NodeId, Founding)}, for a log that begins after the floor. */
    public static void found(Storage storage, ClusterId cluster, NodeId node, Founding founding, long floor)
            throws IOException {
        try (JournalDirectory directory = JournalDirectory.open(storage, cluster, node)) {
            FirstSegment.create(directory, founding, floor);
        }
    }

    /**
     * Opens a journal, recovers its state and increments its boot number, which counts the starts. On return, all of
     * {@link #recovered} is durable.
     *
     * @throws JournalException if the directory is unformatted, locked, foreign or damaged
     */
    public static SegmentedJournal open(Storage storage, ClusterId cluster, NodeId node, JournalOptions options)
            throws IOException {
        return open(storage, cluster, node, options, 0);
    }

    /**
     * Like {@link #open(Storage, ClusterId, NodeId, JournalOptions)}, but may leave old segments to
     * {@link #verifyNextSegment}.
     *
     * @param coveredSlot the slot up to which snapshots cover the log
     */
    public static SegmentedJournal open(
            Storage storage, ClusterId cluster, NodeId node, JournalOptions options, long coveredSlot)
            throws IOException {
        JournalDirectory directory = JournalDirectory.open(storage, cluster, node);
        try {
            return new SegmentedJournal(directory, options, coveredSlot, null);
        } catch (Throwable failed) {
            directory.close();
            throw failed;
        }
    }

    @Override
    public DurableState recovered() {
        return recovered;
    }

    @Override
    public List<JournalDamage> damage() {
        return readView.damage();
    }

    @Override
    public List<SlotRange> unknown() {
        return unknownSlots.ranges();
    }

    @Override
    public void append(List<DurableRecord> records) throws IOException {
        if (tryAppend(records) < records.size()) {
            throw fail(new IOException(space().detail()));
        }
    }

    @Override
    public int tryAppend(List<DurableRecord> records) throws IOException {
        requireUsable();
        try {
            allocator.beginBatch();
            int count = 0;
            while (count < records.size() && tryAdd(records.get(count))) {
                count++;
            }
            appender.flushAndForce();
            return count;
        } catch (IOException failed) {
            throw fail(failed);
        } catch (RuntimeException | Error failed) {
            failure = failed;
            throw failed;
        }
    }

    @Override
    public void markIdle() throws IOException {
        runOrFail(appender::markIdle);
    }

    @Override
    public void markAsCopy() {
        CopyMarker.create(directory.storage(), recovered.self(), recovered.boot());
    }

    @Override
    public ByteBuffer readAddresses() throws IOException {
        return AddressFile.read(directory.storage());
    }

    @Override
    public void writeAddresses(ByteBuffer content) throws IOException {
        AddressFile.write(directory.storage(), content);
    }

    @Override
    public void checkOwnership() throws IOException {
        runOrFail(directory::checkOwnership);
    }

    SegmentAppender appender() {
        return appender;
    }

    /** Returns whether the whole log fits into one block. A full disk then finds nothing to trim in it. */
    boolean isTiny() {
        SegmentWriter writer = appender.writer();
        return writer != null
                && writer.header().firstRecord() == 1
                && writer.size() < FirstSegment.BYTES
                && !space().isShort()
                && !hasDeferredWork();
    }

    boolean isUsable() {
        return failure == null && !isClosed;
    }

    /** Returns whether {@link #prepare} may have work although nothing was appended. */
    boolean hasDeferredWork() {
        return trimmer.isDeferred() || allocator.hasSurplus();
    }

    interface WriteOperation {
        void run() throws IOException;
    }

    void runOrFail(WriteOperation operation) throws IOException {
        requireUsable();
        try {
            operation.run();
        } catch (IOException failed) {
            throw fail(failed);
        } catch (RuntimeException | Error failed) {
            failure = failed;
            throw failed;
        }
    }

    /**
     * Makes the journal reject all later calls. A retry would be unsafe: after a failed force (fsync), the operating
     * system may discard the data and report the next force as successful.
     */
    private JournalException fail(IOException failed) {
        failure = failed;
        if (failed instanceof JournalException lost && lost.kind() == JournalException.Kind.LOCKED) {
            return lost;
        }
        return new JournalException(
                JournalException.Kind.FAILED,
                "journal directory " + directory.storage() + ": a write or force failed: " + failed,
                failed);
    }

    /** Returns false, and leaves the record out, if a resource is missing. */
    private boolean tryAdd(DurableRecord record) throws IOException {
        if (record instanceof DurableRecord.FoundingAdopted adopted) {
            appender.flushAndForce();
            return adopt(adopted.founding());
        }
        if (record instanceof DurableRecord.FoundingActivated activated) {
            appender.flushAndForce();
            return activate(activated.id());
        }
        if (appender.writer() == null) {
            throw new IllegalStateException("journal: " + record + " before a founding was activated");
        }
        if (record instanceof DurableRecord.MembershipUpdated updated) {
            appender.flushAndForce();
            return storeHistory(updated.history());
        }
        return appender.tryAdd(record);
    }

    @Override
    public void prepare() {
        if (failure != null || isClosed) {
            return;
        }
        if (trimmer.isDeferred()) {
            try {
                allocator.beginBatch();
                runOrFail(trimmer::trim);
            } catch (IOException failed) {
                return; // the next append or ownership check reports it
            }
        }
        allocator.prepare(appender.writer());
    }

    @Override
    public JournalSpace space() {
        return allocator.space();
    }

    /** Makes the history durable before any later record is written. Ignores a history that is not newer. */
    private boolean storeHistory(MembershipHistory history) throws IOException {
        MembershipHistory stored = directory.identity().history();
        if (history.lastChangeSlot() > (stored == null ? 0 : stored.lastChangeSlot())) {
            if (!allocator.tryReserveIdentity(true)) {
                return false;
            }
            directory.writeIdentity(directory.identity().withHistory(history));
        }
        return true;
    }

    private boolean adopt(Founding founding) throws IOException {
        Founding stored = directory.identity().founding();
        if (stored == null) {
            if (!allocator.tryReserveIdentity()) {
                return false;
            }
            directory.writeIdentity(directory.identity().withFounding(founding));
        } else if (!stored.equals(founding)) {
            throw new IllegalStateException(
                    "journal: founding " + founding.id() + " after founding " + stored.id() + " was adopted");
        }
        return true;
    }

    /**
     * Records that the cluster's bootstrap (founding) is complete. Creates the first segment before it updates the
     * identity file. In the other order, a crash between the two steps would look like a lost segment.
     */
    private boolean activate(FoundingId id) throws IOException {
        Founding stored = directory.identity().founding();
        if (stored == null || !stored.id().equals(id)) {
            throw new IllegalStateException("journal: activation of founding " + id + ", which was not adopted");
        }
        if (!directory.identity().activated()) {
            if (appender.tryBeginSegment(Checkpoint.EMPTY) == null) {
                return false;
            }
            directory.writeIdentity(directory.identity().withActivation(appender.lastSegment()));
        }
        return true;
    }

    @Override
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) throws IOException {
        requireUsable();
        return readView.read(slots, bytesMax);
    }

    @Override
    public boolean isVerified() {
        return readView.isVerified();
    }

    @Override
    public void verifyNextSegment() throws IOException {
        requireUsable();
        readView.verifyNextSegment();
    }

    private void requireUsable() throws JournalException {
        if (isClosed) {
            throw new JournalException(
                    JournalException.Kind.CLOSED, "journal directory " + directory.storage() + ": closed");
        }
        Throwable failed = failure;
        if (failed != null) {
            throw new JournalException(
                    JournalException.Kind.FAILED,
                    "journal directory " + directory.storage() + ": unusable after an earlier failure: " + failed,
                    failed);
        }
    }

    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (directory;
                allocator) {
            appender.closeWriter();
        }
    }
}
