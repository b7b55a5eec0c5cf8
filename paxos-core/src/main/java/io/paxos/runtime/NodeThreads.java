// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The threads of a node. If one of them throws, the node stops. The library never interrupts them, because an interrupt
 * closes the file that a thread is using.
 */
final class NodeThreads {

    /** The body of a thread. It returns when the node stops. */
    @FunctionalInterface
    interface Body {
        void run() throws Exception;
    }

    enum ThreadRole {
        CORE,
        JOURNAL,
        APPLY,
        READ,
        VERIFY,
        SNAPSHOT,
        STOP
    }

    private static final class NodeThread extends Thread {
        NodeThread(Runnable body, String name) {
            super(body, name);
        }
    }

    private final String node;
    private final StopSignal stop;
    private final Map<ThreadRole, Thread> threads = new EnumMap<>(ThreadRole.class);

    NodeThreads(String node, StopSignal stop) {
        this.node = node;
        this.stop = stop;
    }

    /** Creates the thread {@code paxos-<node>-<role>} without starting it. */
    void add(ThreadRole role, Body body) {
        String name = role.name().toLowerCase(Locale.ROOT);
        Thread thread = new NodeThread(
                () -> {
                    try {
                        body.run();
                    } catch (Throwable thrown) {
                        stop.fail(name + " of " + node, thrown);
                    }
                },
                "paxos-" + node + "-" + name);
        thread.setDaemon(true);
        threads.put(role, thread);
    }

    Thread get(ThreadRole role) {
        return Objects.requireNonNull(threads.get(role));
    }

    /**
     * Clears an interrupt status that application code has left on a thread of a node. Does nothing on other threads,
     * because the application or the transport that owns them may rely on the status.
     */
    static void clearInterrupt() {
        if (Thread.currentThread() instanceof NodeThread) {
            Thread.interrupted();
        }
    }

    /** Returns whether the caller is one of these threads. */
    boolean containsCurrentThread() {
        return threads.containsValue(Thread.currentThread());
    }

    /** Waits for the end of a thread until the deadline. Returns whether the thread has ended. */
    boolean awaitEnd(ThreadRole role, long deadlineNanos) {
        Thread thread = get(role);
        boolean interrupted = false;
        try {
            while (thread.isAlive()) {
                long remainingNanos = deadlineNanos - System.nanoTime();
                if (remainingNanos <= 0) {
                    return false;
                }
                try {
                    TimeUnit.NANOSECONDS.timedJoin(thread, Math.max(remainingNanos, 1_000_000));
                } catch (InterruptedException remembered) {
                    interrupted = true;
                }
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
