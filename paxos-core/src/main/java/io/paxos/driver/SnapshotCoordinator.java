// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.apply.AppliedReport;
import io.paxos.apply.ApplyTask;
import io.paxos.apply.ApplyTask.Flush.Copy;
import io.paxos.apply.InstallResult;
import io.paxos.apply.LogIndex;
import io.paxos.apply.RestorePoint;
import io.paxos.apply.SnapshotReadRequest;
import io.paxos.message.Message.CatchUpPage;
import io.paxos.message.Message.SnapshotOrder;
import io.paxos.message.Message.SnapshotPending;
import io.paxos.message.Message.SnapshotPiece;
import io.paxos.message.Message.SnapshotRequest;
import io.paxos.model.DurableState;
import io.paxos.model.Founding;
import io.paxos.model.MemberId;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.protocol.Event;
import io.paxos.protocol.Notice;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the snapshots of a driver. It takes them when they are due, trims the log, and serves them to other
 * members. It fetches one if the others have trimmed the log that this member needs.
 *
 * <p>A node with a store flushes it when a snapshot is due, and takes a snapshot only on demand: see {@link
 * StoreCopies}.
 *
 * <p>The core learns only two facts: that snapshots cover the log up to a slot, and that the state was replaced.
 *
 * <p>Not thread-safe. Call the public methods during an iteration of the driver, unless they state otherwise.
 */
public final class SnapshotCoordinator {

    private final MemberId self;
    private final RestorePoint restored;
    private final SnapshotPorts ports;
    private final EffectExecutor core;
    private final FrameSender outbox;

    /** Called when a received snapshot has replaced the state. */
    private final Consumer<InstallResult> onInstalled;

    private final ApplyFeed feed;
    private final NodeSession session;
    private final RetainedLog log;
    private final ForcedMark mark;
    private final TrimmedPeers trimmedPeers;
    private final SnapshotSchedule schedule;
    private final SnapshotServer server;
    private final SnapshotFetch fetch;

    /** Null if the state is in memory. */
    private final @Nullable StoreCopies copies;

    private final int pieceBytes;
    private final long knownChosenAtStart;

    /** Whether damage has made all slots between {@link #knownChosenAtStart} and the restored snapshot unknown. */
    private final boolean isGapDamaged;

    private SnapshotId heldSnapshot = SnapshotId.NONE;
    private @Nullable Founding founding;
    private List<NodeId> members = List.of();
    private NodeId leader = NodeId.NONE;
    /** The node that last reported that it has trimmed slots which this node needs. */
    private NodeId trimmedBy = NodeId.NONE;

    private long nowMillis;

    /** The slot of the store's durable base. */
    private long flushedSlot;

    /** The highest floor that the snapshots or the store allow. With a store, it is 0 until the first flush. */
    private long coveredSlot;

    SnapshotCoordinator(
            DurableState recovered,
            RestorePoint restored,
            DriverOptions options,
            SnapshotPorts ports,
            EffectExecutor core,
            FrameSender outbox,
            Consumer<InstallResult> onInstalled,
            ApplyFeed feed,
            NodeSession session,
            RetainedLog log,
            ForcedMark mark,
            long seed) {
        this.self = recovered.self();
        this.restored = restored;
        this.ports = ports;
        this.core = core;
        this.outbox = outbox;
        this.onInstalled = onInstalled;
        this.feed = feed;
        this.session = session;
        this.log = log;
        this.mark = mark;
        this.trimmedPeers =
                new TrimmedPeers(feed, outbox::send, options.timing().electionTimeoutMaxMillis());
        this.knownChosenAtStart = Math.max(recovered.floor(), recovered.knownChosen());
        this.isGapDamaged = recovered.unknown().stream()
                .anyMatch(damaged -> damaged.contains(knownChosenAtStart + 1) && damaged.contains(restored.slot()));
        this.schedule = new SnapshotSchedule(options.snapshots(), seed + 1);
        this.server = new SnapshotServer(options.snapshots().pieceBytes());
        this.fetch = new SnapshotFetch(
                options.snapshots(), options.timing().electionTimeoutMaxMillis(), ports, outbox::send, seed + 2);
        if (options.retention().isLogTheState()) {
            fetch.preferOldest();
        }
        this.pieceBytes = options.snapshots().pieceBytes();
        this.copies = ports.isStateOnDisk()
                ? new StoreCopies(
                        outbox::send,
                        options.timing().electionTimeoutMaxMillis(),
                        options.snapshots().copyKeptMillis())
                : null;
        if (copies != null) {
            schedule.serveCopies();
            fetch.orderFrom(node -> outbox.canRead(node, new SnapshotOrder(1, 0)));
        }
        recordRestore(restored);
        if (restored.slot() < log.floor()) {
            feed.suspend(); // The log cannot be applied until a snapshot provides the earlier state.
        }
        Founding adopted = recovered.founding();
        if (adopted != null) {
            setFounding(adopted);
        }
    }

