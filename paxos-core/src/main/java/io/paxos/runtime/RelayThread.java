// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Runs the relay of a host. The thread starts with the first input, so an unused relay costs none. Thread-safe. */
public final class RelayThread {

    /** Inputs between two runs. The bound lets the answers leave while inputs keep arriving. */
    private static final int INPUTS_PER_RUN_MAX = 4_096;

    /** The work of the thread besides its inputs. */
    public interface Work {
        /** Follows the inputs. Returns when to run again without one, or {@code Long.MAX_VALUE}. */
        long run(long nowMillis);

        /** Ends all requests. Later inputs then run on their callers' threads, one at a time. */
        void close();

        void onFailure(Throwable thrown);
    }

    private final Queue<Runnable> inputs = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private final Work work;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile boolean isWaiting;
    private volatile boolean isClosing;
    private volatile boolean hasEnded;

    public RelayThread(String host, Work work) {
        this.thread = new LibraryThread(this::runUntilClosed, "paxos-" + host + "-relay");
        this.work = work;
    }

    public static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(SharedThreads.nowNanos());
    }

    public void execute(Runnable input) {
        inputs.add(input);
        if (hasEnded) {
            runRemaining();
        } else if (isWaiting) {
            LockSupport.unpark(thread);
        } else if (!isStarted.get() && isStarted.compareAndSet(false, true)) {
            start();
        }
    }

    private void start() {
        try {
            thread.start();
        } catch (OutOfMemoryError noThread) {
            work.onFailure(noThread);
            end();
        }
    }

    private void runUntilClosed() {
        try {
            while (!isClosing) {
                Runnable input;
                for (int left = INPUTS_PER_RUN_MAX; left > 0 && (input = inputs.poll()) != null; left--) {
                    input.run();
                }
                await(work.run(nowMillis()));
            }
        } catch (Throwable thrown) {
            work.onFailure(thrown);
        } finally {
            end();
        }
    }

    private void await(long dueMillis) {
        isWaiting = true;
        if (inputs.isEmpty() && !isClosing) {
            Thread.interrupted(); // A validation may have set the flag, which would end every wait.
            LockSupport.parkNanos(
                    dueMillis == Long.MAX_VALUE ? dueMillis : TimeUnit.MILLISECONDS.toNanos(dueMillis - nowMillis()));
        }
        isWaiting = false;
    }

    private void end() {
        try {
            work.close();
        } finally {
            hasEnded = true;
            runRemaining();
        }
    }

    private synchronized void runRemaining() {
        for (Runnable input = inputs.poll(); input != null; input = inputs.poll()) {
            input.run();
        }
        work.run(nowMillis());
    }

    /** Ends the relay soon, and does not wait for that. */
    public void close() {
        isClosing = true;
        if (isStarted.compareAndSet(false, true)) {
            end();
        } else {
            LockSupport.unpark(thread);
        }
    }
}
