// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Spreads work over several {@link Lane}s in rotation. Thread-safe. */
final class Lanes implements Executor {
    private final List<Lane> lanes;
    private final AtomicInteger assigned = new AtomicInteger();
    private final AtomicInteger executed = new AtomicInteger();

    Lanes(String namePrefix, int count, int borrowedTasksMax, Consumer<Throwable> onFailure) {
        this.lanes = IntStream.rangeClosed(1, count)
                .mapToObj(number -> new Lane(namePrefix + number, borrowedTasksMax, onFailure))
                .toList();
    }

    /** Returns the lane for a new replica. */
    Lane next() {
        return lanes.get(Math.floorMod(assigned.getAndIncrement(), lanes.size()));
    }

    /** Returns a lane without changing the rotation. */
    Lane at(int index) {
        return lanes.get(Math.floorMod(index, lanes.size()));
    }

    /** Runs a task that belongs to no replica. */
    @Override
    public void execute(Runnable task) {
        lanes.get(Math.floorMod(executed.getAndIncrement(), lanes.size())).execute(task);
    }

    /** See {@link Lane#takeOverIfStalled}. */
    void takeOverStalled(long nowNanos, long taskNanosMax, Executor successor) {
        for (Lane lane : lanes) {
            lane.takeOverIfStalled(nowNanos, taskNanosMax, successor);
        }
    }

    void close() {
        lanes.forEach(Lane::close);
    }
}