    private void recordRestore(RestorePoint point) {
        if (copies == null) {
            schedule.installed(point.slot(), point.bytes());
        } else {
            schedule.installed(0, 0);
            flushedSlot = point.slot();
        }
    }

    /**
     * Records a partial snapshot from an earlier start, so that a fetch can resume it. Call before the first iteration.
     */
    public void resumeFrom(SnapshotId id) {
        if (id.slot() >= log.floor()) {
            fetch.resumeFrom(id);
        }
    }

    /** Records the slot of the older snapshot from an earlier start. Call before the first iteration. */
    public void restoreCoveredSlot(long slot) {
        coveredSlot = copies == null ? Math.min(slot, restored.slot()) : 0;
    }

    // ---- iterations -----------------------------------------------------------------------------------------

    void setTime(long millis) {
        nowMillis = millis;
    }

    /** Reports the restored state to the core, in the first iteration. */
    void begin() {
        if (copies != null) {
            copies.onUsed(nowMillis);
        }
        boolean knowsMore = restored.slot() > knownChosenAtStart;
        // If the log starts right after the snapshot, it may be empty. The core then needs the snapshot to learn the
        // latest timestamp.
        boolean knowsTheTime = restored.slot() > 0 && restored.slot() == log.floor();
        if (knowsMore || knowsTheTime) {
            reportInstalled(restored, knowsMore && isGapDamaged && log.isWanted());
        } else if (restored.slot() < log.floor()) {
            fetch.onSnapshotNeeded(NodeId.NONE, log.floor(), restored.slot(), nowMillis);
        }
    }

    void endIteration() {
        if (!trimmedPeers.isEmpty()) {
            Notice.SnapshotNeeded needed = trimmedPeers.poll(othersOf(members.stream()), nowMillis);
            if (needed != null) {
                fetch.skip(trimmedPeers.silent());
                fetchSnapshot(needed);
            }
        }
        fetch.onTime(nowMillis);
        if (log.pollVolume(
                nowMillis, coveredSlot, copies == null && !schedule.isTaking() ? schedule.newestBytes() : 0)) {
            giveWay();
        }
        if (copies != null) {
            maintainStore(copies);
        } else if (schedule.begin()) {
            ports.take(requireFounding(), log.floor());
        }
        retainServed();
    }

    void setFounding(Founding adopted) {
        founding = adopted;
    }

    /** Sets the members, which can provide snapshots. Removed members count until their removal is complete. */
    void members(List<NodeId> nodes) {
        members = nodes;
        updateSources();
    }

    /**
     * Updates the nodes to fetch from. Includes the leader and {@link #trimmedBy}, because a lagging node may know only
     * members that no longer exist.
     */
    private void updateSources() {
        fetch.members(othersOf(Stream.concat(members.stream(), Stream.of(trimmedBy, leader))));
    }

    private List<NodeId> othersOf(Stream<NodeId> nodes) {
        return nodes.filter(node -> !node.isNone() && !node.equals(self.node()))
                .distinct()
                .toList();
    }

    void leader(NodeId current) {
        leader = current;
        updateSources();
        fetch.leader(current);
    }

    void onBacklog(NodeId peer) {
        fetch.onBacklog(peer, nowMillis);
    }

    /**
     * Counts newly applied slots. Call it before {@link ApplyFeed#applied}, because it needs the previous applied slot.
     */
    void onApplied(AppliedReport report) {
        schedule.applied(report.slot() - feed.applied(), report.bytes());
        fetch.onApplied(report.slot());
    }

    void onSnapshotNeeded(Notice.SnapshotNeeded needed) {
        if ((log.isWanted() || copies != null) && feed.applied() >= log.floor()) {
            trimmedPeers.add(needed, nowMillis);
        } else {
            fetchSnapshot(needed);
        }
    }

    /** Records how far another member's log reaches. Call it before the core receives the page. */
    void onPage(NodeId from, CatchUpPage page) {
        trimmedPeers.onPrefix(from, page.knownChosen());
    }

    private void fetchSnapshot(Notice.SnapshotNeeded needed) {
        trimmedBy = needed.from();
        updateSources();
        fetch.onSnapshotNeeded(needed.from(), needed.floor(), feed.applied(), nowMillis);
    }

