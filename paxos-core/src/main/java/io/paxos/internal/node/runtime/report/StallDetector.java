// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.work.NodeTicks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects that the state machine or the core hangs. A thread that hangs cannot report that itself. So the threads that
 * run them publish timestamps, which other threads compare with the clock. Thread-safe.
 */
public final class StallDetector {

    private static final Logger LOG = Loggers.of(StallDetector.class);
    private static final long APPLY_MILLIS_MAX = 10_000;
    private static final long CORE_MILLIS_MAX = 2_000;

    /** Minimum age of a stall that appears in a flight recording. */
    private static final long RECORDED_MILLIS_MIN = 1_000;

    private static final long IDLE = -1;

    private final String node;
    private final NodeClock clock;
    private final FlightEvents events;
    private final long coreMillisMax;
    private volatile long lastStatusNanos;
    private volatile NodeTicks ticks = NodeTicks.ALL;

    /** The start of the state machine's current work. Writing it publishes the three fields below. */
    private final AtomicLong workStartNanos = new AtomicLong(IDLE);

    private @Nullable String task;
    private long firstSlot;
    private long lastSlot;

    /** Whether the current work is an installation, which hangs only if its restore stops reading. */
    private volatile boolean isInstalling;

    private volatile long restoreProgressNanos;

    /** The number of new states that are being built during a transfer, or wait for their installation. */
    private final AtomicInteger preparations = new AtomicInteger();

    /** Only the thread that calls {@link #check} uses it. */
    private boolean stallLogged;

    /** @param tickMillis the interval at which a healthy core publishes its status */
    StallDetector(String node, NodeClock clock, FlightEvents events, long tickMillis) {
        this.node = node;
        this.clock = clock;
        this.events = events;
        this.coreMillisMax = Math.max(CORE_MILLIS_MAX, 3 * tickMillis);
    }

    public void onStatus(long nowNanos) {
        lastStatusNanos = nowNanos;
    }

    /** Records that the state machine starts to apply these slots, and returns the time. Requires the apply lock. */
    public long beginSlots(List<Proposal> slots) {
        task = null;
        firstSlot = slots.get(0).slot();
        lastSlot = slots.get(slots.size() - 1).slot();
        long nowNanos = clock.nowNanos();
        workStartNanos.setRelease(nowNanos);
        return nowNanos;
    }

    /** Records the start of other work that blocks {@code apply}, such as "a query". Requires the apply lock. */
    public void beginTask(String name, long appliedSlot) {
        task = name;
        lastSlot = appliedSlot;
        workStartNanos.setRelease(clock.nowNanos());
    }

    /** Like {@link #beginTask}, for work that reports to {@link #onRestoreProgress}. */
    public void beginInstall(String name, long appliedSlot) {
        isInstalling = true;
        beginTask(name, appliedSlot);
    }

    /** Records that a restore has read further bytes. Any thread may call this. */
    public void onRestoreProgress() {
        restoreProgressNanos = clock.nowNanos();
    }

    public void beginPreparation() {
        preparations.incrementAndGet();
    }

    public void endPreparation() {
        preparations.decrementAndGet();
    }

    /** Returns whether the state machine builds a state from a received snapshot. */
    public boolean isRestoring() {
        return isInstalling || preparations.get() > 0;
    }

    public void endWork() {
        workStartNanos.setRelease(IDLE);
        if (isInstalling) {
            isInstalling = false;
        }
    }

    public void excuseSleepOf(NodeTicks ofCore) {
        ticks = ofCore;
    }

    /** Returns for how long the core has been awake without publishing a status. */
    private long coreMillis(long nowNanos) {
        return ticks.isExcused()
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(nowNanos - Math.max(lastStatusNanos, ticks.wokeNanos()));
    }

    boolean isCoreStalled() {
        return coreMillis(clock.nowNanos()) >= coreMillisMax;
    }

    StallReport report() {
        long nowNanos = clock.nowNanos();
        long applyMillis = applyMillis(nowNanos);
        long coreMillis = coreMillis(nowNanos);
        boolean coreHangs = coreMillis >= coreMillisMax;
        List<String> reasons = new ArrayList<>();
        // If the core hangs, report a shorter state machine stall too: with appliesQuickly, they can share a thread.
        if (applyMillis >= (coreHangs ? RECORDED_MILLIS_MIN : APPLY_MILLIS_MAX)) {
            reasons.add("the state machine has not returned for " + applyMillis / 1_000 + " s, " + activity());
        }
        if (coreHangs) {
            reasons.add("this node has not worked for " + coreMillis / 1_000 + " s");
        }
        return new StallReport(applyMillis, reasons, coreHangs);
    }

    /** Logs and records a stall of the state machine. One thread calls this method periodically. */
    public void check() {
        long millis = applyMillis(clock.nowNanos());
        if (millis >= RECORDED_MILLIS_MIN) {
            events.emitApplyStall(millis, activity());
        }
        boolean stalled = millis >= APPLY_MILLIS_MAX;
        if (stalled && !stallLogged) {
            LOG.warn(
                    "{}: the state machine has not returned for {} s, {}. Take a thread dump to see where it waits."
                            + " If a command hangs on all members, see docs/one-log/manual-skip.md",
                    node,
                    millis / 1_000,
                    activity());
        } else if (stallLogged && !stalled) {
            LOG.info("{}: the state machine has returned", node);
        }
        stallLogged = stalled;
    }

    private long applyMillis(long nowNanos) {
        long sinceNanos = workStartNanos.get();
        if (sinceNanos == IDLE) {
            return 0;
        }
        long progressNanos = isInstalling ? Math.max(sinceNanos, restoreProgressNanos) : sinceNanos;
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - progressNanos));
    }

    /** If the stall ends during this call, the text may describe the next work. */
    private String activity() {
        String name = task;
        return name == null ? "at slots " + firstSlot + " to " + lastSlot : "in " + name + " after slot " + lastSlot;
    }
}
