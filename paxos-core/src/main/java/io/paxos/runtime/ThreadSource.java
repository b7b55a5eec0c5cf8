// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.callback.CallbackDispatcher;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Gives a node its threads. This class gives each task its own, and {@link SharedThreads} uses a host's pools. */
public sealed class ThreadSource permits SharedThreads {
    public static final ThreadSource OWN = new ThreadSource();

    private static final long IDLE_SECONDS = 5;

    ThreadSource() {}

    TaskRunner runnerFor(String node, NodeThreads.ThreadRole role, SerialTask task, StopSignal stop) {
        return new DedicatedThread("paxos-" + node + "-" + role.label(), role.label() + " of " + node, task, stop);
    }

    CallbackDispatcher newDispatcher(String name, Consumer<Throwable> onError) {
        return new CallbackDispatcher(name, null, onError);
    }

    /** Returns an executor that runs one event at a time. It needs no shutdown, because an idle thread ends. */
    Executor newListenerExecutor(int eventsMax, ThreadFactory factory) {
        var executor = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(eventsMax), factory);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Returns whether a thread that has run the core may also call a fast state machine. */
    boolean mayApplyInline() {
        return true;
    }
}
