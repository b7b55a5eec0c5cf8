// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.protocol.Backlog;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot from another member when the missing slots have been trimmed from the log.
 * <pre>
 *   NONE ── needed ──▶ ASKING ── source names a snapshot ──▶ OPENING ── file created or resumed ──▶ FETCHING
 *    ▲                  │ ▲ ▲                                                                        │ │
 *    │    no answer, or └─┘ └── the source is silent or has deleted the snapshot: ask the others ────┘ │
 *    │    too old: ask the      for the same one; stored pieces are kept, even across a restart        │ all
 *    │    next member                                                                                  │ stored
 *    └────────────── installed, no longer needed, or could not be stored ─────────── INSTALLING ◀──────┘
 * </pre>
 *
 * <p>The receiver requests a bounded number of pieces, and one more whenever a piece is stored. So memory use is
 * independent of the snapshot's size, a slow disk throttles the transfer, and the sender needs no state. Every piece
 * carries its {@link SnapshotId}, so pieces of different snapshots are never mixed.
 *
 * <p>A node with a store asks with a {@link SnapshotOrder}, and stays in ASKING while the source copies its store.
 */
final class SnapshotFetch {

    private enum State {
        NONE,
        ASKING,
        OPENING,
        FETCHING,
        INSTALLING
    }

    /** Interval of keepalive requests during the installation. The source retains recently requested snapshots. */
    private static final int KEEPALIVE_MILLIS = 1_000;

    /** Asks for a snapshot that cannot exist. Every release answers it, and neither reads nor retains a file. */
    static final SnapshotRequest PROBE = new SnapshotRequest(1, SnapshotReadRequest.PROBED, 0, 1);

    /** After more rounds without a suitable snapshot, the fetch accepts a lower floor. */
    private static final int REFUSED_ROUNDS_MAX = 2;

    private final SnapshotOptions options;
    private final long timeoutMillis;

    /** Whether to fetch the oldest suitable snapshot, so that the log after it is fetched too. */
    private boolean wantsOldest;

    /** Whether the sources keep the log after a snapshot that they serve, however far other members have trimmed. */
    private boolean fetchesCopies;
    /** The order that the source has not finished, or null. */
    private @Nullable SnapshotOrder order;

    /** When the node gives up on the order. A source that has confirmed it gets longer than one that may be dead. */
    private long orderDeadlineMillis;

    private final SnapshotPorts ports;
    private final BiConsumer<NodeId, Message> send;
    private final SplittableRandom random;
    private final Backlog backlog;
    private final FetchSources sources;
    private final PieceWindow window;

    private State state = State.NONE;
    private NodeId source = NodeId.NONE;
    private SnapshotId id = SnapshotId.NONE;

    /** The snapshot that an earlier process received in part; none once a transfer has begun. */
    private SnapshotId partial = SnapshotId.NONE;

    /** Whether the files are open for {@link #id}. */
    private boolean filesOpen;

    /** The slot that the fetched snapshot must cover, or 0 if no snapshot is needed. */
    private long floor;

    /** The floor of this node's own log, if its state is below that. No older snapshot is of use. */
    private long ownFloor;
    /** Number of rounds without a snapshot that covers {@link #floor}, since the floor was last lowered. */
    private int refusedRounds;

    private long nonce;
    private long sourceAskedAtMillis;
    private long notBeforeMillis;

    /** Whether {@link #notBeforeMillis} only waits for the name of the leader. */
    private boolean awaitsLeader;

    private long startedMillis;
    private long startOffset;

    /** The number of bytes whose write has completed. */
    private long stored;

    SnapshotFetch(
            SnapshotOptions options,
            long timeoutMillis,
            SnapshotPorts ports,
            BiConsumer<NodeId, Message> send,
            long seed) {
        this.options = options;
        this.timeoutMillis = timeoutMillis;
        this.ports = ports;
        this.send = send;
        this.random = new SplittableRandom(seed);
        this.backlog = new Backlog(timeoutMillis);
        this.sources = new FetchSources(timeoutMillis, member -> send.accept(member, PROBE));
        this.window = new PieceWindow(options, new WindowPorts());
    }

