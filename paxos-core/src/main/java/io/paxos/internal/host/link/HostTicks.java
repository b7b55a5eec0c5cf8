// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.host.HostLimits;
import io.paxos.internal.host.HostSettings;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which tasks of a host's replicas run in each tick, and sends the host's beats. A tick visits only the tasks
 * that are due. Their cores run together, and the frames of one <em>pass</em> leave with one flush.
 */
public final class HostTicks {
    private static final long STALL_MILLIS_MAX = 30_000;
    private static final long PAUSE_MILLIS_MAX = 1_000;

    /** A core or a worker that needs the timer. */
    public interface TimedTask {
        boolean hasEnded();

        /** Returns the tick from which the task must run again, or {@code Long.MAX_VALUE}. */
        long dueTick();

        NodeTicks ticks();

        /** Makes the task run, unless it already does. A core adds itself to the pass. */
        void onDue(List<Runnable> pass);
    }

    /** The entry of one task. If the task's tick moves to a later one, the entry follows when it is due. */
    public final class Timer {
        private final TimedTask task;
        private final boolean isCore;
        private final @Nullable TickGate gate;
        private volatile long scheduledTick = Long.MAX_VALUE;
        private volatile boolean isCancelled;

        private Timer(TimedTask task, boolean isCore) {
            this.task = task;
            this.isCore = isCore;
            this.gate = task.ticks() instanceof TickGate ofReplica ? ofReplica : null;
        }

        private long dueTick() {
            return gate == null ? task.dueTick() : gate.dueTick(task.dueTick(), isCore);
        }

        /** Call this method, on any thread, after the task's tick has changed. */
        public void update() {
            scheduleAfter(1);
        }

        /** Call this method after the task has ended. Its entry would keep a closed replica's state in the heap. */
        public void cancel() {
            isCancelled = true;
            unschedule(this);
        }

        private void scheduleAfter(int ticksMin) {
            long due = Math.max(dueTick(), tick + ticksMin);
            if (due < scheduledTick) {
                schedule(this, due);
            }
        }
    }

    /** While all replicas sleep, one run of the timer covers up to this many ticks. */
    private static final int IDLE_STRIDE_TICKS_MAX = 4;

    /** A due task stays due while it waits for a thread. If thousands do, the timer checks each only this often. */
    private static final int CROWDED_RECHECK_TICKS = 32;

    private static final long LONG_PAUSE_MILLIS_MAX = 1_000;
    private static final int AVERAGED_TICKS = 32;

    private final long intervalNanos;
    private final long idleStrideTicks;
    private final long excusedTicks;
    private final Timing timing;
    private final HostSettings.Crowding crowding;
    private final HostLinks links;
    private final HostLimits limits;
    private final HostBeats beats;
    private final BackgroundBudget budget;
    private final LagMeter lag;
    private final ReplicaPresence placement;
    private volatile long tick;
    private volatile long lastTickNanos;
    private volatile long longPauseMillis;
    /** The recent time between two ticks while long pauses are in use. It is at least the planned interval. */
    private volatile long meanTickNanos;

    // Guarded by this object.
    private final TreeMap<Long, Set<Timer>> timers = new TreeMap<>();
    private int awakeReplicas;
    private long strideTicks = 1;

    // Only the thread that checks the timer uses these fields.
    private long checkedTick = -1;
    private long checkedMillis;
    private long stalledMillis;

    public HostTicks(
            Timing timing, HostSettings.Crowding crowding, HostLinks links, HostLimits limits, HostBeats beats) {
        long intervalMillis = timing.tickMillis();
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
        this.excusedTicks = HostView.EXCUSED_TIMEOUTS * timing.electionTimeoutMaxMillis() / intervalMillis;
        // A longer stride would count as lag, and would delay the beats.
        this.idleStrideTicks =
                Math.max(1, Math.min(IDLE_STRIDE_TICKS_MAX, timing.electionTimeoutMinMillis() / 7 / intervalMillis));
        this.meanTickNanos = intervalNanos;
        this.timing = timing;
        this.crowding = crowding;
        this.links = links;
        this.limits = limits;
        this.beats = beats;
        this.budget = new BackgroundBudget(crowding, timing, () -> TimeUnit.NANOSECONDS.toMillis(lastTickNanos));
        this.lag = new LagMeter(timing);
        this.placement = newPresence(0, List::of);
        links.passBeatsTo(beats);
    }

    public BackgroundBudget budget() {
        return budget;
    }

    public ReplicaPresence newPresence(int group, Supplier<List<NodeId>> leaderOrder) {
        return new ReplicaPresence(group, leaderOrder, beats, budget);
    }

    /** Returns the ticks of the node of group 0, which has its own thread. */
    public NodeTicks ofPlacement() {
        return placement;
    }

    /** Returns the nanoseconds from the last tick to the next. */
    public synchronized long planTick() {
        strideTicks = awakeReplicas == 0 ? idleStrideTicks : 1;
        return strideTicks * intervalNanos;
    }

    long lastTickNanos() {
        return lastTickNanos;
    }

    /** Returns the last tick within this time, and at least the next one. {@code Long.MAX_VALUE} means never. */
    public long tickAfter(long nanos) {
        return nanos == Long.MAX_VALUE ? nanos : tick + Math.max(1, nanos / intervalNanos);
    }

    /** Returns the time between an iteration of an awake replica and its next tick, or 0 for each tick. */
    long pauseMillis(Timing ofReplica) {
        HostView.Load load = beats.load();
        if (!load.isCrowded()) {
            return 0;
        }
        long millis = Math.max(load.stretch(ofReplica.heartbeatMillis()), wantedPauseMillis());
        return Math.min(millis, ofReplica.electionTimeoutMinMillis() / 2);
    }

