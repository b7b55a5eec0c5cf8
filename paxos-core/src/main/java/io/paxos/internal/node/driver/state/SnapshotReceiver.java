// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.SnapshotPending;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Fetches a snapshot if the other members have trimmed the log that this member needs. Reports each replaced state to
 * the core, also the one that this node has restored at its start.
 *
 * <p>Not thread-safe. Call the public methods during an iteration of the driver, unless they state otherwise.
 */
public final class SnapshotReceiver {
    private final MemberId self;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final RetainedLog log;
    private final TrimmedPeers trimmedPeers;
    private final SnapshotFetch fetch;
    private final StatePolicy policy;

    /** Called when a received snapshot has replaced the state. */
    private final Consumer<InstallResult> onInstalled;

    private final RestorePoint restored;
    private final long knownChosenAtStart;

    /** Whether damage has made all slots between {@link #knownChosenAtStart} and the restored snapshot unknown. */
    private final boolean isGapDamaged;

    private List<NodeId> members = List.of();
    private NodeId leader = NodeId.NONE;

    /** The node that last reported that it has trimmed slots which this node needs. */
    private NodeId trimmedBy = NodeId.NONE;

    SnapshotReceiver(
            EffectExecutor core,
            PauseAwareClock clock,
            ApplyFeed feed,
            NodeSession session,
            RetainedLog log,
            TrimmedPeers trimmedPeers,
            SnapshotFetch fetch,
            StatePolicy policy,
            Consumer<InstallResult> onInstalled,
            DurableState recovered,
            RestorePoint restored) {
        this.self = recovered.self();
        this.core = core;
        this.clock = clock;
        this.feed = feed;
        this.session = session;
        this.log = log;
        this.trimmedPeers = trimmedPeers;
        this.fetch = fetch;
        this.policy = policy;
        this.onInstalled = onInstalled;
        this.restored = restored;
        this.knownChosenAtStart = Math.max(recovered.floor(), recovered.knownChosen());
        this.isGapDamaged = recovered.unknown().stream()
                .anyMatch(damaged -> damaged.contains(knownChosenAtStart + 1) && damaged.contains(restored.slot()));
        if (restored.slot() < log.floor()) {
            feed.suspend(); // The log cannot be applied until a snapshot provides the earlier state.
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

    /** Reports the restored state to the core, in the first iteration. */
    void begin() {
        boolean knowsMore = restored.slot() > knownChosenAtStart;
        // If the log starts right after the snapshot, it may be empty. The core then needs the snapshot to learn the
        // latest timestamp.
        boolean knowsTheTime = restored.slot() > 0 && restored.slot() == log.floor();
        if (knowsMore || knowsTheTime) {
            reportInstalled(restored, knowsMore && isGapDamaged && log.isWanted());
        } else if (restored.slot() < log.floor()) {
            fetch.onSnapshotNeeded(NodeId.NONE, log.floor(), restored.slot(), clock.iterationMillis());
        }
    }

    void endIteration() {
        if (!trimmedPeers.isEmpty()) {
            Notice.SnapshotNeeded needed = trimmedPeers.poll(othersOf(members.stream()), clock.iterationMillis());
            if (needed != null) {
                fetch.skip(trimmedPeers.silent());
                fetchSnapshot(needed);
            }
        }
        fetch.onTime(clock.iterationMillis());
    }

    boolean hasWork() {
        return !trimmedPeers.isEmpty() || fetch.isActive();
    }

    // ---- sources -----------------------------------------------------------------------------------------------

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
        fetch.onBacklog(peer, clock.iterationMillis());
    }

    /** Records how far another member's log reaches. Call it before the core receives the page. */
    public void onPage(NodeId from, CatchUpPage page) {
        trimmedPeers.onPrefix(from, page.knownChosen());
    }

    // ---- fetching ----------------------------------------------------------------------------------------------

    public void onSnapshotNeeded(Notice.SnapshotNeeded needed) {
        if ((log.isWanted() || policy.prefersLog()) && feed.applied() >= log.floor()) {
            trimmedPeers.add(needed, clock.iterationMillis());
        } else {
            fetchSnapshot(needed);
        }
    }

    private void fetchSnapshot(Notice.SnapshotNeeded needed) {
        trimmedBy = needed.from();
        updateSources();
        fetch.onSnapshotNeeded(needed.from(), needed.floor(), feed.applied(), clock.iterationMillis());
    }

    public void onPiece(NodeId from, SnapshotPiece piece) {
        fetch.onPiece(from, piece, clock.iterationMillis());
    }

    public void onPending(NodeId from, SnapshotPending pending) {
        fetch.onPending(from, pending.nonce(), clock.iterationMillis());
    }

    /** Records that the incoming snapshot is stored up to the offset. */
    public void onStored(SnapshotId id, long offset) {
        fetch.cancelIfOvertaken(feed.lastFedSlot());
        fetch.stored(id, offset, clock.iterationMillis());
        if (fetch.isInstalling()) {
            feed.suspend();
        }
    }

    /** Records that the incoming snapshot could not be stored or failed verification. */
    public void onStoreFailed(SnapshotId id) {
        if (fetch.isInstalling() && feed.applied() >= log.floor()) {
            feed.resume();
        }
        fetch.onStoreFailed(id, clock.iterationMillis());
    }

    /** Returns the size of the received pieces that are not stored yet. */
    public long bufferedBytes() {
        return fetch.bufferedBytes();
    }

    // ---- installing --------------------------------------------------------------------------------------------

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
        session.onSnapshotInstalled(report.ownNextSequence(), report.ownResults(), clock.iterationMillis());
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
}