    private final class WindowPorts implements PieceWindow.Ports {
        @Override
        public long request(long offset, int length) {
            long requestNonce = newNonce();
            send.accept(source, new SnapshotRequest(requestNonce, id, offset, length));
            return requestNonce;
        }

        @Override
        public void store(long offset, Value piece) {
            ports.store(id, offset, piece);
        }
    }

    /** Lets the source's answers take longer, because they wait on a slow link. */
    void onBacklog(NodeId peer, long nowMillis) {
        sources.onAlive(peer);
        if (peer.equals(source)) {
            backlog.report(nowMillis);
        }
    }

    /** Records a partial snapshot found at startup, so that its transfer can resume. */
    void resumeFrom(SnapshotId snapshot) {
        partial = snapshot;
    }

    /** Asks for the oldest snapshot that covers the trimmed slots, instead of the newest. */
    void preferOldest() {
        wantsOldest = true;
    }

    /** Orders a snapshot in place of a request, because a member with a store keeps none. */
    void orderSnapshots() {
        fetchesCopies = true;
    }

    /** Sets the members that can serve snapshots. */
    void members(List<NodeId> others) {
        sources.setMembers(others);
    }

    /** Spares a new fetch the timeouts for members that have just failed to answer. */
    void skip(List<NodeId> silent) {
        if (state == State.NONE) {
            sources.onSilent(silent);
        }
    }

    /** Sets the leader, which is asked last to spare it the load. */
    void leader(NodeId current) {
        sources.setLeader(current);
        if (awaitsLeader && !current.isNone()) {
            awaitsLeader = false;
            notBeforeMillis = 0;
        }
    }

    /**
     * Starts fetching a snapshot that covers {@code trimmedSlot}, which {@code from} has trimmed from its log.
     *
     * @param applied the last slot applied on this node
     */
    void onSnapshotNeeded(NodeId from, long trimmedSlot, long applied, long nowMillis) {
        if (trimmedSlot <= applied || state == State.INSTALLING) {
            return;
        }
        if (applied == 0 && floor == 0 && !sources.knowsLeader() && !from.isNone() && sources.count() > 1) {
            // A new member learns of the trimmed log before its first heartbeat, and could pick the leader unknowingly.
            awaitsLeader = true;
            notBeforeMillis = nowMillis + timeoutMillis;
        }
        ownFloor = from.isNone() ? trimmedSlot : ownFloor;
        if (state == State.ASKING && trimmedSlot < floor && refusedRounds > REFUSED_ROUNDS_MAX) {
            // The only member that had applied the floor may have lost its disk. A leader would wait indefinitely.
            floor = ownFloor;
            refusedRounds = 0;
        }
        floor = Math.max(floor, trimmedSlot);
        partial = partial.slot() > applied ? partial : SnapshotId.NONE;
        sources.onAlive(from);
        if (state == State.NONE && nowMillis >= notBeforeMillis) {
            askSource(sources.first(from), nowMillis);
        }
    }

    /** Cancels the fetch if the needed slots have been applied from the log. */
    void onApplied(long slot) {
        if (floor > 0 && slot >= floor && state != State.INSTALLING) {
            stopReceiving(true);
            reset();
        }
    }

    /**
     * Cancels the transfer if the log has provided the snapshot's last slot. A restart would restore that snapshot
     * without a log index, and so lose the retained log.
     */
    void cancelIfOvertaken(long lastFedSlot) {
        if (filesOpen && id.slot() <= lastFedSlot && state != State.INSTALLING) {
            stopReceiving(true);
            reset();
        }
    }

    private void stopReceiving(boolean hasCaughtUp) {
        if (filesOpen) {
            filesOpen = false;
            ports.stopReceiving(hasCaughtUp);
        }
    }

    private void reset() {
        state = State.NONE;
        source = NodeId.NONE;
        id = SnapshotId.NONE;
        filesOpen = false;
        stored = 0;
        floor = 0;
        refusedRounds = 0;
        sources.reset();
        window.clear();
    }

