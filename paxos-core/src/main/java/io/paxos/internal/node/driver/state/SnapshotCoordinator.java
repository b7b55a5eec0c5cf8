// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotPending;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.ForcedMark;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.member.WitnessLog;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.internal.node.driver.read.VolumeLimits;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the snapshots of a driver. It takes them when they are due, trims the log, and serves them to other
 * members. It fetches one if the others have trimmed the log that this member needs.
 *
 * <p>The {@link StatePolicy} makes the decisions that depend on where the state lives.
 *
 * <p>The core learns only two facts: that snapshots cover the log up to a slot, and that the state was replaced.
 *
 * <p>Not thread-safe. Call the public methods during an iteration of the driver, unless they state otherwise.
 */
public final class SnapshotCoordinator {

    private final EffectExecutor core;
    private final FrameSender outbox;
    private final ForcedMark mark;
    private final NodeSession session;
    private final SnapshotOptions snapshotOptions;
    private final MemberId self;
    private final RestorePoint restored;
    private final SnapshotPorts files;

    /** Called when a received snapshot has replaced the state. */
    private final Consumer<InstallResult> onInstalled;

    private final ApplyFeed feed;
    private final RetainedLog log;
    private final WitnessLog witnessLog;
    private final TrimmedPeers trimmedPeers;
    private final SnapshotSchedule schedule;
    private final ReplayCost replayCost;
    private final SnapshotServer server;
    private final SnapshotFetch fetch;
    private final StatePolicy policy;

    private final int pieceBytes;
    private final long knownChosenAtStart;

    /** Whether damage has made all slots between {@link #knownChosenAtStart} and the restored snapshot unknown. */
    private final boolean isGapDamaged;

    private SnapshotId heldSnapshot = SnapshotId.NONE;
    private @Nullable Founding founding;
    private @Nullable MemberTable memberTable;
    private List<NodeId> members = List.of();
    private NodeId leader = NodeId.NONE;
    /** The node that last reported that it has trimmed slots which this node needs. */
    private NodeId trimmedBy = NodeId.NONE;

    /** Runs when a closing node needs no further snapshot. Null unless the node waits for that. */
    private @Nullable Runnable onReadyToClose;

    private boolean hasTriedAtClose;
    private long nowMillis;

    /** Whether the {@link StateComparison} holds a capture, and whether a save waits for its end. */
    private boolean isCaptureReserved;

    private boolean isSaveWaiting;

