// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.channel.Channel;
import io.paxos.LogPage;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.transport.netty.internal.connect.EventLoops;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Follows the node's last applied slot while a connection has fetches. The event loop is woken only for a slot that a
 * fetch awaits. Runs on the event loop.
 */
final class AppliedSlotWatch {
    static final long UNKNOWN = -1;

    /** The watcher stays for this long after the last fetch, because a reader of the tail returns at once. */
    static final int LINGER_MILLIS = 100;

    private static final long NEVER = Long.MAX_VALUE;

    private final SessionGateway gateway;
    private final Channel channel;
    private final Runnable onReached;
    private final AtomicLong awaitedSlot = new AtomicLong(NEVER);

    /** Each registration has its own instance, so that a late call of a removed watcher has no effect. */
    private AtomicLong appliedSlot = new AtomicLong(UNKNOWN);

    private @Nullable Runnable stopWatching;
    private boolean isNeeded;
    private boolean isStopScheduled;

    AppliedSlotWatch(SessionGateway gateway, Channel channel, Runnable onReached) {
        this.gateway = gateway;
        this.channel = channel;
        this.onReached = onReached;
    }

    /** Registers the watcher if necessary. Returns false if the gateway cannot report applied slots. */
    boolean start() {
        isNeeded = true;
        if (stopWatching == null) {
            AtomicLong applied = new AtomicLong(UNKNOWN);
            appliedSlot = applied;
            stopWatching = gateway.watchApplied(slot -> wakeIfReached(applied.accumulateAndGet(slot, Math::max)))
                    .orElse(null);
        }
        return stopWatching != null;
    }

    /** Returns the last applied slot, or {@link #UNKNOWN}. */
    long slot() {
        return appliedSlot.get();
    }

    void onPage(LogPage page) {
        appliedSlot.accumulateAndGet(page.appliedSlot(), Math::max);
    }

    /** Runs the callback once the node has applied the slot. Replaces the previously awaited slot. */
    void await(long slot) {
        awaitedSlot.set(slot);
        wakeIfReached(slot());
    }

    private void wakeIfReached(long slot) {
        long awaited = awaitedSlot.get();
        if (slot >= awaited && awaitedSlot.compareAndSet(awaited, NEVER)) {
            EventLoops.executeUnlessShutDown(channel.eventLoop(), onReached);
        }
    }

    void stopSoon() {
        isNeeded = false;
        if (!isStopScheduled) {
            isStopScheduled = true;
            Future<?> _ = channel.eventLoop().schedule(this::stopIfUnused, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void stopIfUnused() {
        isStopScheduled = false;
        if (!isNeeded) {
            stop();
        }
    }

    void stop() {
        if (stopWatching != null) {
            stopWatching.run();
            stopWatching = null;
        }
    }
}