    // ---- taking ---------------------------------------------------------------------------------------------

    /**
     * Begins a snapshot on request, unless one is in progress.
     *
     * @return false if this node belongs to no cluster yet
     */
    public boolean takeNow() {
        if (founding != null && copies != null) {
            copies.request();
        } else if (founding != null && schedule.beginNow()) {
            ports.take(founding, log.floor());
        }
        return founding != null;
    }

    private Founding requireFounding() {
        return Objects.requireNonNull(founding, "slots were applied before there was a founding");
    }

    /** Flushes the store when that is due or a copy is wanted, and deletes expired copies. */
    private void maintainStore(StoreCopies storeCopies) {
        Copy copy = storeCopies.wanted();
        if (copy == Copy.NONE ? schedule.begin() : schedule.beginNow()) {
            boolean isThrottled = copy == Copy.REQUESTED || leader.equals(self.node());
            ports.flush(
                    new ApplyTask.Flush(requireFounding(), log.floor(), copy, storeCopies.orderedSlot(), isThrottled));
            storeCopies.onFlushBegun(copy, nowMillis);
        }
        if (storeCopies.pollExpiry(nowMillis)) {
            ports.deleteObsolete();
            schedule.deleted();
        }
    }

    /** Counts results that the store keeps until its next flush. */
    public void onResultsStored(long bytes) {
        schedule.stored(bytes);
    }

    /**
     * Records a durable base, and trims the log up to the previous one. A member that lags a little then needs no copy.
     *
     * @param index the index at the base
     * @param copy the snapshot that the flush has provided, or {@link SnapshotId#NONE}
     */
    public void onFlushed(long slot, LogIndex index, SnapshotId copy) {
        Copy reason = Objects.requireNonNull(copies).onFlushEnded(copy, nowMillis);
        if (copy.isNone()) {
            schedule.notTaken();
        } else {
            if (reason == Copy.ORDERED) {
                schedule.notTaken(); // an offered checkpoint is no file that a backup could use
                schedule.onPieceSent(copy, nowMillis);
            } else {
                schedule.taken(copy.slot(), copy.bytes());
                schedule.onCopiedForBackup(copy, nowMillis);
            }
            retainServed();
        }
        coveredSlot = Math.min(slot, flushedSlot);
        if (slot > flushedSlot) {
            trim(index);
            flushedSlot = slot;
        }
    }

    /**
     * Records a durable, verified snapshot and trims the log.
     *
     * @param allowedFloor the slot of the oldest retained snapshot, or 0 if the whole log is still needed
     * @param index the index at the snapshot
     */
    public void onTaken(SnapshotId id, long allowedFloor, LogIndex index) {
        schedule.taken(id.slot(), id.bytes());
        coveredSlot = allowedFloor;
        trim(index);
    }

    private void trim(LogIndex index) {
        if (log.trim(allowedFloor(), index)) {
            core.stepAndDrain(new Event.SnapshotTaken(log.floor()));
        }
    }

    private long allowedFloor() {
        return copies == null
                ? schedule.floorWithin(coveredSlot, nowMillis)
                : schedule.floorWithinCopy(coveredSlot, nowMillis);
    }

    /** Frees optional data without a new snapshot, because an idle or paused node takes none. */
    private void giveWay() {
        if (log.shortage() != VolumeLimits.Shortage.NONE) {
            // The base of a restored store is known to be durable only after a flush.
            schedule.hasten(coveredSlot == 0 && flushedSlot > log.floor());
        }
        if (log.shortage() == VolumeLimits.Shortage.SEVERE) {
            schedule.releaseServed();
            if (copies != null) {
                copies.expireSoon(nowMillis);
            }
        }
        if (log.trim(allowedFloor())) {
            core.stepAndDrain(new Event.SnapshotTaken(log.floor()));
        }
    }

    /** Calls {@link SnapshotPorts#resumeWrite} when a restart with a snapshot of the slot would keep the log. */
    public void awaitMark(long slot) {
        mark.await(slot, ports::resumeWrite);
    }

    /** Records an attempt that produced no snapshot. The log is kept until the next one is due. */
    public void onNotTaken() {
        schedule.notTaken();
        if (copies != null) {
            copies.onFlushEnded(SnapshotId.NONE, nowMillis);
        }
    }

    // ---- serving --------------------------------------------------------------------------------------------