    private long wantedPauseMillis() {
        return awakeReplicas() * crowding.pauseMillisPerReplica();
    }

    /**
     * Returns the time between the ticks of a replica that only waits, or 0 unless very many are awake. Without it,
     * thousands of waiting replicas would spend the processors on their ticks, and so lengthen their own wait.
     */
    long longPauseOnTimerMillis() {
        return longPauseMillis * intervalNanos / meanTickNanos; // A late timer must not lengthen it further.
    }

    /** Returns the real length of the long pause. If ticks are late, it exceeds the length on the timer. */
    long longPauseMillis() {
        return longPauseMillis;
    }

    /** Returns by how many ticks each check of a replica's watchdog is postponed. */
    long watchdogDelayTicks() {
        return 2 * TimeUnit.MILLISECONDS.toNanos(longPauseMillis) / intervalNanos;
    }

    private void planLongPause(long elapsedNanos) {
        long tickNanos = longPauseMillis == 0 ? intervalNanos : Math.max(intervalNanos, elapsedNanos);
        long meanNanos = meanTickNanos;
        meanTickNanos = meanNanos + (tickNanos - meanNanos) / AVERAGED_TICKS;
        long excusedMillis = HostView.EXCUSED_TIMEOUTS * timing.electionTimeoutMaxMillis();
        long millis = Math.min(wantedPauseMillis(), Math.min(LONG_PAUSE_MILLIS_MAX, excusedMillis / 4));
        longPauseMillis = millis > timing.electionTimeoutMinMillis() ? millis : 0;
    }

    synchronized void countAwake(int more) {
        awakeReplicas += more;
    }

    public synchronized int awakeReplicas() {
        return awakeReplicas;
    }

    /** Any thread may add a task. It stays until it has ended. */
    public Timer add(TimedTask task, boolean isCore) {
        Timer timer = new Timer(task, isCore);
        if (timer.gate != null) {
            timer.gate.add(timer);
        }
        timer.update();
        return timer;
    }

    private synchronized void schedule(Timer timer, long due) {
        if (due < timer.scheduledTick && !timer.isCancelled) {
            unschedule(timer);
            timer.scheduledTick = due;
            timers.computeIfAbsent(due, absent -> new LinkedHashSet<>()).add(timer);
        }
    }

    private synchronized void unschedule(Timer timer) {
        Set<Timer> scheduled = timers.get(timer.scheduledTick);
        if (scheduled != null && scheduled.remove(timer) && scheduled.isEmpty()) {
            timers.remove(timer.scheduledTick);
        }
        timer.scheduledTick = Long.MAX_VALUE;
    }

    private synchronized List<Timer> advance() {
        long current = tick + strideTicks;
        tick = current;
        List<Timer> due = new ArrayList<>();
        while (!timers.isEmpty() && timers.firstKey() <= current) {
            due.addAll(timers.pollFirstEntry().getValue());
        }
        due.forEach(timer -> timer.scheduledTick = Long.MAX_VALUE);
        return due;
    }

    /**
     * Begins the next tick. One timer calls this method, at the times of {@link #planTick}.
     *
     * @param cores runs each core as a separate task, so that a hanging one holds back no other
     */
    public void tick(long nowNanos, Consumer<Runnable> cores) {
        planLongPause(nowNanos - lastTickNanos);
        lastTickNanos = nowNanos;
        lag.onTick(TimeUnit.NANOSECONDS.toMillis(nowNanos), cores);
        sendBeats();
        long missedTicksMax = beats.load().stretch(excusedTicks);
        placement.onTicksDue(1, missedTicksMax);
        budget.expire(beats.load());
        int recheckTicks = longPauseMillis > 0 ? CROWDED_RECHECK_TICKS : 1;
        List<Runnable> due = new ArrayList<>();
        for (Timer timer : advance()) {
            if (timer.task.hasEnded()) {
                continue;
            }
            if (timer.dueTick() > tick) {
                timer.update();
                continue;
            }
            if (timer.isCore && timer.gate != null) {
                timer.gate.onCoreDue(recheckTicks, missedTicksMax);
            }
            timer.task.onDue(due);
            timer.scheduleAfter(recheckTicks);
        }
        due.forEach(cores);
        limits.measure();
    }

    /**
     * Throws if the timer hangs, for example in a transport that blocks. Its sleeping leaders would never resign. One
     * other thread calls this method periodically. A pause of the process counts as one second at most.
     */
    public void requireProgress(long nowMillis) {
        stalledMillis = tick == checkedTick ? stalledMillis + Math.min(PAUSE_MILLIS_MAX, nowMillis - checkedMillis) : 0;
        checkedTick = tick;
        checkedMillis = nowMillis;
        if (stalledMillis >= STALL_MILLIS_MAX + TimeUnit.NANOSECONDS.toMillis(intervalNanos)) {
            throw new IllegalStateException("the timer thread hangs: it began no tick for " + stalledMillis + " ms");
        }
    }

    private void sendBeats() {
        boolean isCrowded = awakeReplicas() + budget.waiting() > crowding.uncrowdedReplicasMax();
        List<HostBeats.Addressed> due = beats.poll(lag.millis(), new HostView.Load(isCrowded, lag.isLagging()));
        if (!due.isEmpty() && !lag.isStuck()) {
            links.sendBeats(due);
        }
    }
}
