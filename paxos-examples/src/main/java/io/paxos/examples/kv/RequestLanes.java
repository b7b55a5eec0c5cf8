// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Keeps the requests of one connection in order.
 *
 * <p>The node's session orders writes, but reads bypass the log. A {@code GET} could miss an earlier {@code SET} of its
 * pipeline, or see a later one. So only requests of one <em>lane</em> are in flight together: writes, reads, or the
 * commands of one {@code ONCE} name. A request of another lane waits until all earlier ones are answered.
 *
 * <p>All methods except {@link #onEnded} run on the event loop.
 */
final class RequestLanes {

    /** A limit that no connection reaches. */
    private static final int OPEN_MAX = 1 << 16;

    private record Held(Object lane, Runnable request) {}

    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final AtomicInteger open = new AtomicInteger();
    private Object lane = "none";

    /** The current maximum number of requests in flight. */
    private int openMax = OPEN_MAX;

    /** The number of requests started since the maximum was last raised. */
    private int begun;

    /** Queues a request. {@link #startReady} starts it. */
    void add(Object ofLane, Runnable request) {
        held.add(new Held(ofLane, request));
    }

    /**
     * Queues deferred requests before all others. They start one at a time, and the limit then doubles with each round.
     * No request may be in flight.
     */
    void requeue(List<Runnable> requests) {
        for (int i = requests.size() - 1; i >= 0; i--) {
            held.addFirst(new Held(lane, requests.get(i)));
        }
        openMax = 0;
        begun = 0;
    }

    /** Records the end of a request. Any thread may call it, and {@link #startReady} must follow. */
    void onEnded() {
        open.decrementAndGet();
    }

    /**
     * Starts the requests that may start.
     *
     * @param begins whether any request may start
     */
    void startReady(BooleanSupplier begins) {
        for (Held next = held.peek(); next != null && mayBegin(next.lane, begins); next = held.peek()) {
            held.remove();
            lane = next.lane;
            open.incrementAndGet();
            next.request.run();
        }
    }

    /** Reads the count before it asks {@code begins}, because a read closes the budget before it ends. */
    private boolean mayBegin(Object next, BooleanSupplier begins) {
        int now = open.get();
        if (!(now == 0 || (next.equals(lane) && now < openMax)) || !begins.getAsBoolean()) {
            return false;
        }
        if (++begun > openMax) {
            openMax = Math.min(OPEN_MAX, Math.max(1, 2 * openMax));
            begun = 1;
        }
        return true;
    }

    /** Whether no request is in flight. */
    boolean isIdle() {
        return open.get() == 0;
    }

    /** Drops the queued requests of a client that has disconnected. */
    void clear() {
        held.clear();
    }
}
