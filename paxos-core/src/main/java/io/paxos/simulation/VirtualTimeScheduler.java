// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs actions in virtual time. The clock jumps to the next action, so nothing ever waits. Actions with equal times run
 * in the order in which they were scheduled.
 *
 * <p>The queue is a binary heap over plain arrays, because queue operations dominate the cost of a run.
 */
final class VirtualTimeScheduler {

    @FunctionalInterface
    interface Action {
        void run();
    }

    private static final int INITIAL_CAPACITY = 256;

    private long[] dueMicros = new long[INITIAL_CAPACITY];
    private long[] sequences = new long[INITIAL_CAPACITY];
    private @Nullable Action[] actions = new @Nullable Action[INITIAL_CAPACITY];
    private int size;

    private final long seed;
    private final SplittableRandom rootRandom;
    private long nowMicros;
    private long lastSequence;

    VirtualTimeScheduler(long seed) {
        this.seed = seed;
        this.rootRandom = new SplittableRandom(seed);
    }

    /**
     * Returns a random generator for one component, so that its use does not affect other components. The generator
     * depends on the order of the calls, which must therefore stay fixed.
     */
    SplittableRandom newRandom() {
        return rootRandom.split();
    }

    /**
     * Returns a random generator that depends only on the seed and the name. Use it for new components: another call of
     * {@link #newRandom} would change the runs of the seeds that tests have recorded.
     */
    SplittableRandom independentRandom(String name) {
        return new SplittableRandom(seed + 0x9E3779B97F4A7C15L * name.hashCode());
    }

    long nowMicros() {
        return nowMicros;
    }

    /** Schedules an action. A time in the past means the current time. */
    void at(long atMicros, Action action) {
        if (size == actions.length) {
            dueMicros = Arrays.copyOf(dueMicros, 2 * size);
            sequences = Arrays.copyOf(sequences, 2 * size);
            actions = Arrays.copyOf(actions, 2 * size);
        }
        siftUp(size++, Math.max(nowMicros, atMicros), ++lastSequence, action);
    }

    void after(long delayMicros, Action action) {
        at(nowMicros + delayMicros, action);
    }

    /** Runs the next action if it is due by the given time. Otherwise advances the clock and returns false. */
    boolean runNext(long untilMicros) {
        if (size == 0 || dueMicros[0] > untilMicros) {
            nowMicros = Math.max(nowMicros, untilMicros);
            return false;
        }
        nowMicros = dueMicros[0];
        Action next = Objects.requireNonNull(actions[0]);
        size--;
        Action last = Objects.requireNonNull(actions[size]);
        actions[size] = null;
        if (size > 0) {
            siftDown(dueMicros[size], sequences[size], last);
        }
        next.run();
        return true;
    }

    // ---- the heap: a parent is due before its children ------------------------------------------------------

    private void siftUp(int freeIndex, long atMicros, long sequence, Action action) {
        int index = freeIndex;
        while (index > 0) {
            int parent = (index - 1) >>> 1;
            if (isBefore(parent, atMicros, sequence)) {
                break;
            }
            move(parent, index);
            index = parent;
        }
        put(index, atMicros, sequence, action);
    }

    private void siftDown(long atMicros, long sequence, Action action) {
        int index = 0;
        int child = 1;
        while (child < size) {
            if (child + 1 < size && isBefore(child + 1, dueMicros[child], sequences[child])) {
                child++;
            }
            if (!isBefore(child, atMicros, sequence)) {
                break;
            }
            move(child, index);
            index = child;
            child = 2 * index + 1;
        }
        put(index, atMicros, sequence, action);
    }

    private boolean isBefore(int index, long atMicros, long sequence) {
        return dueMicros[index] < atMicros || (dueMicros[index] == atMicros && sequences[index] < sequence);
    }

    private void move(int from, int to) {
        put(to, dueMicros[from], sequences[from], actions[from]);
    }

    private void put(int index, long atMicros, long sequence, @Nullable Action action) {
        dueMicros[index] = atMicros;
        sequences[index] = sequence;
        actions[index] = action;
    }
}
