// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Requests the pieces of one snapshot from one source, repeats lost requests, and passes the pieces on in order.
 * <pre>
 *   0 ── stored ── being stored ──┬── requested or arrived ──┬── not requested ── end
 *                          nextWriteOffset           nextRequestOffset
 * </pre>
 */
final class PieceWindow {

    /** Connects the window to the source and to the disk. */
    interface Ports {
        /** Sends a request, and returns its nonce. */
        long request(long offset, int length);

        void store(long offset, Value piece);
    }

    /**
     * @param nonces the nonces of the latest requests for the piece; an answer to any of them is accepted
     * @param atMillis when the last request was sent
     */
    private record Request(List<Long> nonces, int length, long atMillis) {}

    private static final int NONCES_MAX = 4;

    private final SnapshotOptions options;
    private final Ports ports;
    private final FetchBudget budget;
    private final FetchPace pace;

    /** Outstanding requests by offset. {@link #arrivedPieces} holds the pieces that wait for an earlier one. */
    private final TreeMap<Long, Request> requests = new TreeMap<>();

    private final TreeMap<Long, Value> arrivedPieces = new TreeMap<>();

    private long nextRequestOffset;
    private long nextWriteOffset;
    private long lastProgressMillis;

    PieceWindow(SnapshotOptions options, Ports ports) {
        this.options = options;
        this.ports = ports;
        this.budget = new FetchBudget(options);
        this.pace = new FetchPace(options);
    }

    /** Begins a transfer whose bytes before the offset are stored. */
    void begin(long offset, long nowMillis) {
        nextWriteOffset = offset;
        resume(nowMillis);
    }

    /** Continues after the last piece that was passed on. */
    void resume(long nowMillis) {
        nextRequestOffset = nextWriteOffset;
        lastProgressMillis = nowMillis;
        pace.restart(nowMillis);
    }

    /** Forgets the requests, and the pieces that wait for them. */
    void clear() {
        requests.clear();
        arrivedPieces.clear();
    }

    boolean hasRequests() {
        return !requests.isEmpty();
    }

    /** Returns whether any outstanding request has this nonce. */
    boolean hasNonce(long nonce) {
        return requests.values().stream().anyMatch(request -> request.nonces().contains(nonce));
    }

    /**
     * Returns whether the piece answers the outstanding request for its offset. A longer piece does not, because no
     * later piece would begin at its end.
     */
    boolean awaits(SnapshotPiece piece) {
        Request request = requests.get(piece.offset());
        return request != null
                && request.nonces().contains(piece.nonce())
                && piece.piece().length() <= request.length();
    }

    /** Returns when the last piece arrived, or since when the source has had requests. */
    long lastProgressMillis() {
        return lastProgressMillis;
    }

    /** Accepts a piece that the window {@link #awaits}. */
    void accept(SnapshotPiece piece, long nowMillis) {
        Request request = Objects.requireNonNull(requests.remove(piece.offset()));
        lastProgressMillis = nowMillis;
        if (request.nonces().indexOf(piece.nonce()) == request.nonces().size() - 1) {
            pace.onRoundTrip(nowMillis - request.atMillis());
            repeatLost(request.atMillis(), nowMillis);
        }
        pace.onPiece(piece.piece().length(), nowMillis);
        Value value = piece.piece();
        // Borrowed memory is valid only during this call, so a piece that must wait for an earlier one uses the heap.
        arrivedPieces.put(piece.offset(), piece.offset() == nextWriteOffset ? value : Value.of(value.bytes()));
        int missingBytes = request.length() - piece.piece().length();
        if (missingBytes > 0) {
            pace.onShortPiece(piece.piece().length());
            request(piece.offset() + piece.piece().length(), missingBytes, nowMillis);
        }
        for (Value next = arrivedPieces.remove(nextWriteOffset);
                next != null;
                next = arrivedPieces.remove(nextWriteOffset)) {
            ports.store(nextWriteOffset, next);
            nextWriteOffset += next.length();
        }
    }

    /** Requests pieces before {@code endOffset}, as far as the limits of memory and rate allow. */
    void requestMore(long storedBytes, long endOffset, long nowMillis) {
        budget.refill(nowMillis);
        if (requests.isEmpty()) {
            lastProgressMillis = nowMillis; // no request is outstanding, so the source is not overdue
        }
        int pieceBytes = pace.pieceBytes();
        long piecesBeingStored = (bytesBeingStored(storedBytes) + pieceBytes - 1) / pieceBytes;
        while (nextRequestOffset < endOffset
                && requests.size() + arrivedPieces.size() + piecesBeingStored < options.piecesMax()
                && nextRequestOffset - storedBytes < pace.windowBytes()
                && budget.hasBytes()) {
            int length = (int) Math.min(pieceBytes, endOffset - nextRequestOffset);
            request(nextRequestOffset, length, nowMillis);
            nextRequestOffset += length;
            budget.spend(length);
        }
    }

    /**
     * Repeats an overdue request if a later piece has arrived, because its answer was then lost. If no pieces arrive at
     * all, repeats only the first request. Its answer makes {@link #repeatLost} repeat the others.
     */
    void repeatOverdue(long timeoutMillis, long nowMillis) {
        long firstOffset = requests.firstKey();
        boolean isStalled = nowMillis - lastProgressMillis >= timeoutMillis;
        long highestArrivedOffset = arrivedPieces.isEmpty() ? 0 : arrivedPieces.lastKey();
        for (Map.Entry<Long, Request> each : List.copyOf(requests.entrySet())) {
            long offset = each.getKey();
            boolean isOverdue = nowMillis - each.getValue().atMillis() >= timeoutMillis;
            if (isOverdue && (offset < highestArrivedOffset || (isStalled && offset == firstOffset))) {
                request(offset, each.getValue().length(), nowMillis);
            }
        }
    }

    /**
     * Repeats the unanswered requests that were sent before the one just answered. Answers arrive in order, so the
     * earlier requests or their answers were lost.
     */
    private void repeatLost(long beforeMillis, long nowMillis) {
        for (Map.Entry<Long, Request> each : List.copyOf(requests.entrySet())) {
            if (each.getValue().atMillis() < beforeMillis) {
                pace.onLoss();
                request(each.getKey(), each.getValue().length(), nowMillis);
            }
        }
    }

    private void request(long offset, int length, long nowMillis) {
        Request previous = requests.get(offset);
        List<Long> nonces = new ArrayList<>(previous == null ? List.of() : previous.nonces());
        if (nonces.size() == NONCES_MAX) {
            nonces.remove(0);
        }
        nonces.add(ports.request(offset, length));
        requests.put(offset, new Request(nonces, length, nowMillis));
    }

    long bytesBeingStored(long storedBytes) {
        return nextWriteOffset - storedBytes;
    }

    /** Returns the size of the pieces that wait for an earlier one. */
    long waitingBytes() {
        long bytes = 0;
        for (Value piece : arrivedPieces.values()) {
            bytes += piece.length();
        }
        return bytes;
    }
}
