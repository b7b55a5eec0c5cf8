// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Schedules faults at random times until {@link #end} is called, and supplies their random choices. */
public final class FaultScheduler {

    /** A group of related fault classes. */
    public interface Fault {
        void begin();

        /** Reverts the faults that are reversible. */
        void end();
    }

    private final VirtualTimeScheduler scheduler;
    private final SplittableRandom random;
    private boolean ended;

    public FaultScheduler(VirtualTimeScheduler scheduler) {
        this(scheduler, scheduler.newRandom());
    }

    public FaultScheduler(VirtualTimeScheduler scheduler, SplittableRandom random) {
        this.scheduler = scheduler;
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
    public void repeat(long meanMillis, VirtualTimeScheduler.Action action) {
        scheduler.after(microsUpTo(2 * meanMillis), () -> {
            if (!ended) {
                action.run();
                repeat(meanMillis, action);
            }
        });
    }

    /** Runs an action once within the given time, unless the faults end first. */
    public void runWithin(long millis, VirtualTimeScheduler.Action action) {
        scheduler.after(microsUpTo(millis), () -> {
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
            int other = random.nextInt(i + 1);
            T moved = copy.get(i);
            copy.set(i, copy.get(other));
            copy.set(other, moved);
        }
        return copy;
    }
}
