// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message;
import io.paxos.message.Message.SnapshotOrder;
import io.paxos.message.Message.SnapshotPiece;
import io.paxos.message.Message.SnapshotRequest;
import io.paxos.model.NodeId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.protocol.Backlog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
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

    /**
     * @param nonces the nonces of the latest requests for the piece; an answer to any of them is accepted
     * @param atMillis when the last request was sent
     */
    private record PieceRequest(List<Long> nonces, int length, long atMillis) {}

    private static final int NONCES_MAX = 4;

    /** Interval of keepalive requests during the installation. The source retains recently requested snapshots. */
    private static final int KEEPALIVE_MILLIS = 1_000;

    private final SnapshotOptions options;
    private final long timeoutMillis;

    /** Whether to fetch the oldest suitable snapshot, so that the log after it is fetched too. */
    private boolean wantsOldest;

    /** Tests whether a member gets an order for a snapshot, in place of a request. */
    private Predicate<NodeId> takesOrders = node -> false;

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

    private List<NodeId> members = List.of();

    /** Members that did not answer in time. Each is skipped once, because asking a dead member costs a timeout. */
    private final Set<NodeId> silentMembers = new TreeSet<>();

    /** The member that last reported a trimmed log. It was alive then, so it is asked after a silent source. */
    private NodeId reporter = NodeId.NONE;

    /** Each reporter is preferred once in a fetch, because it may be unable to serve. */
    private final Set<NodeId> askedReporters = new TreeSet<>();

    private State state = State.NONE;
    private NodeId source = NodeId.NONE;
    private NodeId leader = NodeId.NONE;
    private SnapshotId id = SnapshotId.NONE;

    /** The snapshot that an earlier process received in part; none once a transfer has begun. */
    private SnapshotId partial = SnapshotId.NONE;

    /** Whether the files are open for {@link #id}. */
    private boolean filesOpen;

    /** Number of members asked for {@link #id} since the transfer last started or resumed. */
    private int sourcesTried;

    /** The slot that the fetched snapshot must cover, or 0 if no snapshot is needed. */
    private long floor;

    /** The floor of this node's own log, if its state is below that. No older snapshot is of use. */
    private long ownFloor;
    /** Number of answers without a snapshot that covers {@link #floor}, since the floor was last lowered. */
    private int refusals;

    private long nonce;
    private long sourceAskedAtMillis;
    private boolean sourceAnswered;

    /** Number of members without a suitable snapshot since the last timeout. */
    private int failedAttempts;

    private long lastProgressMillis;
    private long notBeforeMillis;

    /** Whether {@link #notBeforeMillis} only waits for the name of the leader. */
    private boolean awaitsLeader;

    private long startedMillis;
    private long startOffset;
    private long budgetRefilledAtMillis;
    private long budgetBytes;

    /** The fraction of a byte that the rate limit allows in addition to {@link #budgetBytes}, in thousandths. */
    private long budgetFraction;

    /** Outstanding requests by offset. {@link #arrivedPieces} holds the pieces that wait for an earlier one. */
    private final TreeMap<Long, PieceRequest> requests = new TreeMap<>();

    private final TreeMap<Long, Value> arrivedPieces = new TreeMap<>();

    private long nextRequestOffset;
    private long nextWriteOffset;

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
    }

    /** Lets the source's answers take longer, because they wait on a slow link. */
    void onBacklog(NodeId peer, long nowMillis) {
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

    /** Orders a snapshot from the members that pass the test, because a member with a store keeps none. */
    void orderFrom(Predicate<NodeId> members) {
        takesOrders = members;
        fetchesCopies = true;
    }

    /** Sets the members that can serve snapshots. */
    void members(List<NodeId> others) {
        members = List.copyOf(others);
    }

    /** Spares a new fetch the timeouts for members that have just failed to answer. */
    void skipOnce(List<NodeId> silent) {
        if (state == State.NONE) {
            silentMembers.addAll(silent);
        }
    }

    /** Sets the leader, which is asked last to spare it the load. */
    void leader(NodeId current) {
        leader = current;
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
        if (applied == 0 && floor == 0 && leader.isNone() && !from.isNone() && members.size() > 1) {
            // A new member learns of the trimmed log before its first heartbeat, and could pick the leader unknowingly.
            awaitsLeader = true;
            notBeforeMillis = nowMillis + timeoutMillis;
        }
        ownFloor = from.isNone() ? trimmedSlot : ownFloor;
        if (state == State.ASKING && trimmedSlot < floor && refusals > 2 * members.size()) {
            // The only member that had applied the floor may have lost its disk. A leader would wait indefinitely.
            floor = ownFloor;
            refusals = 0;
        }
        floor = Math.max(floor, trimmedSlot);
        partial = partial.slot() > applied ? partial : SnapshotId.NONE;
        if (state == State.NONE && nowMillis >= notBeforeMillis) {
            askSource(from.isNone() || from.equals(leader) ? nextSource(from) : from, nowMillis);
        } else if (state == State.ASKING) {
            reporter = from;
        }
    }

    /** Cancels the fetch if the needed slots have been applied from the log. */
    void onApplied(long slot) {
        if (floor > 0 && slot >= floor && state != State.INSTALLING) {
            stopReceiving();
            reset();
        }
    }

    /**
     * Cancels the transfer if the log has provided the snapshot's last slot. A restart would restore that snapshot
     * without a log index, and so lose the retained log.
     */
    void cancelIfOvertaken(long lastFedSlot) {
        if (filesOpen && id.slot() <= lastFedSlot && state != State.INSTALLING) {
            stopReceiving();
            reset();
        }
    }

    private void stopReceiving() {
        if (filesOpen) {
            filesOpen = false;
            ports.stopReceiving();
        }
    }

    private void reset() {
        state = State.NONE;
        source = NodeId.NONE;
        id = SnapshotId.NONE;
        filesOpen = false;
        sourcesTried = 0;
        stored = 0;
        floor = 0;
        refusals = 0;
        silentMembers.clear();
        reporter = NodeId.NONE;
        askedReporters.clear();
        requests.clear();
        arrivedPieces.clear();
    }

    /** Returns the next source in cyclic order. The leader is included last, because it may be the only source. */
    private NodeId nextSource(NodeId after) {
        List<NodeId> order = new ArrayList<>(members);
        if (order.remove(leader)) {
            order.add(leader);
        }
        NodeId next = order.isEmpty() ? after : order.get((order.indexOf(after) + 1) % order.size());
        return silentMembers.remove(next) ? nextSource(next) : next;
    }

    /** A lagging node may know many members that no longer exist. Asking each of them would cost a timeout. */
    private NodeId sourceAfterTimeout() {
        boolean prefersReporter = !reporter.isNone() && !reporter.equals(source) && !reporter.equals(leader);
        return prefersReporter && askedReporters.add(reporter) ? reporter : nextSource(source);
    }

    private void askSource(NodeId target, long nowMillis) {
        if (target.isNone()) {
            return; // the cluster has no other member
        }
        state = State.ASKING;
        awaitsLeader = false;
        source = target;
        backlog.clear();
        sourceAnswered = false;
        requests.clear();
        arrivedPieces.clear();
        if (!filesOpen) {
            id = fetchesCopies || partial.slot() >= floor ? partial : SnapshotId.NONE;
        }
        sourcesTried++;
        nonce = newNonce();
        sourceAskedAtMillis = nowMillis;
        order = id.isNone() && takesOrders.test(target) ? new SnapshotOrder(nonce, floor) : null;
        orderDeadlineMillis = nowMillis + timeoutMillis;
        long offset = id.isNone() && wantsOldest ? floor : stored;
        send.accept(target, order != null ? order : new SnapshotRequest(nonce, id, offset, options.pieceBytes()));
    }

    /** Records that the source still prepares the ordered snapshot. */
    void onPending(NodeId from, long orderNonce, long nowMillis) {
        if (state == State.ASKING && from.equals(source) && orderNonce == nonce) {
            orderDeadlineMillis = nowMillis + 4 * timeoutMillis;
        }
    }

    private long newNonce() {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    void onPiece(NodeId from, SnapshotPiece piece, long nowMillis) {
        if (!from.equals(source)) {
            return;
        }
        if (state == State.ASKING && piece.nonce() == nonce) {
            onSourceSnapshot(piece, nowMillis);
        } else if (state == State.FETCHING && piece.id().isNone()) {
            // This answer has no offset, so only its nonce identifies the request.
            if (requests.values().stream().anyMatch(request -> request.nonces().contains(piece.nonce()))) {
                askSource(nextSource(source), nowMillis);
            }
        } else if (state == State.FETCHING) {
            PieceRequest request = requests.get(piece.offset());
            if (request == null || !request.nonces().contains(piece.nonce())) {
                return;
            }
            if (!piece.id().equals(id) || piece.piece().length() == 0) {
                askSource(nextSource(source), nowMillis); // the source cannot serve this snapshot
                return;
            }
            requests.remove(piece.offset());
            lastProgressMillis = nowMillis;
            if (request.nonces().indexOf(piece.nonce()) == request.nonces().size() - 1) {
                askForLost(request.atMillis(), nowMillis);
            }
            arrivedPieces.put(piece.offset(), piece.piece());
            int missingBytes = request.length() - piece.piece().length();
            if (missingBytes > 0) {
                requestPiece(piece.offset() + piece.piece().length(), missingBytes, nowMillis);
            }
            storeArrivedPieces();
        }
    }

    /** Handles a source's first answer. Only its snapshot id is used; its bytes are requested again later. */
    private void onSourceSnapshot(SnapshotPiece piece, long nowMillis) {
        sourceAnswered = true;
        long slotMin = lowestAcceptedSlot();
        order = null;
        if (filesOpen && piece.id().equals(id)) {
            state = State.FETCHING; // this member has the same snapshot, so resume
            sourcesTried = 0;
            lastProgressMillis = nowMillis;
            nextRequestOffset = nextWriteOffset;
            requestMore(nowMillis);
        } else if (!id.isNone() && !piece.id().equals(id)) {
            if (sourcesTried < members.size()) {
                askSource(nextSource(source), nowMillis); // another member may have the partly stored snapshot
                return;
            }
            partial = SnapshotId.NONE; // no member has it, so fetch the newest instead
            stopReceiving();
            stored = 0;
            askSource(source, nowMillis);
        } else if (piece.id().slot() >= slotMin && !piece.id().isNone()) {
            id = piece.id();
            partial = SnapshotId.NONE;
            filesOpen = true;
            sourcesTried = 0;
            state = State.OPENING;
            startedMillis = nowMillis;
            ports.receive(id);
        } else {
            refusals++;
            if (++failedAttempts < members.size()) {
                askSource(nextSource(source), nowMillis); // try each member once, then wait for the timeout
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

    private void requestPiece(long offset, int length, long nowMillis) {
        PieceRequest previous = requests.get(offset);
        List<Long> nonces = new ArrayList<>(previous == null ? List.of() : previous.nonces());
        if (nonces.size() == NONCES_MAX) {
            nonces.remove(0);
        }
        long nonce = newNonce();
        nonces.add(nonce);
        requests.put(offset, new PieceRequest(nonces, length, nowMillis));
        send.accept(source, new SnapshotRequest(nonce, id, offset, length));
    }

    private void requestMore(long nowMillis) {
        refillBudget(nowMillis);
        if (requests.isEmpty()) {
            lastProgressMillis = nowMillis; // no request is outstanding, so the source is not overdue
        }
        while (state == State.FETCHING
                && nextRequestOffset < id.bytes()
                && requests.size() + arrivedPieces.size() + piecesBeingStored() < options.piecesMax()
                && budgetBytes > 0) {
            int length = (int) Math.min(options.pieceBytes(), id.bytes() - nextRequestOffset);
            requestPiece(nextRequestOffset, length, nowMillis);
            nextRequestOffset += length;
            budgetBytes -= length;
        }
    }

    private long piecesBeingStored() {
        return (nextWriteOffset - stored + options.pieceBytes() - 1) / options.pieceBytes();
    }

    private void refillBudget(long nowMillis) {
        if (options.bytesPerSecond() == 0) {
            budgetBytes = Long.MAX_VALUE;
            return;
        }
        long elapsedMillis = Math.min(1_000, nowMillis - budgetRefilledAtMillis);
        budgetRefilledAtMillis = nowMillis;
        long burstBytesMax = Math.max(options.pieceBytes(), options.bytesPerSecond() / 10);
        long earnedThousandths = budgetFraction + elapsedMillis * options.bytesPerSecond();
        budgetFraction = earnedThousandths % 1_000;
        budgetBytes = Math.min(burstBytesMax, budgetBytes + earnedThousandths / 1_000);
    }

    private void storeArrivedPieces() {
        for (Map.Entry<Long, Value> first = arrivedPieces.firstEntry();
                first != null && first.getKey() == nextWriteOffset;
                first = arrivedPieces.firstEntry()) {
            arrivedPieces.remove(first.getKey());
            ports.store(id, nextWriteOffset, first.getValue());
            nextWriteOffset += first.getValue().length();
        }
    }

    /** Records that all bytes before the offset are stored. */
    void stored(SnapshotId snapshot, long offset, long nowMillis) {
        if (!snapshot.equals(id)) {
            return;
        }
        stored = offset;
        if (state == State.OPENING) {
            startOffset = offset;
            nextWriteOffset = offset;
            nextRequestOffset = offset;
            state = State.FETCHING;
            lastProgressMillis = nowMillis;
        }
        if (state == State.FETCHING || state == State.ASKING) {
            if (stored == id.bytes()) {
                state = State.INSTALLING;
                requests.clear();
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
            reset();
        }
    }

    void onTime(long nowMillis) {
        if (state == State.ASKING || state == State.NONE) {
            failedAttempts = nowMillis - sourceAskedAtMillis >= timeoutMillis ? 0 : failedAttempts;
        }
        if (state == State.ASKING && order != null && nowMillis < orderDeadlineMillis) {
            repeatOrderIfDue(order, nowMillis);
        } else if (state == State.ASKING
                && nowMillis - sourceAskedAtMillis >= timeoutMillis
                && !backlog.excuses(sourceAskedAtMillis, nowMillis)) {
            if (!sourceAnswered) {
                silentMembers.add(source);
            }
            askSource(sourceAfterTimeout(), nowMillis);
        } else if (state == State.NONE && floor > 0 && nowMillis >= notBeforeMillis) {
            askSource(nextSource(source), nowMillis);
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

    private void repeatOrderIfDue(SnapshotOrder unfinished, long nowMillis) {
        if (nowMillis - sourceAskedAtMillis >= timeoutMillis) {
            sourceAskedAtMillis = nowMillis;
            send.accept(source, unfinished);
        }
    }

    private void repeatOverdueRequests(long nowMillis) {
        Map.Entry<Long, PieceRequest> first = requests.firstEntry();
        if (first == null || backlog.excuses(lastProgressMillis, nowMillis)) {
            return;
        }
        if (nowMillis - lastProgressMillis >= 4 * timeoutMillis) {
            askSource(nextSource(source), nowMillis); // another member may have the same snapshot
            return;
        }
        // Repeat an overdue request if a later piece has arrived, because its answer was then lost. If no pieces arrive
        // at all, repeat only the first request. Its answer makes askForLost repeat the others.
        boolean stalled = nowMillis - lastProgressMillis >= timeoutMillis;
        long highestArrivedOffset = arrivedPieces.isEmpty() ? 0 : arrivedPieces.lastKey();
        for (Map.Entry<Long, PieceRequest> each : List.copyOf(requests.entrySet())) {
            boolean overdue = nowMillis - each.getValue().atMillis() >= timeoutMillis;
            if (overdue
                    && (each.getKey() < highestArrivedOffset
                            || (stalled && each.getKey().equals(first.getKey())))) {
                requestPiece(each.getKey(), each.getValue().length(), nowMillis);
            }
        }
    }

    /**
     * Repeats the unanswered requests that were sent before the one just answered. Answers arrive in order, so the
     * earlier requests or their answers were lost.
     */
    private void askForLost(long beforeMillis, long nowMillis) {
        for (Map.Entry<Long, PieceRequest> each : List.copyOf(requests.entrySet())) {
            if (each.getValue().atMillis() < beforeMillis) {
                requestPiece(each.getKey(), each.getValue().length(), nowMillis);
            }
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
        long bytes = filesOpen && state != State.OPENING ? nextWriteOffset - stored : 0;
        for (Value piece : arrivedPieces.values()) {
            bytes += piece.length();
        }
        return bytes;
    }

    long bytesPerSecond(long nowMillis) {
        return id.isNone() ? 0 : (stored - startOffset) * 1_000 / Math.max(1, nowMillis - startedMillis);
    }
}
