// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.CommandTooLargeException;
import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.PaxosException;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.tables.catalog.PageEnd;
import io.paxos.internal.tables.catalog.PageStart;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Runs the pages of a long job one after the other, on the calling thread. */
public final class PagedRuns {
    /** The other updates of the node wait for a page, so it is small. */
    public static final int ROWS_MAX = 20;

    /** If a call waits for the whole job, as an insert does for a unique index, the job's speed matters more. */
    public static final int URGENT_ROWS_MAX = 50;

    private static final int FAILURES_MAX = 10;
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private PagedRuns() {}

    /**
     * Returns when the job is done. It repeats a page after a transient failure, also after an unknown outcome, because
     * each page begins at the stored progress. While another node moves that progress, this one only observes it.
     *
     * @param isUrgent whether a call of the application has had to wait for the job
     * @param page commits one page
     */
    public static void run(BooleanSupplier isUrgent, Function<PageStart, PageEnd> page) {
        byte[] expected = null;
        int rowsMax = ROWS_MAX;
        int failures = 0;
        while (true) {
            try {
                PageEnd end = page.apply(new PageStart(expected, rowsMax));
                if (end.isDone()) {
                    return;
                }
                expected = end.progress();
                rowsMax = Math.min(isUrgent.getAsBoolean() ? URGENT_ROWS_MAX : ROWS_MAX, rowsMax + 1);
                failures = 0;
                if (end.kind() == PageEnd.Kind.YIELDED) {
                    pause();
                }
            } catch (CommandTooLargeException tooLarge) {
                if (rowsMax == 1) {
                    throw tooLarge;
                }
                rowsMax /= 2;
            } catch (NodeClosedException | NodeFailedException ended) {
                throw ended;
            } catch (PaxosException failed) {
                if (!failed.isTransient()
                        || ++failures == FAILURES_MAX
                        || Thread.currentThread().isInterrupted()) {
                    throw failed;
                }
                rowsMax = Math.max(1, rowsMax / 2);
                pause();
            }
        }
    }

    /** Waits a moment for something that another node does. */
    public static void pause() {
        CallbackDispatcher.beforeBlocking();
        LockSupport.parkNanos(WAIT_NANOS);
    }
}
