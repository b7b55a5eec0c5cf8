// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.JournalRead;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Holds the output of a {@link NodeCore} until a test runs the workers. */
public final class HeldWork implements WorkQueues {

    public final List<JournalWrite> writes = new ArrayList<>();
    public final List<ApplyTask> applyTasks = new ArrayList<>();
    public final List<SnapshotTask> snapshotTasks = new ArrayList<>();
    public final List<JournalRead> logReads = new ArrayList<>();
    public final List<SnapshotReadRequest> snapshotReads = new ArrayList<>();
    final List<SortedMap<HoldName, Long>> holdWrites = new ArrayList<>();

    /** The number of writes that were held at each flush of the frames. */
    final List<Integer> writesAtFlush = new ArrayList<>();

    /** Removes and returns all items of one of the lists. */
    public static <T> List<T> takeAll(List<T> queue) {
        List<T> all = List.copyOf(queue);
        queue.clear();
        return all;
    }

    @Override
    public void queueWrites(List<JournalWrite> more) {
        writes.addAll(more);
    }

    @Override
    public void flushFrames() {
        writesAtFlush.add(writes.size());
    }

    @Override
    public void queueApplyTasks(List<ApplyTask> tasks) {
        applyTasks.addAll(tasks);
    }

    @Override
    public void queueSnapshotTask(SnapshotTask task) {
        snapshotTasks.add(task);
    }

    @Override
    public void queueLogRead(JournalRead read) {
        logReads.add(read);
    }

    @Override
    public void queueHolds(SortedMap<HoldName, Long> holds) {
        holdWrites.add(holds);
    }

    @Override
    public void queueSnapshotRead(SnapshotReadRequest read) {
        snapshotReads.add(read);
    }
}