    private void askNextSource(long nowMillis) {
        askSource(sources.after(source), nowMillis);
    }

    private void askSource(NodeId target, long nowMillis) {
        if (target.isNone()) {
            return; // the cluster has no other member
        }
        state = State.ASKING;
        awaitsLeader = false;
        source = target;
        backlog.clear();
        window.clear();
        if (!filesOpen) {
            id = fetchesCopies || partial.slot() >= floor ? partial : SnapshotId.NONE;
        }
        nonce = newNonce();
        sourceAskedAtMillis = nowMillis;
        order = id.isNone() && fetchesCopies ? new SnapshotOrder(nonce, floor) : null;
        orderDeadlineMillis = nowMillis + timeoutMillis;
        sources.scheduleProbes(source, orderDeadlineMillis);
        // If this node has lost its state, the others may have no snapshot that reaches its log.
        boolean namesFloor = wantsOldest || (ownFloor > 0 && refusedRounds > 0);
        long offset = id.isNone() && namesFloor ? floor : stored;
        send.accept(target, order != null ? order : new SnapshotRequest(nonce, id, offset, options.pieceBytes()));
    }

    /** Records that the source still prepares the ordered snapshot. */
    void onPending(NodeId from, long orderNonce, long nowMillis) {
        if (state == State.ASKING && from.equals(source) && orderNonce == nonce) {
            orderDeadlineMillis = nowMillis + 4 * timeoutMillis;
            sources.scheduleProbes(source, orderDeadlineMillis);
        }
    }

