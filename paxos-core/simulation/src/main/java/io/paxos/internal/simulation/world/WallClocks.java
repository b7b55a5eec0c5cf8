// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.TimeSettings;
import io.paxos.internal.node.time.TimeSource;
import io.paxos.internal.simulation.fault.FaultScheduler;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The times of day of all machines in a run with commit time. All are skewed, and one may be wrong by up to a day while
 * the faults last. It checks each applied entry:
 *
 * <ul>
 *   <li>{@code OneTimePerSlot}: all replicas have the same commit time, and it rises from slot to slot.
 *   <li>{@code TimeStaysNearTheClocks}: the wrong clock moves no commit time far into the future.
 *   <li>{@code CommitsWaitForTheirTime}: if the declared error is true, no slot is applied before its time.
 * </ul>
 */
public final class WallClocks {

    /** The first of January 2030. */
    private static final long START_MICROS = 1_893_456_000_000_000L;

    private static final long SKEW_MICROS_MAX = 200_000;
    private static final long WRONG_MILLIS_MAX = 86_400_000;

    /** A monotonic clock can jump by 20 s, and so hide an equal jump of the time of day. */
    private static final long LEAD_MICROS_MAX = 30_000_000;

    private final VirtualTimeScheduler scheduler;
    private final FaultScheduler faults;
    private final SplittableRandom random;
    private final TimeSettings settings;
    private final long skewMicrosMax;
    private final boolean keepsHistory;
    private final Map<NodeId, Long> skews = new TreeMap<>();
    private final Map<ClusterId, TreeMap<Long, Long>> timesBySlot = new HashMap<>();

    /** None in some runs. */
    private final NodeId wrongNode;

    private long wrongMicros;

    /** @param hasMajority whether the other voters always outnumber one wrong clock */
    public WallClocks(VirtualTimeScheduler scheduler, RunConfig config, boolean hasMajority, boolean needsSetting) {
        this.scheduler = scheduler;
        this.random = scheduler.independentRandom("wall clocks");
        this.faults = new FaultScheduler(scheduler, config, random);
        long timeoutMillis = config.driverOptions().timing().electionTimeoutMinMillis();
        long errorMicros = random.nextInt(4) == 0 ? random.nextLong(1, 50 * timeoutMillis) : 0;
        this.settings = new TimeSettings(needsSetting || errorMicros > 0 || random.nextBoolean(), errorMicros);
        this.skewMicrosMax = errorMicros > 0 ? errorMicros : random.nextBoolean() ? SKEW_MICROS_MAX : 2_000;
        this.wrongNode = hasMajority && random.nextBoolean() ? new NodeId(random.nextInt(1, 4)) : NodeId.NONE;
        this.keepsHistory = random.nextBoolean();
        jump();
        faults.repeat(2 * timeoutMillis, this::jump);
    }

    private void jump() {
        skews.clear();
        long micros = 1_000 * faults.logUniform(1, WRONG_MILLIS_MAX);
        wrongMicros = (random.nextInt(3) - 1) * micros;
    }

    public void endFaults() {
        faults.end();
        wrongMicros = 0;
    }

    /** Returns the clock for one process of the machine. */
    public CommitClock newClock(SimulatedNode machine) {
        return new CommitClock(settings, new TimeSource() {
            @Override
            public long epochMicros() {
                long skew = skews.computeIfAbsent(machine.id(), id -> random.nextLong(-skewMicrosMax, skewMicrosMax));
                return trueMicros() + skew + (machine.id().equals(wrongNode) ? wrongMicros : 0);
            }

            @Override
            public long monotonicMicros() {
                return 1_000 * machine.clock().millisAt(scheduler.nowMicros());
            }
        });
    }

    public long trueMicros() {
        return START_MICROS + scheduler.nowMicros();
    }

    public boolean declaresError() {
        return settings.errorMicrosMax() > 0;
    }

    /** Returns whether an error is declared, and all clocks keep within it. */
    public boolean followsRealTime() {
        return declaresError() && wrongNode.isNone();
    }

    public boolean keepsHistory() {
        return keepsHistory;
    }

    public void check(SimulatedCluster log, Entry entry) {
        long slot = entry.position().slot();
        long micros = CommitTimes.toMicros(entry.commitTime());
        TreeMap<Long, Long> times = timesBySlot.computeIfAbsent(log.name(), name -> new TreeMap<>());
        Long known = times.putIfAbsent(slot, micros);
        Map.Entry<Long, Long> earlier = times.lowerEntry(slot);
        if ((known != null && known != micros) || (earlier != null && earlier.getValue() >= Math.max(1, micros))) {
            log.reportViolation("OneTimePerSlot", entry + " differs from " + known + ", or follows " + earlier);
        } else if (micros > trueMicros() + LEAD_MICROS_MAX) {
            log.reportViolation("TimeStaysNearTheClocks", entry + " is applied at " + trueMicros());
        } else if (followsRealTime() && micros >= trueMicros()) {
            log.reportViolation("CommitsWaitForTheirTime", entry + " is applied at " + trueMicros());
        }
    }
}
