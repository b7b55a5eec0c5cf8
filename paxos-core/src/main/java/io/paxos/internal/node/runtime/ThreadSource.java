// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.callback.CallbackDispatcher;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** Gives a node its threads: its own ones, or those that it shares with other nodes. */
public interface ThreadSource {
    ThreadSource OWN = new OwnThreads();

    TaskRunner runnerFor(String node, NodeThreads.ThreadRole role, SerialTask task, StopSignal stop);

    CallbackDispatcher newDispatcher(String name, Consumer<Throwable> onError);

    /** Returns an executor that runs one event at a time, and needs no shutdown. */
    Executor newListenerExecutor(int eventsMax, ThreadFactory factory);

    /** Returns whether a thread that has run the core may also call a fast state machine. */
    boolean mayApplyInline();
}