    /** Starts a read for the request. Returns false if the request is dropped, so that its sender must retry. */
    boolean onRequest(NodeId from, SnapshotRequest request) {
        SnapshotReadRequest read = server.beginRead(from, request);
        if (read != null) {
            ports.readPiece(read);
        }
        return read != null;
    }

    /** A node whose state is in memory takes its snapshots anyway, and offers the newest. */
    void onOrder(NodeId from, SnapshotOrder order) {
        if (copies == null) {
            onRequest(from, new SnapshotRequest(order.nonce(), SnapshotId.NONE, 0, pieceBytes));
        } else {
            boolean canServe = founding != null && feed.applied() >= Math.max(1, Math.max(order.slot(), log.floor()));
            copies.onOrder(from, order, canServe, nowMillis);
        }
    }

    /**
     * Sends a piece that was read for another member.
     *
     * @param id the snapshot, or {@link SnapshotId#NONE} if it does not exist
     */
    public void onPieceRead(SnapshotReadRequest read, SnapshotId id, Value piece) {
        SnapshotServer.Answer answer = server.finishRead(read, id, piece);
        if (answer != null) {
            if (!id.isNone()) {
                schedule.onPieceSent(id, nowMillis);
                retainServed();
                if (copies != null) {
                    copies.onUsed(nowMillis);
                }
            }
            outbox.send(answer.to(), answer.piece());
        }
    }

    /** Records that another member reads the log from the given slot. */
    public void onCatchUpRead(long first) {
        if (copies == null) {
            schedule.onLogRead(first, nowMillis);
        } else {
            schedule.onLogReadAfterCopy(first, flushedSlot, nowMillis);
        }
    }

    /** Retains the snapshot that a member is fetching, even if newer ones replace it. */
    private void retainServed() {
        SnapshotId now = schedule.held(nowMillis);
        if (!now.equals(heldSnapshot)) {
            heldSnapshot = now;
            ports.hold(now);
        }
    }

    // ---- fetching -------------------------------------------------------------------------------------------

    void onPiece(NodeId from, SnapshotPiece piece) {
        fetch.onPiece(from, piece, nowMillis);
    }

    void onPending(NodeId from, SnapshotPending pending) {
        fetch.onPending(from, pending.nonce(), nowMillis);
    }

    /** Records that the incoming snapshot is stored up to the offset. */
    public void onStored(SnapshotId id, long offset) {
        fetch.cancelIfOvertaken(feed.lastFedSlot());
        fetch.stored(id, offset, nowMillis);
        if (fetch.isInstalling()) {
            feed.suspend();
        }
    }

    /** Records that the incoming snapshot could not be stored or failed verification. */
    public void onStoreFailed(SnapshotId id) {
        if (fetch.isInstalling() && feed.applied() >= log.floor()) {
            feed.resume();
        }
        fetch.onStoreFailed(id, nowMillis);
    }

    /** Continues after the apply thread has installed or skipped a received snapshot. */
    public void onInstallFinished(InstallResult report) {
        fetch.onInstallFinished(report.id());
        if (report.skipped()) {
            feed.resume();
            return;
        }
        if (session.showsAnotherProcess(report)) {
            core.stopAsCopy(session.reasonToStopAsCopy());
            return;
        }
        onInstalled.accept(report);
        feed.onSnapshotInstalled(report.restored().slot());
        trimmedPeers.onInstalled(report.restored().slot());
        log.onSnapshotReceived(report.restored().slot());
        recordRestore(report.restored());
        session.onSnapshotInstalled(report.ownNextSequence(), report.ownResults(), nowMillis);
        if (report.restored().slot() >= log.floor()) {
            reportInstalled(report.restored(), false);
        }
    }

    private void reportInstalled(RestorePoint point, boolean keepsLog) {
        if (!keepsLog) {
            log.trimAll(point.slot());
        }
        MembershipHistory history =
                point.members() == null ? null : point.members().history();
        core.stepAndDrain(new Event.SnapshotInstalled(point.slot(), point.agreedTimeMillis(), history, keepsLog));
    }

    // ---- status ---------------------------------------------------------------------------------------------

    long floor() {
        return log.floor();
    }

    /** Returns the size of the received pieces that are not stored yet. */
    public long bufferedBytes() {
        return fetch.bufferedBytes();
    }

    SnapshotStatus status() {
        return new SnapshotStatus(
                schedule.newest(),
                schedule.newestBytes(),
                copies == null ? schedule.isTaking() : copies.isCopying(),
                fetch.fetching(),
                fetch.source(),
                fetch.storedBytes(),
                fetch.bytesPerSecond(nowMillis),
                fetch.bufferedBytes(),
                flushedSlot);
    }
}
