// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message.SnapshotPiece;
import io.paxos.message.Message.SnapshotRequest;
import io.paxos.model.NodeId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;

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
    private record Asked(List<Long> nonces, int length, long atMillis) {}

    private static final int NONCES_MAX = 4;

    /** Interval of keepalive requests during the installation. The source retains recently requested snapshots. */
    private static final int KEEPALIVE_MILLIS = 1_000;

    private final SnapshotOptions options;
    private final long timeoutMillis;
    private final SnapshotPorts ports;
    private final BiConsumer<NodeId, SnapshotRequest> send;
    private final SplittableRandom random;

    private List<NodeId> members = List.of();
    private State state = State.NONE;
    private NodeId source = NodeId.NONE;
    private NodeId leader = NodeId.NONE;
    private SnapshotId id = SnapshotId.NONE;

    /** The snapshot that an earlier process received in part; none once a transfer has begun. */
    private SnapshotId partial = SnapshotId.NONE;

    /** Whether the files are open for {@link #id}. */
    private boolean opened;

    /** Number of members asked for {@link #id} since the transfer last started or resumed. */
    private int sourcesTried;

    /** The slot that the fetched snapshot must cover, or 0 if no snapshot is needed. */
    private long floor;

    private long nonce;
    private long askedMillis;

    /** Number of members without a suitable snapshot since the last timeout. */
    private int failedAttempts;

    private long progressMillis;
    private long notBeforeMillis;
    private long startedMillis;
    private long startOffset;
    private long budgetMillis;
    private long budgetBytes;

    /** The fraction of a byte that the rate limit allows in addition to {@link #budgetBytes}, in thousandths. */
    private long budgetFraction;

    /** Outstanding requests by offset. {@link #arrived} holds the pieces that wait for an earlier one. */
    private final TreeMap<Long, Asked> requests = new TreeMap<>();

    private final TreeMap<Long, Value> arrived = new TreeMap<>();

    private long nextOffset;
    private long storing;

    /** The number of bytes whose write has completed. */
    private long stored;

    SnapshotFetch(
            SnapshotOptions options,
            long timeoutMillis,
            SnapshotPorts ports,
            BiConsumer<NodeId, SnapshotRequest> send,
            long seed) {
        this.options = options;
        this.timeoutMillis = timeoutMillis;
        this.ports = ports;
        this.send = send;
        this.random = new SplittableRandom(seed);
    }

    /** Records a partial snapshot found at startup, so that its transfer can resume. */
    void resumeFrom(SnapshotId snapshot) {
        partial = snapshot;
    }

    /** Sets the members that can serve snapshots. */
    void members(List<NodeId> others) {
        members = List.copyOf(others);
    }

    /** Sets the leader, which is asked last to spare it the load. */
    void leader(NodeId current) {
        leader = current;
    }

    /**
     * Starts fetching a snapshot that covers {@code trimmedSlot}, which {@code from} has trimmed from its log.
     *
     * @param applied the last slot applied on this node
     */
    void needed(NodeId from, long trimmedSlot, long applied, long nowMillis) {
        if (trimmedSlot <= applied || state == State.INSTALLING) {
            return;
        }
        floor = Math.max(floor, trimmedSlot);
        if (state == State.NONE && nowMillis >= notBeforeMillis) {
            ask(from.isNone() || from.equals(leader) ? nextSource(from) : from, nowMillis);
        }
    }

    /** Cancels the fetch if the needed slots have been applied from the log. */
    void applied(long slot) {
        if (floor > 0 && slot >= floor && state != State.INSTALLING) {
            stopReceiving();
            reset();
        }
    }

    private void stopReceiving() {
        if (opened) {
            opened = false;
            ports.stopReceiving();
        }
    }

    private void reset() {
        state = State.NONE;
        source = NodeId.NONE;
        id = SnapshotId.NONE;
        opened = false;
        sourcesTried = 0;
        stored = 0;
        floor = 0;
        requests.clear();
        arrived.clear();
    }

    /** Returns the next source in cyclic order. The leader is included last, because it may be the only source. */
    private NodeId nextSource(NodeId after) {
        List<NodeId> order = new ArrayList<>(members);
        if (order.remove(leader)) {
            order.add(leader);
        }
        return order.isEmpty() ? after : order.get((order.indexOf(after) + 1) % order.size());
    }

    private void ask(NodeId target, long nowMillis) {
        if (target.isNone()) {
            return; // the cluster has no other member
        }
        state = State.ASKING;
        source = target;
        requests.clear();
        arrived.clear();
        if (!opened) {
            id = partial.slot() >= floor ? partial : SnapshotId.NONE;
        }
        sourcesTried++;
        nonce = newNonce();
        askedMillis = nowMillis;
        send.accept(target, new SnapshotRequest(nonce, id, stored, options.pieceBytes()));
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
                ask(nextSource(source), nowMillis);
            }
        } else if (state == State.FETCHING) {
            Asked request = requests.get(piece.offset());
            if (request == null || !request.nonces().contains(piece.nonce())) {
                return;
            }
            if (!piece.id().equals(id) || piece.piece().length() == 0) {
                ask(nextSource(source), nowMillis); // the source cannot serve this snapshot
                return;
            }
            requests.remove(piece.offset());
            progressMillis = nowMillis;
            if (request.nonces().indexOf(piece.nonce()) == request.nonces().size() - 1) {
                askForLost(request.atMillis(), nowMillis);
            }
            arrived.put(piece.offset(), piece.piece());
            int missingBytes = request.length() - piece.piece().length();
            if (missingBytes > 0) {
                request(piece.offset() + piece.piece().length(), missingBytes, nowMillis);
            }
            store();
        }
    }

    /** Handles a source's first answer. Only its snapshot id is used; its bytes are requested again later. */
    private void onSourceSnapshot(SnapshotPiece piece, long nowMillis) {
        if (opened && piece.id().equals(id)) {
            state = State.FETCHING; // this member has the same snapshot, so resume
            sourcesTried = 0;
            progressMillis = nowMillis;
            nextOffset = storing;
            requestMore(nowMillis);
        } else if (!id.isNone() && !piece.id().equals(id)) {
            if (sourcesTried < members.size()) {
                ask(nextSource(source), nowMillis); // another member may have the partly stored snapshot
                return;
            }
            partial = SnapshotId.NONE; // no member has it, so fetch the newest instead
            stopReceiving();
            stored = 0;
            ask(source, nowMillis);
        } else if (piece.id().slot() >= floor && !piece.id().isNone()) {
            id = piece.id();
            partial = SnapshotId.NONE;
            opened = true;
            sourcesTried = 0;
            state = State.OPENING;
            startedMillis = nowMillis;
            ports.receive(id);
        } else if (++failedAttempts < members.size()) {
            ask(nextSource(source), nowMillis); // try each member once, then wait for the timeout
        }
    }

    private void request(long offset, int length, long nowMillis) {
        Asked previous = requests.get(offset);
        List<Long> nonces = new ArrayList<>(previous == null ? List.of() : previous.nonces());
        if (nonces.size() == NONCES_MAX) {
            nonces.remove(0);
        }
        long nonce = newNonce();
        nonces.add(nonce);
        requests.put(offset, new Asked(nonces, length, nowMillis));
        send.accept(source, new SnapshotRequest(nonce, id, offset, length));
    }

    private void requestMore(long nowMillis) {
        refillBudget(nowMillis);
        if (requests.isEmpty()) {
            progressMillis = nowMillis; // no request is outstanding, so the source is not overdue
        }
        while (state == State.FETCHING
                && nextOffset < id.bytes()
                && requests.size() + arrived.size() + piecesStoring() < options.piecesMax()
                && budgetBytes > 0) {
            int length = (int) Math.min(options.pieceBytes(), id.bytes() - nextOffset);
            request(nextOffset, length, nowMillis);
            nextOffset += length;
            budgetBytes -= length;
        }
    }

    private long piecesStoring() {
        return (storing - stored + options.pieceBytes() - 1) / options.pieceBytes();
    }

    private void refillBudget(long nowMillis) {
        if (options.bytesPerSecond() == 0) {
            budgetBytes = Long.MAX_VALUE;
            return;
        }
        long elapsedMillis = Math.min(1_000, nowMillis - budgetMillis);
        budgetMillis = nowMillis;
        long burstBytesMax = Math.max(options.pieceBytes(), options.bytesPerSecond() / 10);
        long earnedThousandths = budgetFraction + elapsedMillis * options.bytesPerSecond();
        budgetFraction = earnedThousandths % 1_000;
        budgetBytes = Math.min(burstBytesMax, budgetBytes + earnedThousandths / 1_000);
    }

    private void store() {
        for (Map.Entry<Long, Value> first = arrived.firstEntry();
                first != null && first.getKey() == storing;
                first = arrived.firstEntry()) {
            arrived.remove(first.getKey());
            ports.store(id, storing, first.getValue());
            storing += first.getValue().length();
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
            storing = offset;
            nextOffset = offset;
            state = State.FETCHING;
            progressMillis = nowMillis;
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
    void notStored(SnapshotId snapshot, long nowMillis) {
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
    void installed(SnapshotId snapshot) {
        if (snapshot.equals(id)) {
            reset();
        }
    }

    void onTime(long nowMillis) {
        if (state == State.ASKING || state == State.NONE) {
            failedAttempts = nowMillis - askedMillis >= timeoutMillis ? 0 : failedAttempts;
        }
        if (state == State.ASKING && nowMillis - askedMillis >= timeoutMillis) {
            ask(nextSource(source), nowMillis);
        } else if (state == State.NONE && floor > 0 && nowMillis >= notBeforeMillis) {
            ask(nextSource(source), nowMillis);
        } else if (state == State.FETCHING) {
            askOverdueAgain(nowMillis);
            requestMore(nowMillis);
        } else if (state == State.INSTALLING && nowMillis - askedMillis >= KEEPALIVE_MILLIS) {
            // Verifying and restoring may take long. This request makes the source retain the snapshot and the log
            // after it.
            askedMillis = nowMillis;
            send.accept(source, new SnapshotRequest(newNonce(), id, Math.max(0, id.bytes() - 1), 1));
        }
    }

    private void askOverdueAgain(long nowMillis) {
        Map.Entry<Long, Asked> first = requests.firstEntry();
        if (first == null) {
            return;
        }
        if (nowMillis - progressMillis >= 4 * timeoutMillis) {
            ask(nextSource(source), nowMillis); // another member may have the same snapshot
            return;
        }
        // Repeat an overdue request if a later piece has arrived, because its answer was then lost. If no pieces arrive
        // at all, repeat only the first request. Its answer makes askForLost repeat the others.
        boolean stalled = nowMillis - progressMillis >= timeoutMillis;
        long highestArrivedOffset = arrived.isEmpty() ? 0 : arrived.lastKey();
        for (Map.Entry<Long, Asked> each : List.copyOf(requests.entrySet())) {
            boolean overdue = nowMillis - each.getValue().atMillis() >= timeoutMillis;
            if (overdue
                    && (each.getKey() < highestArrivedOffset
                            || (stalled && each.getKey().equals(first.getKey())))) {
                request(each.getKey(), each.getValue().length(), nowMillis);
            }
        }
    }

    /**
     * Repeats the unanswered requests that were sent before the one just answered. Answers arrive in order, so the
     * earlier requests or their answers were lost.
     */
    private void askForLost(long beforeMillis, long nowMillis) {
        for (Map.Entry<Long, Asked> each : List.copyOf(requests.entrySet())) {
            if (each.getValue().atMillis() < beforeMillis) {
                request(each.getKey(), each.getValue().length(), nowMillis);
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
        long bytes = opened && state != State.OPENING ? storing - stored : 0;
        for (Value piece : arrived.values()) {
            bytes += piece.length();
        }
        return bytes;
    }

    long bytesPerSecond(long nowMillis) {
        return id.isNone() ? 0 : (stored - startOffset) * 1_000 / Math.max(1, nowMillis - startedMillis);
    }
}
