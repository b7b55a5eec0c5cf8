// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Lets blocking callers wait in turn until a node admits their commands. Only the first one polls, so the paths that
 * free capacity need no signal. It uses no monitor, so thousands of virtual threads may wait. Thread-safe.
 */
public final class CapacityQueue {
    private static final long POLL_MILLIS = 1;

    private final ReentrantLock turn = new ReentrantLock(true);

    private final BooleanSupplier mustRefuse;

    /** @param mustRefuse whether waiting is useless, or would even keep the capacity from becoming free */
    public CapacityQueue(BooleanSupplier mustRefuse) {
        this.mustRefuse = mustRefuse;
    }

    /** Returns false after a refusal, the timeout or an interrupt. The thread keeps its interrupt status. */
    public boolean await(BooleanSupplier tryAdmit, long timeoutMillis) {
        if (!turn.isLocked() && tryAdmit.getAsBoolean()) {
            return true;
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        try {
            return turn.tryLock(timeoutMillis, TimeUnit.MILLISECONDS) && pollAndUnlock(tryAdmit, deadlineNanos);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean pollAndUnlock(BooleanSupplier tryAdmit, long deadlineNanos) throws InterruptedException {
        try {
            while (!tryAdmit.getAsBoolean()) {
                if (mustRefuse.getAsBoolean() || System.nanoTime() - deadlineNanos >= 0) {
                    return false;
                }
                Thread.sleep(POLL_MILLIS);
            }
            return true;
        } finally {
            turn.unlock();
        }
    }
}
