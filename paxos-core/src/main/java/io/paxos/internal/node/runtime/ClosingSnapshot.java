// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The early snapshot of a node that closes. It spares the next start a replay. */
record ClosingSnapshot(CoreInbox inbox, NodeShutdown shutdown) {
    private static final long WAIT_MILLIS_MAX = 2_000;

    /** Returns at once unless the driver finds a snapshot cheap and worthwhile. Waits at most two seconds. */
    void run() {
        var isReady = new CountDownLatch(1);
        shutdown.runAtEnd(isReady::countDown);
        inbox.put(driver -> driver.snapshots().prepareClose(isReady::countDown));
        try {
            var _ = isReady.await(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