    public SnapshotCoordinator(
            MemberId self,
            EffectExecutor core,
            PauseAwareClock clock,
            FrameSender outbox,
            ForcedMark mark,
            ApplyFeed feed,
            NodeSession session,
            DriverPorts ports,
            WorkerPorts workers,
            DriverOptions options,
            DurableState recovered,
            RestorePoint restored,
            RetainedLog log,
            Consumer<InstallResult> onInstalled,
            long seed) {
        this.core = core;
        this.outbox = outbox;
        this.mark = mark;
        this.session = session;
        this.snapshotOptions = options.snapshots();
        this.self = recovered.self();
        this.restored = restored;
        this.files = workers.snapshots();
        this.onInstalled = onInstalled;
        this.feed = feed;
        this.log = log;
        this.witnessLog = new WitnessLog(self, core, clock, outbox, feed, session, ports, log, options);
        this.trimmedPeers =
                new TrimmedPeers(feed, outbox::send, options.timing().electionTimeoutMaxMillis());
        this.knownChosenAtStart = Math.max(recovered.floor(), recovered.knownChosen());
        this.isGapDamaged = recovered.unknown().stream()
                .anyMatch(damaged -> damaged.contains(knownChosenAtStart + 1) && damaged.contains(restored.slot()));
        this.schedule = new SnapshotSchedule(options.snapshots(), seed + 1);
        this.server = new SnapshotServer(options.snapshots().pieceBytesMax());
        this.fetch = new SnapshotFetch(
                options.snapshots(), options.timing().electionTimeoutMaxMillis(), files, this::ask, seed + 2);
        if (options.retention().isLogTheState()) {
            fetch.preferOldest();
        }
        // Older releases can stop if a request names a slot.
        fetch.demandFrom(node -> ports.frameVersion(node) >= FrameFormat.HOST_VERSION);
        this.pieceBytes = options.snapshots().pieceBytes();
        this.replayCost = new ReplayCost(options.snapshots().replaySlotMicros());
        this.policy = StatePolicy.of(
                self, feed, outbox, ports, files, schedule, fetch, replayCost, options, this::retainServed);
        policy.onRestored(restored);
        if (restored.slot() < log.floor()) {
            feed.suspend(); // The log cannot be applied until a snapshot provides the earlier state.
        }
        Founding adopted = recovered.founding();
        if (adopted != null) {
            setFounding(adopted);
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

    /** See {@link StatePolicy#onOlderSnapshotFound}. Call before the first iteration. */
    public void restoreCoveredSlot(long slot, SnapshotInterval interval) {
        policy.onOlderSnapshotFound(Math.min(slot, restored.slot()), interval);
    }

    // ---- iterations -----------------------------------------------------------------------------------------

    public void setTime(long millis) {
        nowMillis = millis;
        schedule.setTime(millis);
    }

    /** Reports the restored state to the core, in the first iteration. */
    public void begin() {
        policy.onSnapshotUsed(nowMillis);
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

    public void endIteration() {
        if (!trimmedPeers.isEmpty()) {
            Notice.SnapshotNeeded needed = trimmedPeers.poll(othersOf(members.stream()), nowMillis);
            if (needed != null) {
                fetch.skip(trimmedPeers.silent());
                fetchSnapshot(needed);
            }
        }
        fetch.onTime(nowMillis);
        if (log.pollVolume(nowMillis, unneededSlot(), policy.nextSaveBytes())) {
            giveWay();
        }
        if (witnessLog.isDue()) {
            trim();
            witnessLog.poll(policy.coveredSlot());
        }
        if (policy.beginIfDue()) {
            save();
        }
        if (onReadyToClose != null) {
            prepareClose(onReadyToClose);
        } else if (replayCost.isSnapshotDue(nowMillis)) {
            takeEarly();
        }
        if (!schedule.isPostponed()) {
            policy.expireSnapshots(nowMillis);
        }
        retainServed();
    }

    /** A restored store covers no slot before its next flush, but its log counts as retained nevertheless. */
    private long unneededSlot() {
        return policy.coveredSlot() > 0 ? policy.coveredSlot() : policy.flushedSlot();
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        boolean hasWork = !trimmedPeers.isEmpty() || fetch.isActive() || schedule.isTaking() || !heldSnapshot.isNone();
        return hasWork ? 0 : Math.min(Math.min(policy.expiryMillis(), log.dueMillis()), witnessLog.dueMillis());
    }

    public void setFounding(Founding adopted) {
        founding = adopted;
    }

    /** Sets the members, which can provide snapshots. Removed members count until their removal is complete. */
    public void members(List<NodeId> nodes) {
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

    public void leader(NodeId current) {
        leader = current;
        updateSources();
        fetch.leader(current);
    }

    public void onBacklog(NodeId peer) {
        fetch.onBacklog(peer, nowMillis);
    }

    /**
     * Counts newly applied slots. Call it before {@link ApplyFeed#applied}, because it needs the previous applied slot.
     */
    public void onApplied(AppliedReport report) {
        schedule.applied(report.slot() - feed.applied(), report.bytes());
        replayCost.onApplied(report.slot(), report.slot() - feed.applied(), nowMillis);
        fetch.onApplied(report.slot());
    }

    /** Counts the time that the state machine has needed for these commands, because a replay needs it again. */
    public void onExecuted(long commands, long millis) {
        replayCost.onExecuted(commands, millis);
    }

    /** Counts the time of a replay that undoes a failed command, because the next failure needs it again. */
    public void onRepeated(long millis) {
        replayCost.onRepeated(millis);
    }

    public void onSnapshotNeeded(Notice.SnapshotNeeded needed) {
        if ((log.isWanted() || policy.prefersLog()) && feed.applied() >= log.floor()) {
            trimmedPeers.add(needed, nowMillis);
        } else {
            fetchSnapshot(needed);
        }
    }

    /** Records how far another member's log reaches. Call it before the core receives the page. */
    public void onPage(NodeId from, CatchUpPage page) {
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
        if (founding != null && policy.request()) {
            save();
        }
        return founding != null;
    }

    /** An early snapshot is optional, so it gives way to a backup, a transfer and a lack of space. */
    private void takeEarly() {
        if (!schedule.isTaking()
                && !schedule.isPostponed()
                && !fetch.isActive()
                && log.shortage() == VolumeLimits.Shortage.NONE
                && policy.beginEarly()) {
            save();
        }
    }

    /** Takes an early snapshot if that is cheap and shortens the next start. Then runs the action, in an iteration. */
    public void prepareClose(Runnable onReady) {
        if (!hasTriedAtClose && !schedule.isTaking() && replayCost.isSnapshotDueAtClose()) {
            hasTriedAtClose = true;
            takeEarly();
        }
        boolean waits = schedule.isTaking() && replayCost.isSnapshotDueAtClose();
        onReadyToClose = waits ? onReady : null;
        if (!waits) {
            onReady.run();
        }
    }

    /** Keeps the present snapshot and the log after it for this long, for a backup. With 0, it ends an earlier call. */
    public void keepForBackup(long millis) {
        schedule.postpone(millis);
    }

    /** Whether the state is in memory, and the settings let the node capture it by itself. */
    boolean mayCapture() {
        return policy.isCapturable() && (snapshotOptions.everyBytes() > 0 || snapshotOptions.everySlots() > 0);
    }

    /** Returns false if a snapshot is in progress. Otherwise the next one waits for {@link #endReservation}. */
    boolean tryReserveCapture() {
        isCaptureReserved = !policy.isTakingSnapshot();
        return isCaptureReserved;
    }

    void endReservation() {
        isCaptureReserved = false;
        if (isSaveWaiting) {
            save();
        }
    }

    private void save() {
        isSaveWaiting = isCaptureReserved;
        if (isSaveWaiting) {
            return;
        }
        Founding adopted = Objects.requireNonNull(founding, "slots were applied before there was a founding");
        policy.save(adopted, log.floor(), nowMillis);
    }

    /** Counts results that the store keeps until its next flush. */
    public void onResultsStored(long bytes) {
        schedule.stored(bytes);
        replayCost.onEvents();
    }

    /**
     * Records a durable, verified snapshot or a flush, and trims the log.
     *
     * @param snapshot the snapshot that the save has provided, or {@link SnapshotId#NONE}
     * @param durableSlot the slot up to which a restart needs no log: that of the store's base, or of the oldest
     *     retained snapshot. It is 0 if the whole log is still needed
     * @param index the index at the saved state
     */
    public void onSaved(SnapshotId snapshot, long durableSlot, LogIndex index) {
        if (policy.onSaved(snapshot, durableSlot, nowMillis) && log.trim(allowedFloor(index), index)) {
            core.stepAndDrain(new Event.SnapshotTaken(log.floor()));
        }
    }

    /** Frees optional data without a new snapshot, because an idle or paused node takes none. */
    private void giveWay() {
        if (log.shortage() != VolumeLimits.Shortage.NONE || log.exceedsSharedBound()) {
            // The base of a restored store is known to be durable only after a flush.
            schedule.hasten(policy.coveredSlot() == 0 && policy.flushedSlot() > log.floor());
        }
        if (log.shortage() == VolumeLimits.Shortage.SEVERE) {
            schedule.releaseServed();
            policy.onSevereShortage(nowMillis);
        }
        trim();
    }

    private void trim() {
        if (log.trim(allowedFloor(log.sampled()))) {
            core.stepAndDrain(new Event.SnapshotTaken(log.floor()));
        }
    }

    private long allowedFloor(LogIndex sampled) {
        long covered = policy.allowedFloor(nowMillis);
        long limit = witnessLog.limit(covered);
        return limit < covered && !policy.trimsAtAnySlot() ? log.possibleFloorUpTo(limit, sampled) : limit;
    }

    public WitnessLog witnessLog() {
        return witnessLog;
    }

    /** Resumes the write when a restart with a snapshot of the slot would keep the log, or cancels it. */
    public void awaitMark(long slot) {
        mark.await(slot, files::resumeWrite, () -> files.cancelWrite(ForcedMark.TIMEOUT_REASON));
    }

    /** Records an attempt that produced no snapshot. The log is kept until the next one is due. */
    public void onNotTaken() {
        schedule.notTaken();
        policy.onNotSaved(nowMillis);
    }

    // ---- serving --------------------------------------------------------------------------------------------

    /** Answers a request, or starts a read for it. Returns false if it is dropped, so that its sender must retry. */
    public boolean onRequest(MemberId from, SnapshotRequest request) {
        if (policy.takeRequest(from.node(), request)) {
            return true;
        }
        if (from.isWitness()) {
            serveWitness(from.node(), request);
            return true;
        }
        return beginRead(from.node(), request);
    }

    private boolean beginRead(NodeId from, SnapshotRequest request) {
        if (request.wanted().isNone() && founding != null && request.offset() <= feed.applied()) {
            policy.onSnapshotWanted(request, nowMillis);
        }
        SnapshotReadRequest read = server.beginRead(from, request);
        if (read != null) {
            files.readPiece(read);
        }
        return read != null;
    }

    /** Records the members as of the applied state, which a witness needs instead of a snapshot. */
    public void onMembersApplied(MemberTable table) {
        memberTable = table;
    }

    /** Sends a snapshot without a state, at the slot that the witness names. So it misses no log that this node has. */
    private void serveWitness(NodeId from, SnapshotRequest request) {
        long slot =
                request.wanted().isNone() ? request.offset() : request.wanted().slot();
        SnapshotPiece piece = SnapshotServer.noSnapshot(request.nonce());
        if (founding != null && memberTable != null && slot >= 1 && slot <= feed.applied()) {
            piece = Objects.requireNonNullElse(files.readWitnessPiece(founding, slot, memberTable, request), piece);
        }
        outbox.send(from, piece);
    }

    public void onOrder(NodeId from, SnapshotOrder order) {
        boolean canServe = founding != null && feed.applied() >= Math.max(1, Math.max(order.slot(), log.floor()));
        if (!policy.takeOrder(from, order, canServe, nowMillis)) {
            beginRead(from, new SnapshotRequest(order.nonce(), SnapshotId.NONE, 0, pieceBytes));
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
                policy.onSnapshotUsed(nowMillis);
            }
            outbox.send(answer.to(), answer.piece());
        }
    }

    /** Records that another member reads the log from the given slot. */
    public void onCatchUpRead(long first) {
        policy.onLogRead(first, nowMillis);
    }

    /** Retains the snapshot that a member is fetching, even if newer ones replace it. */
    private void retainServed() {
        SnapshotId now = schedule.held(nowMillis);
        if (!now.equals(heldSnapshot)) {
            heldSnapshot = now;
            files.hold(now);
        }
    }

    // ---- fetching -------------------------------------------------------------------------------------------

    private void ask(NodeId node, Message request) {
        if (policy.mayFetchFrom(node)) {
            outbox.send(node, request);
        }
    }

    public void onPiece(NodeId from, SnapshotPiece piece) {
        fetch.onPiece(from, piece, nowMillis);
    }

    public void onPending(NodeId from, SnapshotPending pending) {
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
        policy.onRestored(report.restored());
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

    public DivergenceRules divergenceRules() {
        return policy.divergenceRules();
    }

    public long floor() {
        return log.floor();
    }

    /** Returns the size of the received pieces that are not stored yet. */
    public long bufferedBytes() {
        return fetch.bufferedBytes();
    }

    public SnapshotStatus status() {
        return new SnapshotStatus(
                schedule.newest(),
                schedule.newestBytes(),
                policy.isTakingSnapshot(),
                fetch.fetching(),
                fetch.source(),
                fetch.storedBytes(),
                fetch.bytesPerSecond(nowMillis),
                fetch.bufferedBytes(),
                policy.flushedSlot(),
                schedule.laterBytes());
    }
}
