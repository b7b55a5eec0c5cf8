// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.Position;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** A simulated client that reads the log page by page. Each step abandons the attempt before it. */
abstract class PagedReader {
    final SimulatedCluster cluster;
    final LogChecks checks;
    final HoldName name;
    final SplittableRandom random;

    /** The reader moves its hold after one in this many pages. With 0, it never does. */
    int holdOneIn;

    Position from = Position.FIRST;

    /** Increases when the reader abandons its request, or its pause. */
    private long attempt;

    /** The last slot to read once the faults have ended. */
    private long lastSlot = Long.MAX_VALUE;

    PagedReader(SimulatedCluster cluster, LogChecks checks, HoldName name, SplittableRandom random) {
        this.cluster = cluster;
        this.checks = checks;
        this.name = name;
        this.random = random;
    }

    abstract void start();

    /** Sends the next request. */
    abstract void step();

    abstract void releaseHold();

    void stop() {
        attempt++;
    }

    /** Reads without long pauses and without going back, until the reader has passed the slot. */
    final void readUpTo(long slot) {
        lastSlot = slot;
        stepAfter(1);
    }

    final boolean isFinishing() {
        return lastSlot != Long.MAX_VALUE;
    }

    boolean isDone() {
        return from.slot() > lastSlot;
    }

    final void stepAfter(long micros) {
        stop();
        runUnlessAbandoned(micros, () -> {
            if (from.slot() <= lastSlot) {
                step();
            }
        });
    }

    final void runUnlessAbandoned(long micros, Runnable action) {
        Consumer<Runnable> ifCurrent = unlessAbandoned(Runnable::run);
        cluster.scheduler().after(micros, () -> ifCurrent.accept(action));
    }

    /** Returns an action that has no effect after the current attempt. */
    final <T> Consumer<T> unlessAbandoned(Consumer<T> action) {
        long current = attempt;
        return value -> {
            if (attempt == current) {
                action.accept(value);
            }
        };
    }

    @Override
    public String toString() {
        return name + " at position " + from;
    }
}
