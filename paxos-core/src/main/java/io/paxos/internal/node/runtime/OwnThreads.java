// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.callback.CallbackDispatcher;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Gives each task of a node its own thread. */
final class OwnThreads implements ThreadSource {
    private static final long IDLE_SECONDS = 5;

    @Override
    public TaskRunner runnerFor(String node, NodeThreads.ThreadRole role, SerialTask task, StopSignal stop) {
        return new DedicatedThread("paxos-" + node + "-" + role.label(), role.label() + " of " + node, task, stop);
    }

    @Override
    public CallbackDispatcher newDispatcher(String name, Consumer<Throwable> onError) {
        return new CallbackDispatcher(name, null, onError);
    }

    /** An idle thread ends, so the executor needs no shutdown. */
    @Override
    public Executor newListenerExecutor(int eventsMax, ThreadFactory factory) {
        var executor = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(eventsMax), factory);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    @Override
    public boolean mayApplyInline() {
        return true;
    }
}
