// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.JournalRead;
import java.util.List;
import java.util.SortedMap;

/** Receives the output of an iteration. No method may block. The receiver owns each list that it is given. */
public interface WorkQueues {

    /** Queues writes for {@link JournalTasks#append}. */
    void queueWrites(List<JournalWrite> writes);

    /** Sends the frames that the iteration has passed to the transport. */
    default void flushFrames() {}

    /** Queues tasks for {@link TaskApplier#run}. */
    void queueApplyTasks(List<ApplyTask> tasks);

    /** Queues a task for {@link SnapshotTasks#run}. */
    void queueSnapshotTask(SnapshotTask task);

    /** Queues a read for {@link JournalTasks#read}. */
    void queueLogRead(JournalRead read);

    /** Queues a write for {@link SnapshotTasks#storeHolds}. It should not wait for a snapshot. */
    void queueHolds(SortedMap<HoldName, Long> holds);

    /** Queues a read for {@link SnapshotTasks#serve}. */
    void queueSnapshotRead(SnapshotReadRequest read);
}
