// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.journal.Journal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.runtime.report.FreeSpace;
import io.paxos.internal.node.runtime.report.RuntimeListener;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.storage.Storage;
import io.paxos.transport.Transport;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The resources of a node's runtime, with its settings.
 *
 * @param journal an open journal, which the runtime closes
 * @param directory the journal's directory, for snapshots and the files for readers of the log
 * @param transport a transport that the runtime starts and closes
 * @param application the state machine
 * @param rules the rules for this start of the log
 * @param completionExecutor completes the futures of commands; null selects a thread of the library
 * @param listener receives the node's events
 * @param freeSpace the usable space of the data directory
 * @param upkeep null for a group's replica, whose host creates the group and keeps its age
 */
public record NodeComponents(
        NodeSettings settings,
        Journal journal,
        Storage directory,
        Transport transport,
        Application application,
        LogRules rules,
        @Nullable Executor completionExecutor,
        RuntimeListener listener,
        FreeSpace freeSpace,
        NodeEnvironment environment,
        ThreadSource threads,
        @Nullable UpkeepFiles upkeep) {

    public String name() {
        return environment.name();
    }
}
