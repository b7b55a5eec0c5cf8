// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** Schedules faults at random times until {@link #end} is called, and supplies their random choices. */
public final class FaultScheduler {

    /** A group of related fault classes. */
    public interface Fault {
        void begin();

        /** Reverts the faults that are reversible. */
        default void end() {}
    }

    private final VirtualTimeScheduler scheduler;
    private final RunConfig config;
    private final SplittableRandom random;
    private boolean ended;

    public FaultScheduler(SimulatedCluster cluster) {
        this(cluster.scheduler(), cluster.config(), cluster.scheduler().newRandom());
    }

    /** Draws from the named random stream, so that these faults do not affect the others. */
    public FaultScheduler(SimulatedCluster cluster, String stream) {
        this(cluster.scheduler(), cluster.config(), cluster.scheduler().independentRandom(stream));
    }

    public FaultScheduler(VirtualTimeScheduler scheduler, RunConfig config, SplittableRandom random) {
        this.scheduler = scheduler;
        this.config = config;
        this.random = random;
    }

    public SplittableRandom random() {
        return random;
    }

    public void end() {
        ended = true;
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Repeats an action at random intervals with the given mean. */
    public void repeat(long meanMillis, Runnable action) {
        runWithin(2 * meanMillis, () -> {
            action.run();
            repeat(meanMillis, action);
        });
    }

    /** Repeats an action if the run has the fault class. */
    public void repeat(FaultClass fault, long meanMillis, Runnable action) {
        if (config.has(fault)) {
            repeat(meanMillis, action);
        }
    }

    /** Runs an action once within the given time, unless the faults end first. */
    public void runWithin(long millis, Runnable action) {
        runAfter(microsUpTo(millis), action);
    }

    /** Runs an action after exactly this time, unless the faults end first. */
    void runAfter(long micros, Runnable action) {
        scheduler.after(micros, () -> {
            if (!ended) {
                action.run();
            }
        });
    }

    long microsUpTo(long millis) {
        return random.nextLong(1, 1_000 * millis + 1);
    }

    /** Draws a value from a log-uniform distribution. The lower bound must be at least 1. */
    public long logUniform(long min, long max) {
        double ratio = (double) max / min;
        return Math.round(min * StrictMath.pow(ratio, random.nextDouble()));
    }

    public boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    public <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public <T> List<T> shuffled(List<T> all) {
        List<T> copy = new ArrayList<>(all);
        for (int i = copy.size() - 1; i > 0; i--) {
            Collections.swap(copy, i, random.nextInt(i + 1));
        }
        return copy;
    }
}
