// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs actions in virtual time. The clock jumps to the next action, so nothing ever waits. Actions with equal times run
 * in the order in which they were scheduled.
 *
 * <p>The queue is a binary heap of numbers, because queue operations dominate the cost of a run. Each action stays in
 * one cell of an array meanwhile, since moving a reference costs a type check and a write barrier.
 */
public final class VirtualTimeScheduler {

    private static final int INITIAL_CAPACITY = 256;

    /** The low bits of a ticket hold the action's cell, and the high bits its sequence number. */
    private static final int CELL_BITS = 24;

    private static final int CELL_MASK = (1 << CELL_BITS) - 1;

    private long[] dueMicros = new long[INITIAL_CAPACITY];

    /** Beyond the heap's size, this array lists the free cells. */
    private long[] tickets = LongStream.range(0, INITIAL_CAPACITY).toArray();

    private @Nullable Runnable[] cells = new @Nullable Runnable[INITIAL_CAPACITY];
    private int size;

    final long seed;
    private final SplittableRandom rootRandom;
    private long nowMicros;
    private long lastSequence;

    public VirtualTimeScheduler(long seed) {
        this.seed = seed;
        this.rootRandom = new SplittableRandom(seed);
    }

    /**
     * Returns a random generator for one component, so that its use does not affect other components. The generator
     * depends on the order of the calls, which must therefore stay fixed.
     */
    public SplittableRandom newRandom() {
        return rootRandom.split();
    }

    /**
     * Returns a random generator that depends only on the seed and the name. Use it for new components: another call of
     * {@link #newRandom} would change the runs of the seeds that tests have recorded.
     */
    public SplittableRandom independentRandom(String name) {
        return new SplittableRandom(seed + 0x9E3779B97F4A7C15L * name.hashCode());
    }

    public long nowMicros() {
        return nowMicros;
    }

    /** Schedules an action. A time in the past means the current time. */
    public void at(long atMicros, Runnable action) {
        if (size == cells.length) {
            grow();
        }
        int cell = (int) tickets[size] & CELL_MASK;
        cells[cell] = action;
        siftUp(size++, Math.max(nowMicros, atMicros), (++lastSequence << CELL_BITS) | cell);
    }

    private void grow() {
        if (size > CELL_MASK) {
            throw new IllegalStateException("the run has scheduled more than " + size + " actions at once");
        }
        dueMicros = Arrays.copyOf(dueMicros, 2 * size);
        tickets = LongStream.concat(Arrays.stream(tickets), LongStream.range(size, 2L * size))
                .toArray();
        cells = Arrays.copyOf(cells, 2 * size);
    }

    public void after(long delayMicros, Runnable action) {
        at(nowMicros + delayMicros, action);
    }

    /** Runs the next action if it is due by the given time. Otherwise advances the clock and returns false. */
    public boolean runNext(long untilMicros) {
        if (size == 0 || dueMicros[0] > untilMicros) {
            nowMicros = Math.max(nowMicros, untilMicros);
            return false;
        }
        nowMicros = dueMicros[0];
        int cell = (int) tickets[0] & CELL_MASK;
        Runnable next = Objects.requireNonNull(cells[cell]);
        cells[cell] = null;
        size--;
        siftDown(dueMicros[size], tickets[size]);
        tickets[size] = cell;
        next.run();
        return true;
    }

    // ---- the heap: a parent is due before its children ------------------------------------------------------

    private void siftUp(int freeIndex, long atMicros, long ticket) {
        int index = freeIndex;
        while (index > 0) {
            int parent = (index - 1) >>> 1;
            if (isBefore(parent, atMicros, ticket)) {
                break;
            }
            move(parent, index);
            index = parent;
        }
        put(index, atMicros, ticket);
    }

    private void siftDown(long atMicros, long ticket) {
        int index = 0;
        int child = 1;
        while (child < size) {
            if (child + 1 < size && isBefore(child + 1, dueMicros[child], tickets[child])) {
                child++;
            }
            if (!isBefore(child, atMicros, ticket)) {
                break;
            }
            move(child, index);
            index = child;
            child = 2 * index + 1;
        }
        put(index, atMicros, ticket);
    }

    private boolean isBefore(int index, long atMicros, long ticket) {
        return dueMicros[index] < atMicros || (dueMicros[index] == atMicros && tickets[index] < ticket);
    }

    private void move(int from, int to) {
        put(to, dueMicros[from], tickets[from]);
    }

    private void put(int index, long atMicros, long ticket) {
        dueMicros[index] = atMicros;
        tickets[index] = ticket;
    }
}
