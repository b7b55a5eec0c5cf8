// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.work.NodeTicks;
import java.io.IOException;

/**
 * One of a node's loops, which at most one thread runs at a time. A lone node gives it a {@link DedicatedThread}. A
 * host runs it on its shared threads.
 */
public interface SerialTask {
    /** The task runs again only when its queue wakes it. */
    long UNTIL_WOKEN = Long.MAX_VALUE;

    /** The task has no further work. */
    long DONE = -1;

    /** Returns the queue whose items, wake-ups and closing make the task run. */
    BatchQueue<?> queue();

    /** Decides which ticks of a host's timer the task skips. */
    default NodeTicks ticks() {
        return NodeTicks.ALL;
    }

    /** Runs first. Returns the longest wait before the first {@link #runOnce}, in nanoseconds. */
    default long begin() {
        return UNTIL_WOKEN;
    }

    /** Processes the waiting items. Returns the longest wait before the next call, or {@link #DONE}. */
    long runOnce() throws IOException;

    /** Runs last, after the node's stop was requested or the task is done. */
    default void finish() throws IOException {}
}
