// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The last entry of a node that closes. It lets the other members skip a failed command without this one. */
record ClosingAbsence(NodeComponents components, CoreInbox inbox, NodeShutdown shutdown) {

    /** Waits at most one election timeout. */
    void run() {
        var hasLeft = new CountDownLatch(1);
        shutdown.runAtEnd(hasLeft::countDown);
        inbox.put(driver -> driver.attendance().leave(hasLeft::countDown));
        try {
            long timeoutMillis = components.settings().options().timing().electionTimeoutMaxMillis();
            var _ = hasLeft.await(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