    private long newNonce() {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    void onPiece(NodeId from, SnapshotPiece piece, long nowMillis) {
        sources.onAlive(from);
        if (!from.equals(source)) {
            return;
        }
        if (state == State.ASKING && piece.nonce() == nonce) {
            onSourceSnapshot(piece, nowMillis);
        } else if (state == State.FETCHING && piece.id().isNone()) {
            // This answer has no offset, so only its nonce identifies the request.
            if (window.hasNonce(piece.nonce())) {
                askNextSource(nowMillis);
            }
        } else if (state == State.FETCHING && window.awaits(piece)) {
            if (!piece.id().equals(id) || piece.piece().length() == 0) {
                askNextSource(nowMillis); // the source cannot serve this snapshot
            } else {
                window.accept(piece, nowMillis);
            }
        }
    }

    /** Handles a source's first answer. Only its snapshot id is used; its bytes are requested again later. */
    private void onSourceSnapshot(SnapshotPiece piece, long nowMillis) {
        long slotMin = lowestAcceptedSlot();
        order = null;
        if (filesOpen && piece.id().equals(id)) {
            state = State.FETCHING; // this member has the same snapshot, so resume
            sources.reset();
            window.resume(nowMillis);
            requestMore(nowMillis);
        } else if (!id.isNone() && !piece.id().equals(id)) {
            sources.onRefused(source);
            if (!sources.isRoundOver()) {
                askNextSource(nowMillis); // another member may have the partly stored snapshot
                return;
            }
            partial = SnapshotId.NONE; // no member has it, so fetch the newest instead
            stopReceiving(false);
            stored = 0;
            sources.beginRound();
            askSource(source, nowMillis);
        } else if (piece.id().slot() >= slotMin && !piece.id().isNone()) {
            id = piece.id();
            partial = SnapshotId.NONE;
            filesOpen = true;
            sources.reset();
            state = State.OPENING;
            startedMillis = nowMillis;
            ports.receive(id);
        } else {
            sources.onRefused(source);
            if (sources.isRoundOver()) {
                refusedRounds++; // the next round waits for the timeout
            } else {
                askNextSource(nowMillis);
            }
        }
    }

    /** Others may have trimmed beyond an ordered or partly stored copy, but its source has kept the log after it. */
    private long lowestAcceptedSlot() {
        if (order != null) {
            return order.slot();
        }
        return fetchesCopies && !id.isNone() ? id.slot() : floor;
    }

    private void requestMore(long nowMillis) {
        window.requestMore(stored, state == State.FETCHING ? id.bytes() : 0, nowMillis);
    }

    /** Records that all bytes before the offset are stored. */
    void stored(SnapshotId snapshot, long offset, long nowMillis) {
        if (!snapshot.equals(id)) {
            return;
        }
        stored = offset;
        if (state == State.OPENING) {
            startOffset = offset;
            window.begin(offset, nowMillis);
            state = State.FETCHING;
        }
        if (state == State.FETCHING || state == State.ASKING) {
            if (stored == id.bytes()) {
                state = State.INSTALLING;
                window.clear();
                ports.install(id);
            } else {
                requestMore(nowMillis);
            }
        }
    }

    /** Restarts the fetch after a delay, because storing or verifying the snapshot failed. */
    void onStoreFailed(SnapshotId snapshot, long nowMillis) {
        if (snapshot.equals(id)) {
            long needed = floor;
            NodeId from = source;
            reset();
            floor = needed;
            source = from;
            notBeforeMillis = nowMillis + 4 * timeoutMillis;
        }
    }

    /** Ends the fetch after the snapshot was installed or skipped as too old. */
    void onInstallFinished(SnapshotId snapshot) {
        if (snapshot.equals(id)) {
            ownFloor = id.slot() >= ownFloor ? 0 : ownFloor;
            reset();
        }
    }

    void onTime(long nowMillis) {
        if (state == State.ASKING) {
            awaitSource(nowMillis);
        } else if (state == State.NONE && floor > 0 && nowMillis >= notBeforeMillis) {
            askNextSource(nowMillis);
        } else if (state == State.FETCHING) {
            repeatOverdueRequests(nowMillis);
            requestMore(nowMillis);
        } else if (state == State.INSTALLING && nowMillis - sourceAskedAtMillis >= KEEPALIVE_MILLIS) {
            // Verifying and restoring may take long. This request makes the source retain the snapshot and the log
            // after it.
            sourceAskedAtMillis = nowMillis;
            send.accept(source, new SnapshotRequest(newNonce(), id, Math.max(0, id.bytes() - 1), 1));
        }
    }

    private void awaitSource(long nowMillis) {
        if (order != null && nowMillis < orderDeadlineMillis) {
            repeatOrderIfDue(order, nowMillis);
        } else if (nowMillis - sourceAskedAtMillis >= timeoutMillis
                && !backlog.excuses(sourceAskedAtMillis, nowMillis)) {
            sources.onTimeout(source);
            askNextSource(nowMillis);
        }
        sources.probeIfDue(source, nowMillis);
    }

    private void repeatOrderIfDue(SnapshotOrder unfinished, long nowMillis) {
        if (nowMillis - sourceAskedAtMillis >= timeoutMillis) {
            sourceAskedAtMillis = nowMillis;
            send.accept(source, unfinished);
        }
    }

    private void repeatOverdueRequests(long nowMillis) {
        if (!window.hasRequests() || backlog.excuses(window.lastProgressMillis(), nowMillis)) {
            return;
        }
        if (nowMillis - window.lastProgressMillis() >= 4 * timeoutMillis) {
            askNextSource(nowMillis); // another member may have the same snapshot
        } else {
            window.repeatOverdue(timeoutMillis, nowMillis);
        }
    }

    boolean isInstalling() {
        return state == State.INSTALLING;
    }

    /** Returns the snapshot being fetched, or {@link SnapshotId#NONE}. */
    SnapshotId fetching() {
        return id;
    }

    NodeId source() {
        return source;
    }

    long storedBytes() {
        return stored;
    }

    /** Returns the size of the pieces that have arrived but are not yet stored. */
    long bufferedBytes() {
        return window.waitingBytes() + (filesOpen && state != State.OPENING ? window.bytesBeingStored(stored) : 0);
    }

    long bytesPerSecond(long nowMillis) {
        return id.isNone() ? 0 : (stored - startOffset) * 1_000 / Math.max(1, nowMillis - startedMillis);
    }

    boolean isActive() {
        return state != State.NONE || floor > 0;
    }
}
