// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.node.OnceCommand;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Keeps the requests of one connection in order.
 *
 * <p>The node applies writes in the order of submission, but reads bypass the log. A {@code GET} could miss an earlier
 * {@code SET} of its pipeline, or see a later one. So only requests of one <em>lane</em> are in flight together:
 * writes, reads, or the {@link OnceCommand}s of one client name. A request of another lane waits until all earlier ones
 * are answered.
 *
 * <p>All methods except {@link #onEnded} run on the event loop.
 */
final class RequestLanes {

    /** The upper bound of {@link #inFlightMax}. It is so high that it never restricts a connection. */
    private static final int IN_FLIGHT_LIMIT = 1 << 16;

    private record Queued(Object lane, Runnable request) {}

    private final ArrayDeque<Queued> queue = new ArrayDeque<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private Object currentLane = "none";

    /** The current maximum number of requests in flight. */
    private int inFlightMax = IN_FLIGHT_LIMIT;

    /** The number of requests started since the maximum was last raised. */
    private int startedAtThisLimit;

    /** Queues a request. {@link #startReady} starts it. */
    void add(Object requestLane, Runnable request) {
        queue.add(new Queued(requestLane, request));
    }

    /**
     * Puts the reads that {@link ReplyBudget} deferred at the front of the queue. As in TCP slow start, the in-flight
     * limit restarts at one and then doubles. Call it only while no request is in flight.
     */
    void requeue(List<Runnable> requests) {
        for (int i = requests.size() - 1; i >= 0; i--) {
            queue.addFirst(new Queued(currentLane, requests.get(i)));
        }
        inFlightMax = 0; // the next start raises it to 1
        startedAtThisLimit = 0;
    }

    /** Records the end of a request, on any thread. Afterwards, the event loop must call {@link #startReady}. */
    void onEnded() {
        inFlight.decrementAndGet();
    }

    /**
     * Starts queued requests in order, until one has to wait.
     *
     * @param startAllowed no request starts while this returns false
     */
    void startReady(BooleanSupplier startAllowed) {
        for (Queued next = queue.peek(); next != null && tryAdmit(next.lane, startAllowed); next = queue.peek()) {
            queue.remove();
            currentLane = next.lane;
            inFlight.incrementAndGet();
            next.request.run();
        }
    }

    /**
     * Returns whether a request of this lane may start. If so, counts the start and may raise the limit.
     *
     * <p>The in-flight count must be read before {@code startAllowed}. When another thread defers a read, it first
     * makes {@code startAllowed} false and then lowers the count. With the checks reversed, this method could see the
     * old permission and the new count. The next request would then overtake the deferred read.
     */
    private boolean tryAdmit(Object nextLane, BooleanSupplier startAllowed) {
        int count = inFlight.get();
        if (!(count == 0 || (nextLane.equals(currentLane) && count < inFlightMax)) || !startAllowed.getAsBoolean()) {
            return false;
        }
        if (++startedAtThisLimit > inFlightMax) {
            inFlightMax = Math.min(IN_FLIGHT_LIMIT, Math.max(1, 2 * inFlightMax));
            startedAtThisLimit = 1;
        }
        return true;
    }

    /** Whether no request is in flight. */
    boolean isIdle() {
        return inFlight.get() == 0;
    }

    /** Drops the queued requests of a client that has disconnected. */
    void clear() {
        queue.clear();
    }
}
