// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one thread at a time run the core, which is the protocol logic in {@link CoreLoop}. Besides the dedicated core
 * thread, a thread that has just queued an input may run it. Such a <i>borrowed</i> thread saves two thread switches
 * per command and node. With few processors, these switches cost more than the work itself. Spinning is no
 * alternative, because small machines have no idle processor.
 *
 * <p>No input is missed, because a thread checks the inbox again after it releases the lock. After a few iterations, a
 * borrowed thread leaves the remaining work to the core thread.
 *
 * <p>Only the core thread also runs the core periodically, without an input. If any thread is stuck in the core, the
 * whole node is stalled.
 */
final class CoreLock {

    /** Maximum number of consecutive iterations on a borrowed thread. */
    private static final int BORROWED_ITERATIONS_MAX = 4;

    /** One iteration of the core. */
    @FunctionalInterface
    interface Iteration {
        /**
         * Processes all waiting inputs.
         *
         * @param mayWait whether the thread may wait for the disk after the iteration
         */
        void runOnce(boolean mayWait) throws Exception;
    }

    private final CoreInbox inbox;
    private final StopSignal stop;
    private final Iteration iteration;

    /** Runs after each iteration, without the lock. It may add inputs to the inbox. */
    private final ThrowingRunnable<Exception> afterIteration;

    private final ReentrantLock lock = new ReentrantLock();

    CoreLock(CoreInbox inbox, StopSignal stop, Iteration iteration, ThrowingRunnable<Exception> afterIteration) {
        this.inbox = inbox;
        this.stop = stop;
        this.iteration = iteration;
        this.afterIteration = afterIteration;
    }

    /** Waits for the lock and runs one iteration. Only the core thread calls this method. */
    void runWhenFree() {
        lock.lock();
        runAndUnlock(false);
    }

    /** Runs the core on the calling thread, unless another thread is running it. */
    void tryRun(boolean mayWait) {
        if (lock.isHeldByCurrentThread()) {
            return; // The outer call checks the inbox again.
        }
        for (int i = 0; i < BORROWED_ITERATIONS_MAX; i++) {
            if (stop.isRequested() || inbox.isEmpty() || !lock.tryLock()) {
                return;
            }
            runAndUnlock(mayWait);
        }
        if (!inbox.isEmpty()) {
            inbox.wakeCore();
        }
    }

    /** Runs an iteration and unlocks. After an exception, stops the node first, so that the core never runs again. */
    private void runAndUnlock(boolean mayWait) {
        try {
            if (!stop.isRequested()) { // Check with the lock held, because the previous iteration may have failed.
                iteration.runOnce(mayWait);
            }
        } catch (Throwable thrown) {
            stop.fail("core", thrown);
        } finally {
            lock.unlock();
        }
        NodeThreads.clearInterrupt();
        try {
            afterIteration.run();
        } catch (Throwable thrown) {
            stop.fail("after an iteration", thrown);
        }
    }

    /** Returns whether the calling thread runs the core. Such a thread must not wait for the core. */
    boolean isHeldByCurrentThread() {
        return lock.isHeldByCurrentThread();
    }

    /**
     * Waits for the current iteration, and runs the action with the lock. The stop must have been requested, so that no
     * further iteration begins.
     */
    void runAfterLastIteration(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
