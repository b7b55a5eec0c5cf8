// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingSupplier;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Runs the tasks of one node, each on its own thread or on the threads of a host. */
public final class NodeThreads {

    /** The tasks of a node. The package documentation describes them. */
    public enum ThreadRole {
        CORE,
        JOURNAL,
        APPLY,
        READ,
        VERIFY,
        SNAPSHOT,
        STOP;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final String node;
    private final StopSignal stop;
    private final ThreadSource source;
    private final Map<ThreadRole, TaskRunner> runners = new EnumMap<>(ThreadRole.class);

    NodeThreads(String node, StopSignal stop, ThreadSource source) {
        this.node = node;
        this.stop = stop;
        this.source = source;
    }

    /** Adds a task without starting it. */
    void add(ThreadRole role, SerialTask task) {
        runners.put(role, source.runnerFor(node, role, task, stop));
    }

    TaskRunner get(ThreadRole role) {
        return Objects.requireNonNull(runners.get(role));
    }

    /**
     * Clears an interrupt that application code has left on one of the library's threads. It would close the next file
     * that the thread uses.
     */
    public static void clearInterrupt() {
        if (Thread.currentThread() instanceof LibraryThread) {
            Thread.interrupted();
        }
    }

    boolean containsCurrentThread() {
        return runners.values().stream().anyMatch(TaskRunner::isRunningOnCurrentThread);
    }

    /** Returns whether the task has ended by the deadline. An interrupt does not end the wait, and stays set. */
    boolean awaitEnd(ThreadRole role, long deadlineNanos) {
        return awaitUninterruptibly(() -> get(role).awaitEnd(Math.max(0, deadlineNanos - System.nanoTime())));
    }

    /** Repeats a wait after each interrupt, and restores the interrupt at the end. */
    static boolean awaitUninterruptibly(ThrowingSupplier<Boolean, InterruptedException> wait) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return wait.get();
                } catch (InterruptedException remembered) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
