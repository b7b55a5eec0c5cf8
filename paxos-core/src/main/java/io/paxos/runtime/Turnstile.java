// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one thread at a time run the core. This is the core thread, or a borrowed thread that has just delivered an
 * input. Borrowing saves two thread switches per command and node. With few processors, these cost more than the work
 * itself.
 *
 * <p>No input is missed, because a thread checks the inbox again after it releases the lock. After a few iterations, a
 * borrowed thread leaves the remaining work to the core thread.
 *
 * <p>Only the core thread runs the core on ticks. If any thread is stuck in the core, the whole node is stalled.
 */
final class Turnstile {

    /** Maximum number of consecutive iterations on a borrowed thread. */
    private static final int LENT_TURNS_MAX = 4;

    /** One iteration of the core. */
    @FunctionalInterface
    interface Turn {
        /**
         * Processes all waiting inputs.
         *
         * @param mayWait whether the thread may wait for the disk after the iteration
         */
        void turn(boolean mayWait) throws Exception;
    }

    /** Runs after each iteration, without the lock. It may add inputs to the inbox. */
    @FunctionalInterface
    interface After {
        void run() throws Exception;
    }

    private final FrameInbox inbox;
    private final StopSignal stop;
    private final Turn turn;
    private final After after;
    private final ReentrantLock turning = new ReentrantLock();

    Turnstile(FrameInbox inbox, StopSignal stop, Turn turn, After after) {
        this.inbox = inbox;
        this.stop = stop;
        this.turn = turn;
        this.after = after;
    }

    /** Waits for the lock and runs one iteration. Only the core thread calls this method. */
    void enter() {
        turning.lock();
        turnAndLeave(false);
    }

    /** Runs the core on the calling thread, unless another thread is running it. */
    void offer(boolean mayWait) {
        if (turning.isHeldByCurrentThread()) {
            return; // The outer call checks the inbox again.
        }
        for (int i = 0; i < LENT_TURNS_MAX; i++) {
            if (stop.isRequested() || inbox.isEmpty() || !turning.tryLock()) {
                return;
            }
            turnAndLeave(mayWait);
        }
        if (!inbox.isEmpty()) {
            inbox.wakeCore();
        }
    }

    /** Runs an iteration and unlocks. After an exception, stops the node first, so that the core never runs again. */
    private void turnAndLeave(boolean mayWait) {
        try {
            if (!stop.isRequested()) { // Check with the lock held, because the previous iteration may have failed.
                turn.turn(mayWait);
            }
        } catch (Throwable thrown) {
            stop.fail("core", thrown);
        } finally {
            turning.unlock();
        }
        NodeThreads.clearInterrupt();
        try {
            after.run();
        } catch (Throwable thrown) {
            stop.fail("after a turn", thrown);
        }
    }

    /** Returns whether the calling thread runs the core. Such a thread must not wait for the core. */
    boolean isHeldByCurrentThread() {
        return turning.isHeldByCurrentThread();
    }

    /** Waits for the current iteration and prevents other threads from starting another. */
    void closeForGood() {
        turning.lock();
    }
}
