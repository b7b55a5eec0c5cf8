// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The last entry of a node that closes. It lets the other members skip a failed command without this one.
 *
 * @param progress rises with each applied slot, and with each skip within a slot
 */
record ClosingAbsence(NodeComponents components, CoreInbox inbox, LongSupplier progress, NodeShutdown shutdown) {

    /** Gives up at the deadline, or after an election timeout in which the state machine has not advanced. */
    void run(long deadlineNanos) {
        var hasLeft = new CountDownLatch(1);
        shutdown.runAtEnd(hasLeft::countDown);
        inbox.put(driver -> driver.attendance().leave(hasLeft::countDown));
        long roundNanos = TimeUnit.MILLISECONDS.toNanos(
                components.settings().options().timing().electionTimeoutMaxMillis());
        try {
            long before = -1;
            for (long reached = progress.getAsLong(); reached > before; reached = progress.getAsLong()) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0 || hasLeft.await(Math.min(roundNanos, leftNanos), TimeUnit.NANOSECONDS)) {
                    return;
                }
                before = reached;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
