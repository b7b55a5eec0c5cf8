// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.netty.channel.Channel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.redis.ErrorCode;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KeySlots;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Holds the requests of one connection that a split has refused, and sends them again in order. Clients see only a
 * delay. They could not do this themselves: some fail at {@code TRYAGAIN}, and others reorder their retries.
 *
 * <pre>
 *   passing ── a request ends with {@link LogErrors#KEY_MOVED} ──▶ holding     later requests wait too
 *   holding ── none is in flight, and the pause or the oldest one's time has ended ──▶ passing
 * </pre>
 *
 * <p>Suppose write A is refused, the split is cancelled, and the later write B takes effect. If both have the same hash
 * slot, A gets {@link #OVERTAKEN}, because a second attempt would reverse their order.
 *
 * <p>The connection's event loop sends all requests. They end on any thread.
 */
final class SplitRetries {

    static final byte[] OVERTAKEN = RespReply.error(
            "ERR not applied: a split refused this write and was cancelled, and a later write may have taken effect");

    static final long POLL_MILLIS = 10;

    /** Sends a request once. */
    @FunctionalInterface
    interface Attempt {
        /** The argument is true if no other request of the connection is in flight. */
        CompletableFuture<byte[]> send(boolean isAlone);
    }

    private enum Stage {
        IN_FLIGHT,
        HELD,
        ANSWERED,
        /** An ordered write is answered, and may have taken effect. */
        WRITTEN
    }

    private static final class Request {
        private final int slot;
        private final boolean isOrdered;
        private final Attempt attempt;
        private final CompletableFuture<byte[]> reply = new CompletableFuture<>();
        private Stage stage = Stage.IN_FLIGHT;
        private boolean wasHeld;
        private long firstHeldNanos;

        Request(int slot, boolean isOrdered, Attempt attempt) {
            this.slot = slot;
            this.isOrdered = isOrdered;
            this.attempt = attempt;
        }

        void hold() {
            firstHeldNanos = wasHeld ? firstHeldNanos : System.nanoTime();
            wasHeld = true;
            stage = Stage.HELD;
        }
    }

    private final Channel channel;
    private final IntPredicate isPaused;
    private final LongSupplier pauseNanosMax;

    /** All requests from the oldest unanswered one on. The connection's reply queue bounds them. */
    private final ArrayDeque<Request> open = new ArrayDeque<>();

    private int inFlight;
    private boolean isHolding;

    /** @param isPaused returns whether a request with this hash slot would be refused */
    SplitRetries(Channel channel, IntPredicate isPaused, LongSupplier pauseNanosMax) {
        this.channel = channel;
        this.isPaused = isPaused;
        this.pauseNanosMax = pauseNanosMax;
    }

    /**
     * Returns the reply. It is {@link LogErrors#KEY_MOVED} only if the pause has lasted too long.
     *
     * @param slot the hash slot, or {@link KeySlots#NONE}
     * @param isOrdered whether this is a write that later writes must not overtake. It needs a hash slot
     */
    CompletableFuture<byte[]> send(int slot, boolean isOrdered, Attempt attempt) {
        Request request = new Request(slot, isOrdered, attempt);
        start(request);
        return request.reply;
    }

    private void start(Request request) {
        boolean isAlone;
        synchronized (this) {
            open.add(request);
            if (isHolding) {
                request.hold();
                return;
            }
            request.stage = Stage.IN_FLIGHT;
            isAlone = inFlight++ == 0;
        }
        CompletableFuture<byte[]> result;
        try {
            result = request.attempt.send(isAlone);
        } catch (Throwable thrown) { // includes errors, because a missing reply would block all later ones
            result = CompletableFuture.failedFuture(thrown);
        }
        var _ = result.whenComplete(
                (bytes, failure) -> onEnded(request, failure == null ? bytes : LogErrors.replyToWrite(failure)));
    }

    private void onEnded(Request request, byte[] reply) {
        synchronized (this) {
            inFlight--;
            if (LogErrors.isKeyMoved(reply) && !isOverdue(request)) {
                request.hold();
                if (!isHolding) {
                    isHolding = true;
                    pollLater();
                }
                return;
            }
            request.stage = request.isOrdered && mayHaveWritten(reply) ? Stage.WRITTEN : Stage.ANSWERED;
            while (!open.isEmpty() && open.element().stage.compareTo(Stage.ANSWERED) >= 0) {
                open.remove();
            }
        }
        request.reply.complete(reply);
    }

    private static boolean mayHaveWritten(byte[] reply) {
        ErrorCode code = ErrorCode.of(reply);
        return reply[0] != '-' || code == ErrorCode.UNKNOWN || code == ErrorCode.APPLIED;
    }

    private boolean isOverdue(Request request) {
        return request.wasHeld && System.nanoTime() - request.firstHeldNanos >= pauseNanosMax.getAsLong();
    }

    private void pollLater() {
        var _ = channel.eventLoop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        List<Request> round;
        synchronized (this) {
            round = inFlight > 0 ? List.of() : List.copyOf(open);
        }
        if (round.isEmpty() || (!isOverdue(round.get(0)) && round.stream().anyMatch(this::waitsForSplit))) {
            pollLater();
            return;
        }
        synchronized (this) {
            open.clear();
            isHolding = false;
        }
        if (!channel.isActive()) { // the client may have repeated them on another connection
            round.forEach(request -> request.reply.complete(LogErrors.KEY_MOVED));
        }
        failOvertaken(round);
        round.stream()
                .filter(request -> !request.reply.isDone() && request.stage == Stage.HELD)
                .forEach(this::start);
    }

    private boolean waitsForSplit(Request request) {
        return request.stage == Stage.HELD && request.slot != KeySlots.NONE && isPaused.test(request.slot);
    }

    private static void failOvertaken(List<Request> round) {
        BitSet writtenLater = new BitSet();
        for (int i = round.size() - 1; i >= 0; i--) {
            Request request = round.get(i);
            if (request.stage == Stage.WRITTEN) {
                writtenLater.set(request.slot);
            } else if (request.stage == Stage.HELD && request.isOrdered && writtenLater.get(request.slot)) {
                request.reply.complete(OVERTAKEN);
            }
        }
    }
}
