// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.model.Entry;

/** Creates the snapshot worker of a state in memory, without the rest of a node. */
public final class MemorySnapshotTasks {
    private MemorySnapshotTasks() {}

    public static SnapshotTasks on(SnapshotStore store, ReportInbox inbox, SnapshotTasks.Owner owner) {
        var directory = new MemoryStorage();
        var files = new StateFiles(
                directory, new SnapshotFiles(store), new LogFiles(directory, LogRetention.DEFAULT), false);
        return new SnapshotTasks(
                new MemoryKeeper(Entry::command, files, LogRetention.DEFAULT, inbox, owner), inbox, owner);
    }
}
