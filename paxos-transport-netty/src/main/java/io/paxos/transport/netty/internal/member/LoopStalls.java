// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Measures for how long an event loop could not serve its connections: during a garbage collection, in slow code, or
 * while it waited for a processor. A timer reveals that by running late. Belongs to its event loop.
 *
 * <p>The timer runs only while callers ask for the result, so a loop without traffic stays idle.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The timer ends by itself.
final class LoopStalls {
    /** Each stall is measured too short by up to this time. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** An unloaded timer can be this late. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** Outlasts the time between two pings on a congested link. */
    private static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final EventExecutor loop;
    private boolean isRunning;
    private long dueNanos;
    private long usedNanos;

    /** How late the last run of the timer was. */
    private long lastNanos;

    LoopStalls(EventExecutor loop) {
        this.loop = loop;
    }

    /**
     * Returns by how much a stall can have delayed the input that the caller handles now. Earlier stalls do not count,
     * because they delay no packet that waits in the network.
     */
    long recentNanos() {
        long nowNanos = loop.ticker().nanoTime();
        usedNanos = nowNanos;
        if (!isRunning) {
            lastNanos = 0;
            schedule(nowNanos);
        }
        return lastNanos + currentNanos(nowNanos);
    }

    private long currentNanos(long nowNanos) {
        return Math.max(0, nowNanos - dueNanos - JITTER_NANOS);
    }

    private void onTimer() {
        long nowNanos = loop.ticker().nanoTime();
        lastNanos = currentNanos(nowNanos);
        isRunning = false;
        if (nowNanos - usedNanos < UNUSED_NANOS_MAX) {
            schedule(nowNanos);
        }
    }

    private void schedule(long nowNanos) {
        dueNanos = nowNanos + INTERVAL_NANOS;
        try {
            loop.schedule(this::onTimer, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
            isRunning = true;
        } catch (RejectedExecutionException shutDown) {
            // The loop's connections are closing.
        }
    }
}
