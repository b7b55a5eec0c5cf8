// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.message.Claim;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.work.CommandGate;
import io.paxos.internal.node.work.NodeLoad;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides in which tick a replica runs next. The core closes the gate until a deadline.
 * <pre>
 *   open ── an iteration on a crowded host ──▶ closed for some ticks ── deadline ───────────▶ open
 *     ├──── a wait on a very crowded host ───▶ closed for a long pause ─ input or deadline ─▶ open
 *     └──── a tick finds no work ────────────▶ asleep ──────────────── input or deadline ───▶ open
 * </pre>
 *
 * <p>The replica's watchdog pauses during a sleep, but not while the gate is merely closed.
 */
public final class TickGate implements NodeTicks {
    /** The claim of a sleeping replica, and its other voters. */
    public record IdleState(Claim claim, List<NodeId> peers) {}

    private final HostTicks ticks;
    private final ReplicaPresence presence;
    private final CommandGate commands;

    /** The first tick that the core needs; 0 while the gate is open. */
    private volatile long dueTick;

    private volatile boolean isAsleep;
    private volatile @Nullable IdleState idleState;
    /** Whether the last iteration has planned a pause that would otherwise count as a pause of the process. */
    private volatile boolean hasLongPause;

    private volatile long wokeNanos;

    // Guarded by this object.
    private final List<HostTicks.Timer> timers = new ArrayList<>(2);
    private long originNanos;
    private boolean isCounted;
    private boolean hasEnded;

    // Only the thread that runs the core uses these fields.
    private Timing timing = Timing.DEFAULT;
    private @Nullable NodeLoad load;
    private long sleepMillis;
    private long plannedMillis;

    public TickGate(HostTicks ticks, ReplicaPresence presence, CommandGate commands) {
        this.commands = commands;
        this.ticks = ticks;
        this.presence = presence;
        presence.wakeWith(this::open);
    }

    @Override
    public synchronized void begin(DriverOptions options, NodeLoad load, long originNanos) {
        this.timing = options.timing();
        this.load = load;
        this.originNanos = originNanos;
    }

    synchronized void add(HostTicks.Timer timer) {
        timers.add(timer);
        set(dueTick, isAsleep);
    }

    @Override
    public CommandGate commands() {
        return commands;
    }

    @Override
    public void onInput() {
        if (isAsleep || hasLongPause) {
            open();
        }
    }

    @Override
    public boolean allowsBriefIteration() {
        return dueTick != 0 && sleepMillis == 0 && !hasLongPause;
    }

    private void open() {
        if (dueTick != 0) {
            set(0, false);
        }
    }

    @Override
    public void beforeIteration(Driver driver) {
        if (sleepMillis > 0 || hasLongPause) {
            sleepMillis = 0;
            set(0, false);
            hasLongPause = false;
            driver.tickPort().onSlept(TimeUnit.NANOSECONDS.toMillis(wokeNanos), Duration.ofMillis(plannedMillis));
        }
        presence.beforeIteration(driver);
    }

    /** Only a tick begins a sleep, so that frequent local reads do not publish a status each. */
    @Override
    public boolean prepareSleep(Driver driver, int inputs) {
        long millis = inputs > 0 ? 0 : driver.tickPort().millisUntilDue();
        sleepMillis = millis == 0 || Objects.requireNonNull(load).needsTicks() ? 0 : millis;
        return sleepMillis > 0;
    }

    @Override
    public void afterIteration(Driver driver) {
        presence.afterIteration(driver);
        if (sleepMillis > 0) {
            idleState =
                    new IdleState(driver.tickPort().claim(), driver.tickPort().otherVoters());
        }
        long millis = sleepMillis > 0 ? sleepMillis : planPause(driver);
        if (millis > 0) {
            close(millis, sleepMillis > 0, Objects.requireNonNull(load));
            if (presence.hasInputs()) {
                open();
            }
        }
    }

    private long planPause(Driver driver) {
        long shortMillis = ticks.pauseMillis(timing);
        long longMillis = ticks.longPauseOnTimerMillis();
        if (longMillis > shortMillis) {
            longMillis = Math.min(longMillis, driver.tickPort().tolerablePauseMillis());
        }
        hasLongPause = longMillis > shortMillis;
        plannedMillis = ticks.longPauseMillis();
        return Math.max(shortMillis, longMillis);
    }

    public void close(long millis, boolean sleeps, NodeLoad waiting) {
        set(ticks.tickAfter(TimeUnit.MILLISECONDS.toNanos(millis)), sleeps);
        if (waiting.hasInputs()) { // A producer may have opened the gate before it was closed.
            onInput();
        }
    }

    private synchronized void set(long tick, boolean sleeps) {
        if (isExcused() && tick == 0) {
            wokeNanos = ticks.lastTickNanos() - originNanos;
        }
        isAsleep = sleeps && !hasEnded;
        dueTick = hasEnded ? 0 : tick;
        boolean isAwake = !sleeps && !hasEnded;
        if (isAwake != isCounted) {
            isCounted = isAwake;
            ticks.countAwake(isAwake ? 1 : -1);
        }
        for (int i = 0; i < timers.size(); i++) {
            timers.get(i).update();
        }
    }

    /** Returns the first tick in which the core or another task of the replica may run, given the task's own. */
    long dueTick(long ofTask, boolean isCore) {
        if (isCore) {
            return Math.max(ofTask, dueTick);
        }
        return isAsleep || ofTask == Long.MAX_VALUE ? Long.MAX_VALUE : ofTask + ticks.watchdogDelayTicks();
    }

    void onCoreDue(int count, long missedTicksMax) {
        open();
        presence.onTicksDue(count, missedTicksMax);
    }

    @Override
    public void end() {
        presence.end();
        commands.onEnded();
        synchronized (this) {
            hasEnded = true;
            set(0, false);
        }
    }

    /** Returns null unless the replica sleeps in agreement with its leader. */
    public @Nullable IdleState idleState() {
        IdleState state = isAsleep ? idleState : null;
        return state != null && state.claim.state() == Claim.State.IDLE ? state : null;
    }

    @Override
    public long wokeNanos() {
        return wokeNanos;
    }

    @Override
    public boolean isExcused() {
        return isAsleep || (hasLongPause && dueTick != 0);
    }

    @Override
    public boolean isAsleep() {
        return isAsleep;
    }
}
